#!/bin/bash
# Gives a Debian host the paths and units of the PostgreSQL project's RPMs. The programs remain those of Debian.
# PostgreSQL is initialized and running. Pgpool-II has only its sample files, and its unit is disabled.
set -euo pipefail
version=$(ls /usr/lib/postgresql)
bin=/usr/pgsql-$version/bin
data=/var/lib/pgsql/$version/data
conf=/etc/pgpool-II
units=/usr/lib/systemd/system

systemctl disable --quiet --now pgpool2 postgresql
mkdir "${bin%/bin}" "$conf"
mv "/usr/lib/postgresql/$version"/{bin,lib} "${bin%/bin}"
mv /usr/sbin/pgpool /usr/bin
for name in pgpool pcp pool_hba; do
    install -m 644 "/etc/pgpool2/$name.conf" "$conf/$name.conf.sample"
done
find /usr/bin /usr/sbin -lname '*pg_wrapper' -delete
ln -s "$bin/psql" /usr/bin
rm -rf /usr/bin/pg_*cluster* /etc/{postgresql,postgresql-common,pgpool2} /etc/init.d/{postgresql,pgpool2} /var/{lib,log}/postgresql \
    "$units"/{postgresql,postgresql@,pgpool2}.service "$units"-generators/postgresql* /usr/lib/tmpfiles.d/postgresql*

usermod --home /var/lib/pgsql postgres
install -d -m 700 -o postgres -g postgres /var/lib/pgsql "${data%/data}" "$data"
runuser -u postgres -- "$bin/initdb" --no-sync -D "$data" --auth-host=scram-sha-256 --auth-local=peer >/dev/null
cat >>"$data/postgresql.conf" <<END
logging_collector = on
log_filename = 'postgresql-%a.log'
unix_socket_directories = '/run/postgresql, /tmp'
END
cat >"$units/postgresql-$version.service" <<END
[Unit]
After=network-online.target
[Service]
Type=notify
User=postgres
Group=postgres
Environment=PGDATA=$data/
ExecStart=$bin/postgres -D \${PGDATA}
ExecReload=/bin/kill -HUP \$MAINPID
KillMode=mixed
KillSignal=SIGINT
TimeoutStartSec=infinity
[Install]
WantedBy=multi-user.target
END

# Debian's own settings are replaced by those that the RPM makes.
sed -i '/^[a-z]/d' "$conf/pgpool.conf.sample"
cat >>"$conf/pgpool.conf.sample" <<END
unix_socket_directories = '/run/pgpool-II'
pid_file_name = '/run/pgpool-II/pgpool.pid'
pcp_socket_dir = '/tmp'
logdir = '/tmp'
END
pgpool="/usr/bin/pgpool -f $conf/pgpool.conf -F $conf/pcp.conf -a $conf/pool_hba.conf"
cat >"$units/pgpool-II.service" <<END
[Unit]
After=network.target
[Service]
User=postgres
ExecStart=$pgpool -n -D
ExecReload=/bin/kill -HUP \$MAINPID
ExecStop=$pgpool -m fast stop
KillMode=mixed
KillSignal=SIGINT
[Install]
WantedBy=multi-user.target
END

printf 'd /run/%s 0755 postgres postgres\n' postgresql pgpool-II >/usr/lib/tmpfiles.d/rpm-layout.conf
systemd-tmpfiles --create rpm-layout.conf
systemctl daemon-reload
systemctl enable --quiet --now "postgresql-$version"
