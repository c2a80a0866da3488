# Sourced, not run: `pgwatchdog notify` without the start of a Java machine, for which pgpool's clients would
# wait. POSIX sh; beyond what is built in: awk, ls, mv, rm, sleep, systemctl. Does the plain case only, also where no daemon
# runs, and leaves all else to Java, which asks on the control socket.
#
# The daemon's spool directory for pgpool's hooks is beside its control socket. A caller writes the arguments
# of its command, one a line, to ID.tmp and renames it to ID.notice; ID is its process id. The daemon
# renames that to ID.taken, and at the end puts ID.answer there (the exit code, then one line for people)
# and removes ID.taken. The file `daemon` has the daemon's process id.

# Does what `pgwatchdog notify` does and exits as it does; returns if Java has to do it. $1: notify; then
# its words.
notify_by_box() {
    notify_stop_again >/dev/null 2>&1 </dev/null &
    shift
    case $* in
        *'
'*) return 0 ;;
    esac
    notify_find_socket "$@" || return 0
    [ -e "$notify_socket" ] || [ ! -x "${notify_socket%/*}/" ] || notify_end 3 "no pgwatchdog answers on $notify_socket (No\
 such file or directory); start it (systemctl start pgwatchdog, or pgwatchdog run), or, if it is running, run this\
 command as root or as the daemon's user. If this Pgpool-II uses its built-in watchdog again (use_watchdog = on), restore its original failover_command from\
 pgpool.conf.before-pgwatchdog"
    notify_put "$@" && notify_await || return 0
    notify_code='' notify_text=''
    { read -r notify_code && IFS= read -r notify_text; } 2>/dev/null <"$notify_name.answer" || :
    rm -f "$notify_name.answer" 2>/dev/null || :
    case $notify_code in
        0) [ -z "$notify_text" ] || printf '%s\n' "$notify_text" ;;
        2) notify_end 2 "$notify_text" ;;
        *) notify_end 1 "${notify_text:-the answer cannot be read}" ;;
    esac
    exit 0
}

# Sees to it that a pgpool ends which systemd stops, in the background. pgpool holds back signals during a failover, and
# whoever starts a command by system(3) loses those that wait: pgpool would go on for the 90 s that systemd waits. So it gets
# SIGINT again until it heeds it.
notify_stop_again() {
    notify_unit=$(notify_service)
    while [ -n "$notify_unit" ] && sleep 1; do
        notify_word=$(systemctl show -p ActiveState -p MainPID "$notify_unit") || return 0
        case $notify_word in
            *ActiveState=deactivating*) ;;
            *) return 0 ;;
        esac
        notify_pid=$(printf '%s\n' "$notify_word" | awk -F= '$1 == "MainPID" { print $2 }') notify_value=''
        read -r notify_value <"/proc/$notify_pid/comm" || :
        [ "$notify_value" = pgpool ] && kill -INT "$notify_pid" || return 0
    done
}

# Prints the unit that this process belongs to: that of pgpool, which runs this command.
notify_service() {
    awk -F/ '$NF ~ /[.]service$/ { print $NF; exit }' /proc/self/cgroup
}

# Prints $2 as this command's error and exits with $1.
notify_end() {
    printf 'pgwatchdog notify: %s\n' "$2" >&2
    exit "$1"
}

# Sets notify_socket by the words; fails if they are not plain.
notify_find_socket() {
    notify_socket='' notify_node='' notify_option=''
    # Each word leaves the front, and each file comes to the end.
    for notify_word; do
        shift
        if [ -n "$notify_option" ]; then
            notify_value=$notify_word
        else
            case $notify_word in
                --by-operator | --no-wait) continue ;;
                --*=*) notify_option=${notify_word%%=*} notify_value=${notify_word#*=} ;;
                -*) notify_option=$notify_word && continue ;;
                *) continue ;;
            esac
        fi
        case $notify_option in
            -f | --file) set -- "$@" "$notify_value" ;;
            --socket) notify_socket=$notify_value ;;
            --node-id) [ -n "$notify_value" ] && notify_node=$notify_value || return 1 ;;
            --node | --new-main | --old-main | --old-primary)
                case $notify_value in *[!0-9\ -]*) return 1 ;; esac # Java resolves host names.
                ;;
            --host | --port | --data-dir | --new-main* | --old-*) ;;
            *) return 1 ;;
        esac
        notify_option=''
    done
    [ -z "$notify_option" ] || return 1
    [ -n "$notify_socket" ] || notify_read_socket "$@"
}

# Sets notify_socket as the configuration says; fails if that is not plain. $1, $2 ...: the files.
notify_read_socket() {
    [ $# -gt 0 ] || notify_standard_files || return 1
    [ $# -gt 0 ] || set -- "$notify_pool_file" ${notify_own_file:+"$notify_own_file"}
    for notify_word; do
        shift
        case $notify_word in
            ..* | */..*) return 1 ;;
            /*) ;;
            *) notify_word=./$notify_word ;; # Awk takes a=b for an assignment.
        esac
        [ -f "$notify_word" ] && [ -r "$notify_word" ] || return 1
        set -- "$@" "$notify_word"
    done
    [ $# -gt 0 ] || return 1
    notify_home=${1%/*}
    if [ -z "$notify_node" ] && [ -f "$notify_home/pgpool_node_id" ]; then
        read -r notify_node 2>/dev/null <"$notify_home/pgpool_node_id" || :
    fi
    case $notify_node in
        *[!0-9]* | 0?* | ????*) return 1 ;;
    esac
    notify_word=$(notify_awk "$@") || return 1
    notify_dir=${notify_word#* }
    case $notify_dir in
        '') if [ -d /var/run/postgresql ]; then notify_dir=/var/run/postgresql; else notify_dir=/tmp; fi ;;
        /*) ;;
        *) notify_dir=$notify_home/$notify_dir ;;
    esac
    notify_socket=$notify_dir/.s.PGWATCHDOG.${notify_word%% *}
}

# Sets notify_pool_file and notify_own_file to the configuration of this host's service, as StandardFiles.java
# finds it; fails if there is none.
notify_standard_files() {
    notify_pool_file=${PGPOOL_CONF:-}
    for notify_word in /etc/pgpool2 /etc/pgpool-II /usr/local/etc; do
        [ -n "$notify_pool_file" ] || [ ! -e "$notify_word/pgpool.conf" ] \
            || notify_pool_file=$notify_word/pgpool.conf
    done
    [ -n "$notify_pool_file" ] || return 1
    notify_own_file=''
    for notify_word in /etc/pgwatchdog "${notify_pool_file%/*}"; do
        [ -n "$notify_own_file" ] || [ ! -e "$notify_word/pgwatchdog.conf" ] \
            || notify_own_file=$notify_word/pgwatchdog.conf
    done
}

# Prints the own wd_port, a blank, and the directory of the control socket (empty: the default). Fails if
# one of the lines that count is not plain, or there is an include. $1, $2 ...: files, the later over the
# earlier.
notify_awk() {
    LC_ALL=C awk -v quote="'" -v node="$notify_node" '
        BEGIN {
            wanted["control_socket_dir"]; wanted["wd_ipc_socket_dir"]; wanted["watchdog_protocol"]
            wanted["wd_port"]; wanted["wd_port" node]; wanted["include"]
            quoted = "^" quote "[^" quote "]*" quote
            bare = "^([0-9]+|[A-Za-z_][-._:/A-Za-z0-9_]*)"
        }
        {
            if (FNR == 1) sub(/^\357\273\277/, "")
            sub(/^[ \t\r]+/, "")
            if (!match($0, /^[A-Za-z_][A-Za-z0-9_]*/)) next
            key = tolower(substr($0, 1, RLENGTH))
            if (!(key in wanted)) next
            text = substr($0, RLENGTH + 1)
            sub(/^[ \t\r]*=?[ \t\r]*/, "", text)
            plain = key != "include" && (match(text, quoted) || match(text, bare))
            value = substr(text, 1, RLENGTH)
            if (!plain || index(value, "\\") || substr(text, RLENGTH + 1) !~ /^[ \t\r]*(#.*)?$/) {
                unclear = 1
                exit
            }
            gsub(quote, "", value)
            values[key] = value
        }
        END {
            if (values["watchdog_protocol"] == "3") node = ""
            else if (node == "") unclear = 1
            port = values["wd_port" node]
            if (unclear || port !~ /^[1-9][0-9]*$/ || port + 0 > 65535) exit 1
            where = values["control_socket_dir"]
            print port " " (where == "" ? values["wd_ipc_socket_dir"] : where)
        }' "$@" 2>/dev/null
}

# Puts the words into the box and sets notify_name to the notice's path without its ending; fails if there
# is no box to trust, or it is not this user's to write.
notify_put() {
    notify_box=$notify_socket.notices
    notify_name=$notify_box/$$
    [ -S "$notify_socket" ] && [ -d "$notify_box" ] && notify_is_daemons || return 1
    for notify_word in tmp notice taken answer; do
        [ ! -e "$notify_name.$notify_word" ] || return 1
    done
    # A subshell of its own: a redirection that fails ends some shells.
    (umask 022 && set -C && printf '%s\n' "$@" >"$notify_name.tmp") 2>/dev/null \
        && mv -f "$notify_name.tmp" "$notify_name.notice" 2>/dev/null && return 0
    rm -f "$notify_name.tmp" 2>/dev/null
    return 1
}

# Whether the box is the daemon's, and not what others put there: a directory of the socket's owner, and
# both closed to all beyond a group.
notify_is_daemons() {
    # shellcheck disable=SC2012 # What counts stands before the names.
    LC_ALL=C ls -ldn -- "$notify_socket" "$notify_box" 2>/dev/null | {
        read -r notify_word _ notify_owner _ && read -r notify_mode _ notify_value _ || exit 1
        case "$notify_word $notify_mode" in
            s??????---*\ drwx???---*)
                # Root does not write into the directory of another user, who could replace it by a link.
                [ "$notify_owner" = "$notify_value" ] && { [ "$notify_owner" = 0 ] || ! [ -O / ]; }
                ;;
            *) exit 1 ;;
        esac
    }
}

# Returns once the answer is there; fails, with the notice taken back, if the daemon does not take it.
notify_await() {
    notify_fine=yes notify_waited=0 notify_pid=''
    read -r notify_pid 2>/dev/null <"$notify_box/daemon" || :
    # Unseen: of another user where /proc hides those, of another container, or dead.
    case $notify_pid in
        '' | *[!0-9]*) notify_pid='' ;;
        *) [ -d "/proc/$notify_pid" ] || notify_pid='' ;;
    esac
    while [ ! -e "$notify_name.answer" ]; do
        # In the order in which they follow each other, so that none is missed. In milliseconds, as Java.
        if [ -e "$notify_name.notice" ]; then
            notify_limit=2000
        elif [ -e "$notify_name.taken" ] || [ -e "$notify_name.answer" ]; then
            notify_limit=125000
        else
            notify_limit=0
        fi
        if [ "$notify_waited" -ge "$notify_limit" ] \
                || { [ -n "$notify_pid" ] && [ ! -d "/proc/$notify_pid" ]; }; then
            rm "$notify_name.notice" 2>/dev/null && return 1
            [ -e "$notify_name.answer" ] \
                || notify_end 1 "the daemon exited, or did not answer in time; see pgwatchdog events"
        fi
        if [ "$notify_waited" -lt 100 ]; then notify_pause 1; else notify_pause 5; fi
    done
}

# Sleeps $1 hundredths of a second, 1 to 9, or a second where sleep knows no fractions.
notify_pause() {
    if [ "$notify_fine" = yes ] && sleep "0.0$1" 2>/dev/null; then
        notify_waited=$((notify_waited + $1 * 10))
    else
        notify_fine=no
        sleep 1
        notify_waited=$((notify_waited + 1000))
    fi
}
