#!/bin/bash
# A host of a cluster whose databases Patroni manages, with etcd. Then first-day.sh adds the pool and pgwatchdog.
#   patroni.sh database|lead|pool|detach|nofailover|patient|stop NUMBER VIP ADDRESS...     NUMBER: this host's, of those addresses
set -euo pipefail
step=$1 number=$2
addresses=("${@:4}")
version=$(ls /usr/lib/postgresql | tail -n 1)
conf=/etc/patroni/config.yml

database() {
    local me=${addresses[number]} cluster= hosts=
    for id in "${!addresses[@]}"; do
        cluster+="${cluster:+,}etcd$id=http://${addresses[id]}:2380"
        hosts+="${hosts:+,}${addresses[id]}:2379"
    done
    systemctl stop "postgresql@$version-main"
    rm -r "/etc/postgresql/$version/main"
    install -d -o postgres -g postgres /var/lib/patroni
    systemd-run -u etcd-main etcd --name "etcd$number" --data-dir /var/lib/etcd-main \
        --listen-peer-urls "http://$me:2380" --initial-advertise-peer-urls "http://$me:2380" \
        --listen-client-urls "http://$me:2379" --advertise-client-urls "http://$me:2379" \
        --initial-cluster "$cluster"
    cat >$conf <<END
scope: main
name: member$number
restapi: {listen: "$me:8008", connect_address: "$me:8008"}
etcd3: {hosts: "$hosts"}
bootstrap:
  dcs: {ttl: 30, loop_wait: 5, retry_timeout: 10, postgresql: {use_pg_rewind: true, parameters: {wal_log_hints: "on"}}}
  initdb: [{encoding: UTF8}, data-checksums]
postgresql:
  listen: "*:5432"
  connect_address: "$me:5432"
  data_dir: /var/lib/patroni/data
  bin_dir: /usr/lib/postgresql/$version/bin
  pg_hba: ["local all all trust", "host all all all trust", "host replication all all trust"]
  authentication: {replication: {username: postgres}, superuser: {username: postgres}, rewind: {username: postgres}}
  parameters: {unix_socket_directories: /var/run/postgresql}
END
    systemctl start patroni
}

# Makes this host's database the primary, once all of them run. patronictl also succeeds if Patroni refuses the switchover.
lead() {
    for _ in {1..60}; do
        if [ "$(patronictl -c $conf list -f tsv | grep -cE 'running|streaming')" = ${#addresses[@]} ]; then
            if patronictl -c $conf list -f tsv | grep "member$number.*Leader"; then
                return
            fi
            patronictl -c $conf switchover main --candidate "member$number" --force || :
        fi
        sleep 1
    done
    patronictl -c $conf list
    return 1
}

# Patroni alone decides who is the primary.
pool() {
    sed -i "s|^failover_command.*|failover_command = ''|" /etc/pgpool2/pgpool.conf
    for id in "${!addresses[@]}"; do
        echo "backend_application_name$id = 'member$id'" >>/etc/pgpool2/pgpool.conf
    done
}

# An operator takes this host's database out of the pools.
detach() {
    PCPPASSFILE=/etc/pgwatchdog/pcppass pcp_detach_node -h localhost -p 9898 -U pgwatchdog -w -n "$number"
}

nofailover() {
    echo 'tags: {nofailover: true}' >>$conf
    systemctl reload patroni
}

# Neither a client nor the pool's health check soon gives up a backend that does not answer.
patient() {
    printf '%s\n' 'failover_on_backend_error = off' 'health_check_retry_delay = 60' >>/etc/pgpool2/pgpool.conf
    systemctl reload pgpool2
}

stop() {
    systemctl stop patroni
}

"$step"
