#!/bin/bash
# What an operator types who follows "Pgpool-II + Watchdog Setup Example" of Pgpool-II's manual, with its scripts, on a host laid
# out as the RPMs do it: hosts server1 to server3, /etc/pgpool-II, /var/lib/pgsql.
#   example-cluster.sh host|primary|pool|watchdog NUMBER VIP ADDRESS...     NUMBER: this host's, of those addresses
#   example-cluster.sh recover NUMBER      makes that backend a standby
set -euo pipefail
step=$1 number=$2 vip=${3:-}
addresses=("${@:4}")
conf=/etc/pgpool-II/pgpool.conf
examples=/usr/share/doc/pgpool2/examples
home=/var/lib/pgsql
version=$(ls /usr/lib/postgresql | tail -n 1)
data=$home/$version/data
programs=/usr/pgsql-$version
as_postgres() { setpriv --reuid postgres --regid postgres --init-groups env HOME=$home "$@"; }

host() {
    hostname "server$((number + 1))"
    for id in "${!addresses[@]}"; do
        echo "${addresses[id]} server$((id + 1))" >>/etc/hosts
    done
    systemctl stop "postgresql@$version-main" pgpool2 || true
    usermod -d $home postgres
    ln -s "/usr/lib/postgresql/$version" "$programs"
    ln -s /usr/sbin/p* /usr/bin
    install -d -o postgres -g postgres $home "$home/$version" /etc/pgpool-II /var/run/postgresql
    install -d -m 700 -o postgres -g postgres $home/.ssh
    install -m 600 -o postgres -g postgres /checkout/itest/target/example-cluster-key $home/.ssh/id_rsa_pgpool
    install -m 600 -o postgres -g postgres /checkout/itest/target/example-cluster-key.pub $home/.ssh/authorized_keys
    for name in server1 server2 server3; do
        echo "$name:5432:replication:repl:repl"
        echo "$name:5432:postgres:postgres:postgres"
    done >$home/.pgpass
    echo localhost:9898:pgpool:pgpool_password >$home/.pcppass
    echo 'some string' >$home/.pgpoolkey
    chmod 600 $home/.p*
    chown postgres:postgres $home/.p*
    echo 'postgres ALL=NOPASSWD: /sbin/ip, /usr/sbin/arping, /usr/bin/arping' >/etc/sudoers.d/pgpool
    # Until systemd reaches its last target.
    rm -f /run/nologin
    mkdir -p /run/sshd
    ssh-keygen -A
    /usr/sbin/sshd
}

primary() {
    as_postgres "$programs/bin/initdb" -D "$data" >/dev/null
    cat >>"$data/postgresql.conf" <<END
listen_addresses = '*'
wal_log_hints = on
unix_socket_directories = '/var/run/postgresql'
END
    cat >>"$data/pg_hba.conf" <<'END'
host    all             pgpool             samenet                 scram-sha-256
host    all             postgres           samenet                 scram-sha-256
host    replication     repl               samenet                 scram-sha-256
END
    as_postgres "$programs/bin/pg_ctl" -D "$data" -l /dev/null -w start
    as_postgres "$programs/bin/psql" -h /var/run/postgresql -v ON_ERROR_STOP=1 <<'END'
SET password_encryption = 'scram-sha-256';
CREATE ROLE pgpool WITH LOGIN PASSWORD 'pgpool';
CREATE ROLE repl WITH REPLICATION LOGIN PASSWORD 'repl';
ALTER ROLE postgres PASSWORD 'postgres';
GRANT pg_monitor TO pgpool;
\c template1
CREATE EXTENSION pgpool_recovery;
END
    for script in recovery_1st_stage pgpool_remote_start; do
        script_from_example "$script.sample" "$data/$script"
    done
}

# "It should work if you change PGHOME."
script_from_example() {
    sed "s|^PGHOME=.*|PGHOME=$programs|" "$examples/$1" >"$2"
    chmod 755 "$2"
    chown postgres:postgres "$2"
}

pool() {
    {
        cat "$examples/pgpool.conf.sample"
        cat <<END
backend_clustering_mode = 'streaming_replication'
listen_addresses = '*'
pcp_listen_addresses = '*'
port = 9999
unix_socket_directories = '/var/run/postgresql'
pcp_socket_dir = '/var/run/postgresql'
wd_ipc_socket_dir = '/var/run/postgresql'
pid_file_name = '/run/pgpool/pgpool.pid'
logdir = '/var/log/pgpool'
logging_collector = on
log_directory = '/var/log/pgpool_log'
log_filename = 'pgpool-%a.log'
log_truncate_on_rotation = on
log_rotation_age = 1d
sr_check_user = 'pgpool'
sr_check_password = ''
health_check_period = 5
health_check_timeout = 30
health_check_user = 'pgpool'
health_check_password = ''
health_check_max_retries = 3
failover_command = '/etc/pgpool-II/failover.sh %d %h %p %D %m %H %M %P %r %R %N %S'
follow_primary_command = '/etc/pgpool-II/follow_primary.sh %d %h %p %D %m %H %M %P %r %R'
recovery_user = 'postgres'
recovery_password = ''
recovery_1st_stage_command = 'recovery_1st_stage'
enable_pool_hba = on
use_watchdog = on
delegate_ip = '$vip'
if_up_cmd = '/usr/bin/sudo /sbin/ip addr add \$_IP_\$/24 dev eth0 label eth0:0'
if_down_cmd = '/usr/bin/sudo /sbin/ip addr del \$_IP_\$/24 dev eth0'
arping_cmd = '/usr/bin/sudo /usr/sbin/arping -U \$_IP_\$ -w 1 -I eth0'
if_cmd_path = '/sbin'
arping_path = '/usr/sbin'
wd_lifecheck_method = 'heartbeat'
wd_interval = 10
wd_heartbeat_keepalive = 2
wd_heartbeat_deadtime = 30
wd_escalation_command = '/etc/pgpool-II/escalation.sh'
END
        for id in 0 1 2; do
            cat <<END
backend_hostname$id = 'server$((id + 1))'
backend_port$id = 5432
backend_weight$id = 1
backend_data_directory$id = '$data'
backend_flag$id = 'ALLOW_TO_FAILOVER'
backend_application_name$id = 'server$((id + 1))'
hostname$id = 'server$((id + 1))'
wd_port$id = 9000
pgpool_port$id = 9999
heartbeat_hostname$id = 'server$((id + 1))'
heartbeat_port$id = 9694
heartbeat_device$id = ''
END
        done
    } >$conf
    install -d -o postgres -g postgres /var/log/pgpool /var/log/pgpool_log /run/pgpool
    echo "$number" >/etc/pgpool-II/pgpool_node_id
    echo "pgpool:$(pg_md5 pgpool_password)" >/etc/pgpool-II/pcp.conf
    cat >/etc/pgpool-II/pool_hba.conf <<'END'
local   all         all                           trust
host    all         pgpool           samenet          scram-sha-256
host    all         postgres         samenet          scram-sha-256
END
    script_from_example failover.sh.sample /etc/pgpool-II/failover.sh
    script_from_example follow_primary.sh.sample /etc/pgpool-II/follow_primary.sh
    script_from_example escalation.sh.sample /etc/pgpool-II/escalation.sh
    sed -i "s/^VIP=.*/VIP=$vip/; s/^DEVICE=.*/DEVICE=eth0/" /etc/pgpool-II/escalation.sh
    for user in pgpool postgres; do
        pg_enc -m -f $conf -k $home/.pgpoolkey -u $user $user
    done
    chown -R postgres:postgres /etc/pgpool-II
    cat >/etc/systemd/system/pgpool.service <<'END'
[Unit]
Description=Pgpool-II
After=syslog.target network.target

[Service]
User=postgres
Group=postgres
EnvironmentFile=-/etc/sysconfig/pgpool
ExecStart=/usr/sbin/pgpool -f /etc/pgpool-II/pgpool.conf $OPTS
ExecStop=/usr/sbin/pgpool -f /etc/pgpool-II/pgpool.conf $STOP_OPTS stop
ExecReload=/usr/sbin/pgpool -f /etc/pgpool-II/pgpool.conf reload

[Install]
WantedBy=multi-user.target
END
    install -d /etc/sysconfig
    printf 'OPTS=" -n -a /etc/pgpool-II/pool_hba.conf -F /etc/pgpool-II/pcp.conf"\nSTOP_OPTS=" -m fast"\n' >/etc/sysconfig/pgpool
    systemctl daemon-reload
    systemctl start pgpool
}

recover() {
    as_postgres pcp_recovery_node -h localhost -p 9898 -U pgpool -w -n "$number"
}

watchdog() {
    DEBIAN_FRONTEND=noninteractive apt-get install -q -y "$(ls -t /checkout/itest/target/packages/pgwatchdog_*.deb | head -n 1)"
    pgwatchdog setup --edit-pgpool
    systemctl enable pgwatchdog
    systemctl restart pgpool pgwatchdog
}

"$step"
