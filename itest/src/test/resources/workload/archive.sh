#!/bin/sh
# An archive_command. It never replaces a file, as PostgreSQL's manual demands. The archive keeps all history files, and the 64 segments
# (1 GB) that were archived last. It discards everything until it has the file .open.
#   archive.sh FILE TARGET
set -eu
file=$1 target=$2
archive=${target%/*}

[ -e "$archive/.open" ] || exit 0
[ ! -e "$target" ] || exec cmp "$file" "$target"

part=$(mktemp "$archive/.part-XXXXXX")
cp "$file" "$part"
mv "$part" "$target"

cd "$archive"
# A power failure can leave an incomplete file.
find . -ignore_readdir_race -name '.part-*' -mmin +5 -delete
# shellcheck disable=SC2010
ls -t 2>/dev/null | grep -v '\.history$' | tail -n +65 | xargs rm -f
