#!/bin/sh
# Saves a host on which the package is installed and setup has run, or turns a newly booted host into such a one. Either
# leaves PostgreSQL stopped.
#   saved-host.sh save|restore DIRECTORY NUMBER
# Restored hosts mount one copy of the program, so they share its memory. Their dpkg does not know the package.
set -eu
directory=$2 archive=$2/$3.tar
program=usr/lib/pgwatchdog
state='etc/pgpool2 etc/pgwatchdog etc/postgresql etc/systemd/system var/lib/pgwatchdog var/lib/postgresql'
cd /

# shellcheck disable=SC2086
case $1 in
    save)
        systemctl stop 'postgresql@*'
        mkdir -p "$directory"
        [ -d "$directory/program" ] || cp -a "$program" "$directory/program"
        dpkg -L pgwatchdog | sed -n 's|^/usr/|usr/|p' | grep -v -e "^$program/" -e '^usr/share/' |
            tar -cf "$archive" $state --no-recursion -T -
        ;;
    restore)
        rm -rf $state
        tar -xf "$archive"
        mount --bind -o ro "$directory/program" "$program"
        systemctl daemon-reload
        ;;
esac
