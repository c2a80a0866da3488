#!/bin/bash
# What an operator types on a host with the distribution's own PostgreSQL and Pgpool-II, step by step.
#   first-day.sh database|configure|pool|watchdog NUMBER VIP ADDRESS...     NUMBER: this host's, of those addresses
# The first host has the primary. pgpool.conf gets the lines of the release that is there, native watchdog included.
set -euo pipefail
step=$1 number=$2 vip=$3
shift 3
addresses=("$@")
conf=/etc/pgpool2/pgpool.conf
version=$(ls /usr/lib/postgresql | tail -n 1)
data=/var/lib/postgresql/$version/main
as_postgres() { setpriv --reuid postgres --regid postgres --init-groups "$@"; }

database() {
    systemctl stop "postgresql@$version-main"
    echo "listen_addresses = '*'" >>"/etc/postgresql/$version/main/postgresql.conf"
    printf 'host all all all trust\nhost replication all all trust\n' >>"/etc/postgresql/$version/main/pg_hba.conf"
    if [ "$number" != 0 ]; then
        rm -r "$data"
        as_postgres pg_basebackup -h "${addresses[0]}" -U postgres -D "$data" -R -X stream -c fast
    fi
    systemctl start "postgresql@$version-main"
}

# Sets parameter $1 to $2, where the file has it or at its end.
put() {
    if grep -q "^$1 *=" "$conf"; then
        sed -i "s|^$1 *=.*|$1 = '$2'|" "$conf"
    else
        echo "$1 = '$2'" >>"$conf"
    fi
}

configure() {
    put listen_addresses '*'
    put port 9999
    # Up to 4.3 its name ends in capitals.
    put "$(grep -o -m 1 -E '^#?delegate_(ip|IP)' "$conf" | tr -d '#')" "$vip"
    put sr_check_user postgres
    put sr_check_period 5
    put health_check_user postgres
    put health_check_period 5
    # As in Pgpool-II's own example.
    put health_check_max_retries 3
    put health_check_timeout 30
    put num_init_children 8
    put use_watchdog on
    put failover_command '/etc/pgpool2/failover.sh %d %P %H'
    printf '#!/bin/sh\n[ "$1" != "$2" ] || psql -h "$3" -U postgres -c "SELECT pg_promote()"\n' >/etc/pgpool2/failover.sh
    chmod 755 /etc/pgpool2/failover.sh
    other=0
    for id in "${!addresses[@]}"; do
        put "backend_hostname$id" "${addresses[id]}"
        put "backend_port$id" 5432
        put "backend_weight$id" 1
        put "backend_data_directory$id" "$data"
        put "backend_flag$id" ALLOW_TO_FAILOVER
        if ! grep -q '^wd_hostname' "$conf"; then
            put "hostname$id" "${addresses[id]}"
            put "wd_port$id" 9000
            put "pgpool_port$id" 9999
            put "heartbeat_hostname$id" "${addresses[id]}"
            put "heartbeat_port$id" 9694
        elif [ "$id" != "$number" ]; then
            # Up to 4.1 each file names the other nodes.
            put "other_pgpool_hostname$other" "${addresses[id]}"
            put "other_pgpool_port$other" 9999
            put "other_wd_port$other" 9000
            put "heartbeat_destination$other" "${addresses[id]}"
            put "heartbeat_destination_port$other" 9694
            other=$((other + 1))
        fi
    done
    if grep -q '^wd_hostname' "$conf"; then
        put wd_hostname "${addresses[number]}"
        put master_slave_mode on
    else
        echo "$number" >/etc/pgpool2/pgpool_node_id
    fi
    echo 'postgres ALL=NOPASSWD: /sbin/ip, /usr/sbin/arping, /usr/bin/arping' >/etc/sudoers.d/pgpool
}

pool() {
    configure
    systemctl restart pgpool2
}

watchdog() {
    packages=/checkout/itest/target/packages
    # An older dpkg cannot read the lightly compressed package.
    dpkg --compare-versions "$(dpkg-query -W -f '${Version}' dpkg)" ge 1.21.18 || packages=$packages-xz
    DEBIAN_FRONTEND=noninteractive apt-get install -q -y "$(ls -t "$packages"/pgwatchdog_*.deb | head -n 1)"
    pgwatchdog setup --edit-pgpool
    systemctl enable pgwatchdog
    systemctl restart pgpool2 pgwatchdog
}

"$step"
