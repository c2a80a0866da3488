#!/bin/sh
# Gives a newly booted host an empty database cluster, as Debian's package does, and starts it.
#   empty-database.sh VERSION [ARCHIVE]
# The first host that names an ARCHIVE saves its cluster there, and later ones unpack it instead of running initdb. They
# get the same system identifier, so two hosts of one test must not name the same archive.
set -eu
version=$1 archive=${2:-}
cd /
set -- "etc/postgresql/$version/main" "var/lib/postgresql/$version/main"

rm -rf "$@"
if [ -f "$archive" ]; then
    tar -xf "$archive"
else
    pg_createcluster "$version" main -- --no-sync
    if [ -n "$archive" ]; then
        mkdir -p "${archive%/*}"
        part=$(mktemp "$archive.XXXXXX")
        tar -cf "$part" "$@"
        mv "$part" "$archive"
    fi
fi
sync -f .
systemctl daemon-reload
systemctl start postgresql
