#!/bin/bash
# What the operator of a cluster with built-in watchdogs has typed, in addition to first-day.sh.
#   migration.sh prepare [DIR]        before "first-day.sh configure"; DIR has another release of Pgpool-II
#   migration.sh start DEADTIME       after it
#   migration.sh pcp PROGRAM BACKEND  runs a PCP tool of the installed release
set -euo pipefail
conf=/etc/pgpool2/pgpool.conf
drop_ins=/etc/systemd/system/pgpool2.service.d

release() { pgpool --version 2>&1 | sed -E 's/.*version ([0-9]+)\.([0-9]+).*/\1\2/'; }

prepare() {
    echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes
    # The built-in watchdog pings the virtual IP, which Debian 13 permits by a setting that these hosts lack.
    sysctl -q net.ipv4.ping_group_range='0 65534'
    echo "admin:$(printf secret | md5sum | cut -c 1-32)" >>/etc/pgpool2/pcp.conf
    # A child process of Pgpool-II sometimes ignores the signal to stop, and systemd would wait 90 s for it.
    mkdir -p "$drop_ins"
    printf '[Service]\nTimeoutStopSec=10\n' >"$drop_ins/stop.conf"
    [ $# -eq 0 ] || install_release "$1"
    systemctl daemon-reload
}

install_release() {
    rm -f /usr/bin/pcp_* /usr/sbin/pcp_*
    cp "$1"/bin/* /usr/sbin
    cp "$1/etc/pgpool.conf.sample-stream" "$conf" 2>/dev/null || cp "$1/etc/pgpool.conf.sample" "$conf"
    printf '[Service]\nExecStart=\nExecStart=/usr/sbin/pgpool -n -f %s -F /etc/pgpool2/pcp.conf\n' "$conf" \
        >"$drop_ins/release.conf"
}

start() {
    cat >>"$conf" <<END
wd_authkey = 'the key of the migrated cluster'
wd_heartbeat_keepalive = 1
wd_heartbeat_deadtime = $1
wd_interval = 1
# A built-in leader announces its shutdown, runs this command, and only then releases the virtual IP.
wd_de_escalation_command = '/bin/sleep 1'
arping_path = '/usr/bin'
arping_cmd = 'sudo /usr/bin/arping -U \$_IP_\$ -w 1 -I eth0'
END
    if [ -e "$drop_ins/release.conf" ]; then
        cat >>"$conf" <<END
pid_file_name = '/var/run/postgresql/pgpool.pid'
$([ "$(release)" -ge 47 ] && echo work_dir || echo logdir) = '/var/log/postgresql'
pool_passwd = ''
sr_check_database = 'postgres'
health_check_database = 'postgres'
$([ "$(release)" -ge 35 ] && echo if_cmd_path || echo ifconfig_path) = '/usr/bin'
if_up_cmd = 'sudo /sbin/ip addr add \$_IP_\$/24 dev eth0'
if_down_cmd = 'sudo /sbin/ip addr del \$_IP_\$/24 dev eth0'
END
        # Up to 3.4, numbers and Boolean values must not be quoted.
        sed -i -E "s/= '([0-9]+|on)'/= \1/" "$conf"
    fi
    systemctl restart pgpool2
    await_start
}

# Built-in watchdogs of 3.4 that start at the same time all become the leader, and one whose hash is refused exits.
await_start() {
    until [ "$(release)" -ge 35 ] || pg_isready -q -h 127.0.0.1 -p 9999; do
        systemctl start pgpool2
        sleep 2
    done
}

pcp() {
    if [ "$(release)" -ge 35 ]; then
        echo '*:*:admin:secret' >/run/pcppass
        chmod 600 /run/pcppass
        PCPPASSFILE=/run/pcppass "$1" -h 127.0.0.1 -U admin -w -n "$2"
    else
        "$1" 30 127.0.0.1 9898 admin secret "$2"
    fi
}

"$@"
