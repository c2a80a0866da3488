# Sourced by packaging/runtime: the training run, which writes the caches of classes. POSIX sh.
#
# The daemon's cache contains only the classes and lambda expressions that one daemon, the trainee, has used. The trainee therefore
# runs as node 1 of a managed cluster on loopback, with the primary on its host. Node 0 has the standby, and node 2 is a
# witness. The trainee joins the cluster, becomes the leader when node 0 stops, and is then stopped itself.
# common/TrainingServers.java stands in for PostgreSQL and Pgpool-II.
#
# The caller sets home, jdk, package, work and daemon_flags, defines fail, and sources loopback-cluster.sh.
# shellcheck shell=sh disable=SC2154

# The flags of the Java programs that run only for the few seconds of the training.
helper_flags="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djdk.reflect.useNativeAccessorOnly=true"

# The process IDs of everything that the current run has started.
started=""

warn() {
    echo "packaging/runtime: $1" >&2
}

# SIGTERM would not end a process that fencing has suspended, and it would make a failed trainee write a cache.
end_started() {
    for pid in $started; do
        kill -KILL "$pid" 2>/dev/null || true
        wait "$pid" 2>/dev/null || true
    done
    started=""
}

# Sets vip_here to the trainee's settings for the virtual IP.
make_network() {
    vip_here=""
    if [ -n "${PGWATCHDOG_OWN_NETWORK:-}" ] && ip link set lo up 2>/dev/null \
        && ip link add vip0 type veth peer name vip1 2>/dev/null \
        && ip link set vip1 up && ip link set vip0 up; then
        # The escalation command runs the code that if_up_cmd would need.
        vip_here="vip_method = 'address'
vip_interface = 'vip0'
wd_escalation_command = '/bin/true'"
    else
        warn "could not create a network namespace (unshare, ip), so the training run uses a command for the virtual IP"
    fi
}

# Prints the settings that make node $1 a member of a managed cluster. Every path is in the work directory and every port is
# a stand-in's, so that the node does not use a PostgreSQL or Pgpool-II of the build host.
managed_settings() {
    # A node finds its backend by the address of its host.
    for host in 0 1 2; do
        echo "hostname$host = '127.0.0.$((host + 1))'"
        echo "heartbeat_hostname$host = '127.0.0.$((host + 1))'"
    done
    for host in 0 1; do
        echo "backend_hostname$host = '127.0.0.$((host + 1))'"
        echo "backend_port$host = $((port + 40 + host))"
        echo "backend_data_directory$host = '$work/n$host/data'"
    done
    cat <<END
manage_replication = on
replication_password = 'file:$work/password'
replication_synchronous = on
replication_max_loss = '1MB'
replication_stall_timeout = 60
primary_ip = '127.0.0.101'
bridge_mode = 'managed'
bridge_primary_only = on
load_balance_mode = off
listen_addresses = '127.0.0.$(($1 + 1))'
unix_socket_directories = '$work/n$1'
pid_file_name = '$work/n$1/pgpool.pid'
work_dir = '$work/n$1'
pcp_port = $((port + 43 + $1))
bridge_pcp_host = '127.0.0.$(($1 + 1))'
bridge_pcp_user = 'training'
bridge_pcp_passfile = '$work/pcppass'
health_check_period = 5
health_check_timeout = 60
health_check_user = 'training'
health_check_password = 'training'
sr_check_period = $(($1 == 1 ? 3 : 0))
sr_check_user = 'training'
sr_check_password = 'training'
END
    [ "$1" = 2 ] || echo "local_pgpool = on"
}

# Creates the data directory of backend $1, and a process that stands in for its postmaster.
start_postmaster() {
    data="$work/n$1/data"
    mkdir -p "$data/global" "$data/pg_wal"
    echo 15 >"$data/PG_VERSION"
    : >"$data/postgresql.auto.conf"
    [ "$1" = 1 ] || : >"$data/standby.signal"
    # The daemon looks for PostgreSQL's programs in the directory of this one, and finds none.
    echo "$data/bin/postgres" >"$data/postmaster.opts"
    # The daemon recognizes a postmaster by its working directory, and sends it SIGHUP for a reload.
    (cd "$data" && trap '' HUP && exec sleep 600) >/dev/null 2>&1 &
    started="$started $!"
    printf '%s\n' "$!" "$data" 0 $((port + 40 + $1)) '' '' '' ready >"$data/postmaster.pid"
}

# Starts the stand-ins, with the kind of certificate that `pgwatchdog setup` creates and PostgreSQL's default key exchange.
start_servers() {
    start_postmaster 0
    start_postmaster 1
    (umask 077 && echo training >"$work/password" && echo '*:*:training:training' >"$work/pcppass")
    "$jdk/bin/keytool" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -genkeypair -keyalg EC -groupname secp256r1 \
        -sigalg SHA256withECDSA -dname CN=training -ext san=dns:training,ip:127.0.0.1 \
        -keystore "$work/server.p12" -storepass training >"$work/servers.log" 2>&1 || return 1
    # shellcheck disable=SC2086
    "$jdk/bin/java" $helper_flags -Djdk.tls.namedGroups=secp256r1 "$home/packaging/common/TrainingServers.java" "$work" "$port" \
        >>"$work/servers.log" 2>&1 &
    started="$started $!"
    wait_for_line "$work/servers.log" '^ready' "$!" 60
}

# Starts node $1 and sets pid. The other arguments are the Java command and its flags.
start_node() {
    node=$1
    shift
    "$@" --enable-native-access=ALL-UNNAMED -jar "$package/lib/pgwatchdog-program.jar" run -f "$work/n$node/pgwatchdog.conf" \
        --node-id "$node" >"$work/n$node/out" 2>"$work/n$node/log" &
    pid=$!
    started="$started $pid"
}

# Starts node $1 as a peer of the trainee. To save CPU time, it uses the JDK, which has a cache of its own classes, and its JDBC
# driver does not ask for TLS.
start_peer() {
    mkdir -p "$work/driver/org/postgresql"
    echo sslmode=disable >"$work/driver/org/postgresql/driverconfig.properties"
    # shellcheck disable=SC2086
    start_node "$1" "$jdk/bin/java" $helper_flags -Xbootclasspath/a:"$work/driver"
}

# Records the classes that commands use when they query the trainee.
record_commands() {
    # shellcheck disable=SC2086
    timeout -s KILL 180 "$package/runtime/bin/java" $daemon_flags -XX:-AOTRecordTraining -XX:AOTMode=record \
        -XX:AOTConfiguration="$work/commands.aotconf" --enable-native-access=ALL-UNNAMED -cp "$package/lib/pgwatchdog-program.jar" \
        org.pgwatchdog.tools.cli.CommandTraining -f "$work/n1/pgwatchdog.conf" --node-id 1 </dev/null >"$work/commands.log" 2>&1
}

write_commands_cache() {
    # shellcheck disable=SC2086
    "$package/runtime/bin/java" $daemon_flags -XX:-AOTRecordTraining -XX:AOTMode=create -XX:AOTConfiguration="$work/commands.aotconf" \
        -XX:AOTCache="$package/lib/commands.aot" --enable-native-access=ALL-UNNAMED -cp "$package/lib/pgwatchdog-program.jar" \
        >>"$work/commands.log" 2>&1
}

# Runs the cluster and writes the daemon's cache. $1 is "managed", or "plain" for a cluster without databases. If the function fails,
# problem has the reason.
run_cluster() {
    problem="there are no free ports"
    port=$(loopback_first_port) || return 1
    for id in 0 1 2; do
        loopback_config "$work/n$id" "$id" "$port"
        # The witness has priority 0, so it never becomes the leader.
        echo "wd_priority = $((2 - id))" >>"$work/n$id/pgwatchdog.conf"
        [ "$1" = plain ] || managed_settings "$id" >>"$work/n$id/pgwatchdog.conf"
    done
    echo "$vip_here" >>"$work/n1/pgwatchdog.conf"
    problem="the stand-ins for PostgreSQL and Pgpool-II did not start"
    [ "$1" = plain ] || start_servers || return 1

    # Method profiles (JEP 515) are left out. With only the quick compiler, they cost memory and save no CPU time.
    # shellcheck disable=SC2086
    start_node 1 "$package/runtime/bin/java" $daemon_flags -XX:-AOTRecordTraining -XX:AOTCacheOutput="$package/lib/pgwatchdog.aot"
    trainee=$pid
    start_peer 0
    first=$pid
    start_peer 2
    witness=$pid
    # Node 0 has the higher priority, but the trainee wins the election if node 0 starts slowly.
    problem="the cluster did not start"
    wait_for_line "$work/n2/log" 'to \[STANDBY]' "$witness" 60 || return 1
    wait_for_line "$work/n1/log" 'to \[\(STANDBY\|LEADER\)]' "$trainee" 60 || return 1
    # This event requires answers from the stand-ins and a permit from the leader.
    [ "$1" = plain ] || wait_for_line "$work/n1/pgwatchdog-events-$((port + 1)).jsonl" PRIMARY_IP_ASSIGNED "$trainee" 30 \
        || warn "the trainee did not assign the primary address, so the cache may be incomplete; see $work"
    sleep 2
    problem="the commands could not be recorded"
    record_commands || return 1
    kill "$first" || true
    problem="the trainee did not become the leader"
    wait_for_line "$work/n1/log" 'to \[LEADER]' "$trainee" 60 || return 1
    sleep 2
    kill "$trainee" || true
    # The witness would otherwise use CPU time while the trainee writes the cache.
    wait_for_line "$work/n1/log" 'to \[SHUTDOWN]' "$trainee" 10 || true
    kill "$witness" || true
    problem="the trainee exited with an error"
    wait "$trainee" || return 1
    problem="no cache was written"
    [ -s "$package/lib/pgwatchdog.aot" ]
}

# Writes both caches. If the managed cluster fails, a cluster without databases is used instead, because a daemon with an
# incomplete cache only starts more slowly.
train() {
    make_network
    rm -rf "$work-failed"
    if ! run_cluster managed; then
        end_started
        mv "$work" "$work-failed"
        rm -f "$package"/lib/pgwatchdog.aot*
        warn "$problem, so the training run is repeated without databases and the cache will be incomplete; see $work-failed"
        run_cluster plain || fail "$problem; see $work"
    fi
    end_started
    write_commands_cache || fail "no cache was written for the commands; see $work/commands.log"
}
