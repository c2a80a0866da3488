#!/bin/bash
# replicated-by-pool.sh MODE PROGRAM DIRECTORY: two databases to which pgpool itself writes (backend_clustering_mode = MODE),
# two pools, and PROGRAM beside each of them in relay mode. One pool loses its way to a database while clients go on
# writing, first with pgwatchdog beside it, then without. Ends with 0 if no pool takes the database back without the writes
# that it has missed, and if one pool's broken health check does not detach the last database.
# Needs root and namespaces of its own for network, processes and IPC.
set -euo pipefail
mode=$1 program=$2 work=$3
binaries=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
ip link set lo up
chmod 755 "$work"

as() { # USER COMMAND...
    local user=$1
    shift
    setpriv --reuid="$user" --regid="$user" --clear-groups "$@"
}

# The user of each pool and its daemon, by whom the packet filter tells them apart.
owner() { [ "$1" = 0 ] && echo daemon || echo postgres; }

database() { # NUMBER
    mkdir "$work/db$1"
    chown postgres "$work/db$1"
    as postgres "$binaries/initdb" -D "$work/db$1" -A trust >/dev/null
    as postgres "$binaries/pg_ctl" -D "$work/db$1" -o "-p 2543$1 -k $work/db$1 -h 127.0.0.1" -l "$work/db$1/log" -w start >/dev/null
}

sql() { # PORT QUERY
    PGCONNECT_TIMEOUT=3 timeout 10 psql -h 127.0.0.1 -p "$1" -U postgres -XAtc "$2" postgres
}

settings() { # NUMBER
    cat <<END
backend_clustering_mode = '$mode'
listen_addresses = '127.0.0.1'
port = 2899$1
pcp_listen_addresses = '127.0.0.1'
pcp_port = 2889$1
backend_hostname0 = '127.0.0.1'
backend_port0 = 25430
backend_hostname1 = '127.0.0.1'
backend_port1 = 25431
num_init_children = 4
max_pool = 1
pid_file_name = '$work/$1/pgpool.pid'
health_check_period = 2
health_check_timeout = 2
health_check_max_retries = 1
health_check_user = 'postgres'
sr_check_user = 'postgres'
connect_timeout = 2000
END
    for directory in socket_dir pcp_socket_dir wd_ipc_socket_dir logdir work_dir; do
        echo "$directory = '$work/$1'"
    done
}

pool() { # NUMBER
    local own="$work/$1" hook
    mkdir "$own"
    hook="-f $own/pgwatchdog.conf --node %d --host \"%h\" --port %p --new-main %m --old-main %M --old-primary %P"
    { settings "$1"; echo "failover_command = '$program notify failover $hook'"
        echo "failback_command = '$program notify failback $hook'"; } >"$own/pgpool.conf"
    { settings "$1"; cat <<END
use_watchdog = on
wd_authkey = 'x'
hostname0 = '127.0.0.1'
wd_port0 = 28000
pgpool_port0 = 28990
heartbeat_hostname0 = '127.0.0.1'
heartbeat_port0 = 28690
hostname1 = '127.0.0.1'
wd_port1 = 28001
pgpool_port1 = 28991
heartbeat_hostname1 = '127.0.0.1'
heartbeat_port1 = 28691
delegate_ip = '127.0.0.100'
vip_method = 'command'
if_up_cmd = '/bin/true \$_IP_\$'
if_down_cmd = '/bin/true \$_IP_\$'
arping_cmd = ''
bridge_pcp_user = 'pcp'
bridge_pcp_passfile = '$own/pcppass'
state_dir = '$own'
http_listen = '127.0.0.1:2808$1'
END
    } >"$own/pgwatchdog.conf"
    echo "pcp:$(echo -n pcp | md5sum | cut -d' ' -f1)" >"$own/pcp.conf"
    echo '*:*:pcp:pcp' >"$own/pcppass"
    echo "$1" >"$own/pgpool_node_id"
    touch "$own/pool_hba.conf" "$own/pool_passwd"
    chmod 600 "$own/pcppass"
    chown -R "$(owner "$1")" "$own"
    as "$(owner "$1")" unshare --user --map-current-user --ipc pgpool -n -D -f "$own/pgpool.conf" -F "$own/pcp.conf" \
        -a "$own/pool_hba.conf" >"$own/pool.log" 2>&1 &
}

watchdog() { # NUMBER
    local user
    user=$(owner "$1")
    # Without a shell in between, so that it can be ended.
    setpriv --reuid="$user" --regid="$user" --clear-groups \
        "$program" run -f "$work/$1/pgwatchdog.conf" --node-id "$1" >>"$work/$1/log" 2>&1 &
    watchdogs[$1]=$!
}

# Whether pool $1 has database 1 attached (up) or not (down).
status() { sql "2899$1" 'show pool_nodes' | awk -F'|' '$1 == 1 {print $4}'; }

await() { # SECONDS WHAT COMMAND...
    local end=$((SECONDS + $1)) what=$2
    shift 2
    until "$@"; do
        if [ $SECONDS -ge $end ]; then
            echo "no $what"
            tail -n 30 "$work"/[01]/log
            exit 1
        fi
        sleep 0.5
    done
}

both() { [ "$(status 0)$(status 1)" = "$1$1" ]; }
have_leader() { grep -q 'leader is now node' "$work/0/log" && grep -q 'leader is now node' "$work/1/log"; }
has_lost() { [ "$(status 0)" = down ]; }

cut_off() {
    nft -f - <<END
table inet cut {
    chain out {
        type filter hook output priority 0;
        meta skuid daemon tcp dport 25431 drop
    }
}
END
}

write_at_0() { sql 28990 'insert into t values (1)' >/dev/null; }

declare -A watchdogs
for number in 0 1; do database $number; done
for number in 0 1; do pool $number; done
for number in 0 1; do watchdog $number; done
await 60 leader have_leader
await 30 "database in both pools" both up
sql 28990 'create table t (a int)' >/dev/null

echo "pool 0 loses database 1"
cut_off
await 60 "loss of database 1 at pool 0" has_lost
await 20 write write_at_0
nft delete table inet cut
await 30 "loss of database 1 at both pools" both down
sleep 10
both down || { echo "database 1 is back without recovery"; exit 1; }

echo "an operator recovers it"
for port in 25430 25431; do sql $port 'truncate t' >/dev/null; done
PCPPASSFILE="$work/root-pcppass"
export PCPPASSFILE
cp "$work/0/pcppass" "$PCPPASSFILE"
chown root "$PCPPASSFILE"
pcp_attach_node -h 127.0.0.1 -p 28891 -U pcp -w -n 1
await 30 "database 1 at both pools" both up

echo "pool 0 loses it again, without pgwatchdog"
kill "${watchdogs[0]}"
wait "${watchdogs[0]}" || true
cut_off
await 60 "loss of database 1 at pool 0" has_lost
await 20 write write_at_0
nft delete table inet cut
sleep 5
[ "$(status 1)" = up ] || { echo "pool 1 has heard of it from somebody"; exit 1; }
watchdog 0
await 60 "loss of database 1 at both pools" both down
echo "rows: $(sql 25430 'select count(*) from t') and $(sql 25431 'select count(*) from t')"

echo "the health check of pool 0 is refused by the last database"
echo "health_check_user = 'unknown'" >>"$work/0/pgpool.conf"
kill -HUP "$(tr -d '\0' <"$work/0/pgpool.pid")"
await 30 "false alarm at pool 0" grep -q 'backend 0 answers, although' "$work/0/log"
sql 28991 'insert into t values (2)' >/dev/null
