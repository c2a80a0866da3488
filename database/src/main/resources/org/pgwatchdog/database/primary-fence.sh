#!/bin/sh
# Keeps a primary PostgreSQL from accepting writes while no pgwatchdog lets it (primary_fencing in docs/failover/safety.md).
#
#   primary-fence.sh start STATE DATA
#       Before PostgreSQL starts: has a former primary start as a standby, unless its host has a permit now.
#   primary-fence.sh guard STATE OWNER DATA...
#       Waits until its standard input ends, which pgwatchdog holds open. Then suspends these servers at the end of the
#       permit, unless the next pgwatchdog has taken over. Ends those that somebody wants to stop meanwhile.
#
# shellcheck disable=SC3013
# STATE is pgwatchdog's state_dir, with what it has written there (PermitFile, ServerList).
set -u

# In nanoseconds: how long before the end of the permit the guard acts, as it is not as fast as pgwatchdog.
early=100000000
hour=3600000000000

# Sets end, in nanoseconds since boot, and owner, which tells the newest pgwatchdog from all others. Both are 0 after a boot.
read_permit() {
    end=0
    owner=0
    read -r boot </proc/sys/kernel/random/boot_id
    if [ "$(tail -c +17 "$state/primary-fence.permit" 2>/dev/null)" = "$boot" ]; then
        # shellcheck disable=SC2046
        set -- $(od -An -v -t d8 -N 16 "$state/primary-fence.permit")
        end=$1
        owner=$2
    fi
}

# Sets now, in nanoseconds since boot.
read_clock() {
    read -r now _ </proc/uptime
    now=$((${now%.*} * 1000000000 + 1${now#*.} * 10000000 - 1000000000))
}

is_listed() {
    grep -qxF "$1" "$state/primary-fence.servers" 2>/dev/null
}

# New files follow the group access of data directory $1 (initdb -g).
set_umask() {
    case $(stat -c %a "$1") in
        *750) umask 027 ;;
        *) umask 077 ;;
    esac
}

# Adds the line $2 to file $1, so that a crash leaves the old or the new file (DurableFiles). If a copy cannot take the place
# of the file, as on a full disk, the line is appended in place.
append() {
    target=$(readlink -f -- "$1") || return 1
    part=$target.fence.pgwatchdog-part
    line=$2
    # The last line may lack its newline.
    [ -z "$(tail -c 1 "$target" 2>/dev/null)" ] || line="
$line"
    rm -f "$part"
    if ! { { [ ! -e "$target" ] || cp -a "$target" "$part"; } &&
        printf '%s\n' "$line" >>"$part" && sync "$part" && mv -f "$part" "$target"; }; then
        rm -f "$part"
        printf '%s\n' "$line" >>"$target" && sync "$target" || return 1
    fi
    sync "${target%/*}/"
}

# PostgreSQL does not read what is in this file. pgwatchdog does: empty, it means that another server is the primary.
mark_standby() {
    true >"$1/standby.signal" && sync "$1/standby.signal" "$1"
}

# Even without room for the text, the server must not start as a primary.
hold_back() {
    part=$1/standby.signal.fence.pgwatchdog-part
    if echo "held back by pgwatchdog" >"$part" && sync "$part" && mv -f "$part" "$1/standby.signal"; then
        sync "$1"
    else
        rm -f "$part"
        mark_standby "$1"
        return 1
    fi
}

# Sets pid to the first process of a server that runs as a primary. PostgreSQL looks for the two files when it starts: a
# primary that got one since goes on as it was.
find_primary() {
    { read -r pid <"$1/postmaster.pid"; } 2>/dev/null || return 1
    if [ "$pid" -le 1 ] || ! [ "/proc/$pid/cwd" -ef "$1" ]; then
        return 1
    fi
    if [ "$1/standby.signal" -nt "$1/postmaster.pid" ]; then
        is_listed "primary $1" || is_listed "former $1" || is_listed "replaced $1"
    else
        [ ! -e "$1/standby.signal" ] && [ ! -e "$1/recovery.signal" ]
    fi
}

# Suspends the first process, so that it starts no more, and signals its children. A second time for what it was just starting.
signal_children() {
    kill -STOP "$pid"
    for _ in 1 2; do
        children=
        read -r children <"/proc/$pid/task/$pid/children"
        # shellcheck disable=SC2086
        [ -z "$children" ] || kill "$1" $children
    done
} 2>/dev/null

# Ends a suspended server. Whoever wants to stop it waits until its file is gone, and fails if the process ends before.
end_server() {
    set_umask "$1"
    hold_back "$1"
    signal_children -KILL
    sleep 0.1
    rm -f "$1/postmaster.pid"
    kill -KILL "$pid"
}

# Whether a signal to shut down waits for the suspended server, or has reached it all the same.
is_to_stop() {
    [ "$(sed -n 's/ *$//; 8p' "$1/postmaster.pid")" != stopping ] || return 0
    while read -r key value _; do
        case $key in
            SigPnd: | ShdPnd:) [ $((0x$value & 0x4006)) -eq 0 ] || return 0 ;;
        esac
    done <"/proc/$pid/status"
    return 1
} 2>/dev/null

# Adds a temporary line to the configuration, as StartOverrides does. pgwatchdog removes it again.
override() {
    if ! grep -qsxF "$1" "$data/pgwatchdog.overrides"; then
        append "$data/pgwatchdog.overrides" "$1" || exit 1
    elif grep -qsxF "$1" "$data/postgresql.auto.conf"; then
        return
    fi
    append "$data/postgresql.auto.conf" "$1" || exit 1
}

# With manage_replication, a former primary replays only its own WAL until pgwatchdog has compared it with the current
# primary, and a recovery target that a restore has left behind has no effect (StandbyStart).
prepare_standby() {
    if [ ! -e "$state/manage-replication" ] || [ ! -e "$data/standby.signal" ] || [ -e "$data/recovery.signal" ]; then
        return 0
    fi
    # The state in pg_control: shut down, shutting down, in crash recovery or in production.
    case $(integer_at "$data/global/pg_control" 16 4) in
        1 | 3 | 4 | 6)
            if [ ! -e "$data/backup_label" ]; then
                override "primary_conninfo = ''"
                override "restore_command = ''"
            fi
            ;;
    esac
    for name in recovery_target recovery_target_lsn recovery_target_name recovery_target_time recovery_target_xid; do
        if grep -qiE "^[[:space:]]*${name}[[:space:]=]+'?[^[:space:]=']" "$data/postgresql.auto.conf" 2>/dev/null; then
            override "$name = ''"
        fi
    done
    if [ ! -e "$state/maintenance" ] && [ ! -e "$data/backup_label" ] && ! is_being_restarted && may_have_split_record &&
        ! is_disabled; then
        hold_streaming
    fi
}

# Whether pgwatchdog has stopped this server in order to start it again (StopNote).
is_being_restarted() {
    cat "$state"/backend-*.restarting 2>/dev/null | grep -qxF "$data"
}

# The standby would request a later segment, and so skip the beginning of a timeline that has abandoned its last record
# (SplitRecord). No server has this slot, and pgwatchdog replaces the line when it has compared the timelines (TimelineFiles).
hold_streaming() {
    hold="primary_slot_name = 'pgwatchdog_awaits_comparison'"
    grep -qsxF "$hold" "$data/postgresql.auto.conf" || append "$data/postgresql.auto.conf" "$hold" || exit 1
    # The archive could deliver that segment too.
    if [ "$(cat "$data/PG_VERSION")" -ge 14 ]; then
        override "restore_command = ''"
    else
        override "# pgwatchdog: the archive is suspended"
    fi
}

# Whether the page at offset $2 of WAL segment $1 has been written. A recycled file has pages with earlier addresses.
has_page() {
    number=${1##*/????????}
    [ "$(integer_at "$1" $(($2 + 8)) 8)" = $(((0x${number%????????} << 32) + 0x${number#????????} * segment + $2)) ]
}

# Whether the WAL ends on the last page of a segment, or within a record from an earlier one. Recycled files follow the
# written ones, so a bisection finds the last.
may_have_split_record() {
    set -- "$data"/pg_wal/[0-9A-F]??????????????????????[0-9A-F]
    shift $(($# - 1))
    set -- "${1%????????????????}"????????????????
    segment=$(integer_at "$1" 32 4) page=$(integer_at "$1" 36 4)
    [ "${segment:-0}" -gt 0 ] && [ "${page:-0}" -gt 0 ] || return 1
    count=$#
    while [ "$count" -gt 1 ]; do
        half=$((count / 2))
        if (shift "$half" && has_page "$1" 0); then
            shift "$half"
            count=$((count - half))
        else
            count=$half
        fi
    done
    has_page "$1" 0 || return 1
    remaining=$(integer_at "$1" 16 4)
    # The header of the first page has 40 bytes, and each further one has 24.
    has_page "$1" $((segment - page)) || ! has_page "$1" $(((remaining + 15) / (page - 24) * page))
}

# Prints the integer of $3 bytes at offset $2 of file $1.
integer_at() {
    od -An -t "d$3" -j "$2" -N "$3" "$1" 2>/dev/null | tr -d ' '
}

# Whether the server would start as a primary with less WAL than the cluster record shows (WalBound, Rollback).
is_set_back() {
    control=$data/global/pg_control
    if [ ! -e "$state/manage-replication" ] || [ -e "$data/standby.signal" ] || [ -e "$data/recovery.signal" ]; then
        return 1
    fi
    bound=$(sed -n "s/.*\.wal=$(integer_at "$control" 0 8),\([0-9]*\),\([0-9]*\),[0-9]*\$/\1 \2/p" \
        "$state"/pgwatchdog-*.record 2>/dev/null | head -n 1)
    timeline=${bound% *} lsn=${bound#* }
    [ "${lsn:-0}" -gt 0 ] || return 1
    # A later timeline is the result of a point-in-time recovery.
    [ "$(integer_at "$control" 48 4)" -le "$timeline" ] || return 1
    # The WAL of a server that was shut down cleanly ends with its last checkpoint.
    [ "$(integer_at "$control" 32 8)" -lt "$lsn" ] || return 1
    [ "$(integer_at "$control" 16 4)" != 1 ] || return 0
    # After a crash, the page with the last byte must exist. Each page has its own LSN in its header.
    set -- "$data"/pg_wal/????????????????????????
    segment=$(integer_at "$1" 32 4) page=$(integer_at "$1" 36 4)
    [ "${segment:-0}" -gt 0 ] && [ "${page:-0}" -gt 0 ] || return 0
    lsn=$(((lsn - 1) / page * page))
    file=$(printf '%08X%08X%08X' "$timeline" $((lsn >> 32)) $((lsn % (1 << 32) / segment)))
    [ "$(integer_at "$data/pg_wal/$file" $((lsn % segment + 8)) 8)" != "$lsn" ]
}

# Ends the script and lets the server start as it is configured, unless it was set back.
start_unless_set_back() {
    is_set_back || exit 0
    echo "this data directory lacks commits that the cluster has acknowledged, so PostgreSQL starts read-only; see pgwatchdog status"
    # If a standby that is ahead confirmed its own position, commits would not wait until the next restart.
    append "$data/postgresql.auto.conf" "synchronous_standby_names = 'pgwatchdog_none'"
    hold_back "$data"
}

is_disabled() {
    # With --root, systemctl reads the unit files itself. Otherwise this user would need D-Bus, which minimal hosts lack.
    case $(systemctl --root=/ is-enabled pgwatchdog.service 2>/dev/null) in
        disabled | masked) return 0 ;;
    esac
    return 1
}

# The other nodes may have ended maintenance mode and promoted a standby while this host was down (MaintenanceMarker).
# A start as a standby would be safe too, but would empty the unlogged tables and require a promotion.
defer_primary_after_boot() {
    read -r boot </proc/sys/kernel/random/boot_id
    # The start time of process 1 counts only if both this script and pgwatchdog can read it.
    init=$(sed 's/.*) //' /proc/1/stat 2>/dev/null | cut -d ' ' -f 20)
    case $(cat "$state/maintenance" 2>/dev/null) in
        "" | "$boot 0" | "$boot $init") return ;;
        "$boot "*) [ -n "$init" ] || return 0 ;;
    esac
    if [ ! -e "$state/manage-replication" ] || [ -e "$data/standby.signal" ] || is_disabled; then
        return
    fi
    grep -qsxF "$data" "$state/maintenance.deferred" || (umask 022 && append "$state/maintenance.deferred" "$data")
    echo "this host has booted in maintenance mode: pgwatchdog starts PostgreSQL when it has asked the other nodes"
    echo "if they cannot be reached and no other server is the primary, run: pgwatchdog maintenance on --force"
    exit 1
}

# Whether a server without standby.signal was a standby when pgwatchdog last saw it. State 2 in pg_control shows that it was
# shut down as a standby, so an operator has removed the file in order to start it as a primary. An operator who has stopped
# pgwatchdog has ended the fencing until the next boot, which an unlimited permit shows.
was_promoted_unobserved() {
    read_permit
    read_clock
    [ -e "$state/manage-replication" ] && is_listed "standby $data" && [ $((end - now)) -le "$hour" ] &&
        [ "$(integer_at "$data/global/pg_control" 16 4)" != 2 ]
}

# Has the server start as a standby unless it may be the primary.
choose_role() {
    if cat "$state"/backend-*.rewinding 2>/dev/null | grep -qxF "$data"; then
        echo "pg_rewind has not finished in $data, so PostgreSQL must not start; see pgwatchdog status"
        exit 1
    fi
    if cat "$state"/backend-*.restoring 2>/dev/null | grep -qxF "$data"; then
        echo "the restore into $data has not been verified, so PostgreSQL must not start; see pgwatchdog status"
        exit 1
    fi
    if [ -e "$state/maintenance" ] && ! grep -qs '^restart ' "$state/maintenance"; then
        defer_primary_after_boot
        echo "pgwatchdog is in maintenance mode: PostgreSQL starts as it is configured"
        start_unless_set_back
        return
    fi
    version=$(cat "$data/PG_VERSION") || exit 0
    if [ "${version%%.*}" -lt 12 ] || [ -e "$data/standby.signal" ] || [ -e "$data/recovery.signal" ]; then
        return 0
    fi
    if is_being_restarted; then
        echo "pgwatchdog was restarting this server as a standby, so PostgreSQL starts as a standby"
        mark_standby "$data"
        return
    fi
    if is_listed "replaced $data"; then
        echo "another server is the primary now: PostgreSQL starts as a standby"
        mark_standby "$data"
        return
    fi
    if is_listed "primary $data"; then
        read_permit
        read_clock
        if [ "$now" -lt "$end" ]; then
            start_unless_set_back
            return
        fi
    elif ! is_listed "former $data" && ! was_promoted_unobserved; then
        if is_disabled; then
            exit 0
        fi
        start_unless_set_back
        return
    fi
    if is_disabled; then
        echo "pgwatchdog is disabled: PostgreSQL starts as a primary, even if another server is the primary now"
        exit 0
    fi
    echo "PostgreSQL starts as a standby, until pgwatchdog has verified that no other server has replaced it"
    hold_back "$data"
}

guard() {
    exec >&2
    trap '' INT HUP TERM
    while read -r _; do :; done
    ending=
    trap 'ending=yes' TERM
    suspended=
    while :; do
        read_permit
        read_clock
        # Another one has taken over, or has let the servers run for good.
        if [ "$owner" != "$me" ] || [ $((end - now)) -gt "$hour" ]; then
            exit 0
        fi
        if [ $((end - now)) -gt "$early" ]; then
            sleep 0.05
            continue
        fi
        found=
        for name; do
            if ! data=$(cd -P -- "$name" && pwd) || ! find_primary "$data"; then
                continue
            fi
            found=yes
            signal_children -STOP
            [ -n "$suspended" ] || echo "pgwatchdog has exited: suspended the primary PostgreSQL server in $data"
            if [ -n "$ending" ] || is_to_stop "$data"; then
                end_server "$data"
                echo "terminated the suspended PostgreSQL server in $data"
            fi
        done
        [ -n "$found" ] || exit 0
        suspended=yes
        sleep 0.2
    done
}

action=$1
state=$2
shift 2
case $action in
    start)
        case $0 in /*) script=$0 ;; *) script=$PWD/$0 ;; esac
        case $state in /*) ;; *) state=$PWD/$state ;; esac
        cd -P -- "$1" || exit 0
        data=$PWD
        # Root does nothing in this directory: its owner can place links in it, and may have made the path itself a link.
        if [ "$(id -u)" = 0 ]; then
            user=$(stat -c %u .) || exit 1
            if [ "$user" = 0 ]; then
                echo "$data belongs to root, so PostgreSQL cannot start in it"
                exit 0
            fi
            exec setpriv --reuid="$user" --regid="$(id -g "$user" 2>/dev/null || echo 65534)" --clear-groups \
                /bin/sh "$script" start "$state" "$data"
        fi
        set_umask "$data"
        choose_role && prepare_standby
        ;;
    guard)
        me=$1
        shift
        guard "$@"
        ;;
esac
