# Sourced, not run: the configuration of a cluster of three on loopback, as bench/run and
# packaging/training.sh need it. POSIX sh.
# shellcheck shell=sh

# True if none of the ports of this cluster is taken, of TCP or UDP. $1: first port. The offsets from 40 on are those of
# the stand-ins for PostgreSQL and PCP in packaging/training.sh.
loopback_ports_are_free() {
    for offset in 0 1 2 10 11 12 20 21 22 30 31 32 40 41 43 44 45; do
        hex=$(printf ':%04X ' $(($1 + offset)))
        if cat /proc/net/tcp /proc/net/tcp6 /proc/net/udp /proc/net/udp6 2>/dev/null \
                | awk '{print $2 " "}' | grep -q "$hex"; then
            return 1
        fi
    done
    return 0
}

# Prints a first port whose cluster has its ports free; below the range of outgoing connections.
loopback_first_port() {
    first=$((21000 + ($$ % 200) * 50))
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        if loopback_ports_are_free "$first"; then
            echo "$first"
            return 0
        fi
        first=$((first + 50))
    done
    echo "no free ports on loopback near $first" >&2
    return 1
}

# The lines that all nodes share, native and ours. $1: first port; LOOPBACK_NODES: how many (3); LOOPBACK_STRIDE:
# how far the ports of one kind are from those of the next (10, room for as many nodes).
loopback_nodes() {
    peer=-1
    while [ $((peer += 1)) -lt "${LOOPBACK_NODES:-3}" ]; do
        cat <<EOF
hostname$peer = '127.0.0.1'
wd_port$peer = $(($1 + peer))
pgpool_port$peer = $(($1 + 2 * ${LOOPBACK_STRIDE:-10} + peer))
heartbeat_hostname$peer = '127.0.0.1'
heartbeat_port$peer = $(($1 + ${LOOPBACK_STRIDE:-10} + peer))
EOF
    done
    echo "wd_authkey = 'loopback'"
    echo "wd_lifecheck_method = 'heartbeat'"
}

# Writes $1/pgwatchdog.conf of node $2, whose ports begin at $3. Life check times are the defaults
# (a heartbeat every 2 s, looked at every 10 s) unless the caller appends others. The virtual IP is an
# address that answers on loopback whoever holds it: raising it runs commands and one ping, no more.
loopback_config() {
    mkdir -p "$1"
    {
        loopback_nodes "$3"
        cat <<EOF
port = $(($3 + 2 * ${LOOPBACK_STRIDE:-10} + $2))
wd_priority = $((${LOOPBACK_NODES:-3} - $2))
wd_ipc_socket_dir = '$1'
http_listen = '127.0.0.1:$(($3 + 3 * ${LOOPBACK_STRIDE:-10} + $2))'
local_pgpool = off
vip_method = 'command'
delegate_ip = '127.0.0.100'
if_up_cmd = '/bin/true \$_IP_\$'
if_down_cmd = '/bin/true \$_IP_\$'
arping_cmd = ''
backend_hostname0 = '127.0.0.1'
backend_port0 = 5432
EOF
    } >"$1/pgwatchdog.conf"
}

# Starts $2 nodes, one after the other, and waits until the first one leads and the others follow it. $1: what
# their directories begin with, before the node's number; $3: first port; $4: more lines for their configuration;
# the rest: the program. loopback_pids are their processes, also if it fails.
loopback_cluster() {
    prefix=$1 LOOPBACK_NODES=$2 first=$3 lines=$4
    LOOPBACK_STRIDE=$((LOOPBACK_NODES > 10 ? LOOPBACK_NODES : 10))
    shift 4
    loopback_pids=""
    node=0
    while [ "$node" -lt "$LOOPBACK_NODES" ]; do
        loopback_config "$prefix$node" "$node" "$first"
        echo "$lines" >>"$prefix$node/pgwatchdog.conf"
        "$@" run -f "$prefix$node/pgwatchdog.conf" --node-id "$node" >"$prefix$node/out" 2>"$prefix$node/log" &
        loopback_pids="$loopback_pids $!"
        loopback_await "$prefix$node" out '^ready' "$!" || return 1
        node=$((node + 1))
    done
    node=0 role=LEADER
    for member in $loopback_pids; do
        loopback_await "$prefix$node" log "to \\[$role]" "$member" || return 1
        node=$((node + 1)) role=STANDBY
    done
}

# wait_for_line for file $2 of the node in directory $1; shows what that node said if the line does not come.
loopback_await() {
    wait_for_line "$1/$2" "$3" "$4" 60 && return 0
    tail -n 20 "$1/log" >&2
    echo "no line '$3' from the node in $1" >&2
    return 1
}

# Waits until file $1 holds a line that matches $2, while process $3 lives; at most $4 seconds.
wait_for_line() {
    tenths=$(($4 * 10))
    while [ "$tenths" -gt 0 ]; do
        grep -q "$2" "$1" 2>/dev/null && return 0
        kill -0 "$3" 2>/dev/null || return 1
        sleep 0.1
        tenths=$((tenths - 1))
    done
    return 1
}
