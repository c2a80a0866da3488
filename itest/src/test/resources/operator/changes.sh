# shellcheck shell=sh disable=SC2034
# Definitions for the scripts of ChangeCatalog, which run as root on a test host. ID is the number of its node and backend.
DATA=/var/lib/postgresql/15/main
CONF=/etc/postgresql/15/main
UNIT=postgresql@15-main
POOL=/etc/pgpool2
STATE=/var/lib/pgwatchdog
PATH=/usr/lib/postgresql/15/bin:$PATH
cd /

as_postgres() { setpriv --reuid postgres --regid postgres --init-groups "$@"; }
sql() { as_postgres psql -XAtq template1 -c "$1"; }
holds() { [ "$(sql "SELECT $1")" = t ]; }
check_role() { sql "SELECT rolname FROM pg_roles WHERE rolname LIKE 'pgwatchdog_check%'"; }

# A server that is not running reads its files when it starts.
reload() { as_postgres pg_ctl -s -D $DATA reload || :; }

# save FILE keeps the contents of a file for restore FILE.
save() { cp "$1" "/var/tmp/saved-${1##*/}"; }
restore() { cat "/var/tmp/saved-${1##*/}" >"$1"; }

configure() { printf '%s\n' "$@" >$CONF/conf.d/change.conf; reload; }
unconfigure() { rm $CONF/conf.d/change.conf; reload; }

# prepend FILE LINE saves the file first.
prepend() { save "$1"; sed -i "1i $2" "$1"; }

# Replaces Pgpool-II's certificate by one that is valid for this number of days.
sign_certificate() {
    save $POOL/pgpool-server.crt
    openssl x509 -in /var/tmp/saved-pgpool-server.crt -signkey $POOL/pgpool-server.key -days "$1" >$POOL/pgpool-server.crt
    systemctl restart pgpool2
}

# mount_volume DIRECTORY moves the files of a directory to a file system of their own.
mount_volume() {
    cp -a "$1" /var/tmp/volume
    mount -t tmpfs volume "$1"
    cp -a /var/tmp/volume/. "$1"
    rm -r /var/tmp/volume
}

unmount_volume() {
    rm -f "$1/filler"
    cp -a "$1" /var/tmp/volume
    umount --lazy "$1"
    rm -r "$1"
    mv /var/tmp/volume "$1"
}

fill_volume() {
    mount -o "remount,size=$(($(df -k --output=used "$1" | tail -n 1) + 1024))k" "$1"
    cat /dev/zero 2>&1 >"$1/filler" | grep 'No space left'
}

take_backup() { as_postgres pg_basebackup --checkpoint=fast --no-sync -D /var/tmp/backup; }

# replace_data SOURCE KEPT exchanges the data directory. pgwatchdog is stopped meanwhile, because it would start the server.
replace_data() {
    systemctl stop pgwatchdog
    systemctl stop $UNIT
    mv $DATA "$2"
    mv "$1" $DATA
    systemctl start $UNIT pgwatchdog
}

# Starts a backup of this standby on another port. It inherits application_name and the name of the slot.
start_clone() {
    take_backup
    echo 'port = 5433' >/var/tmp/backup/postgresql.conf
    echo 'wal_retrieve_retry_interval = 500ms' >>/var/tmp/backup/postgresql.conf
    echo 'local all all peer' >/var/tmp/backup/pg_hba.conf
    systemd-run --collect --unit=clone --uid=postgres postgres -D /var/tmp/backup
}
