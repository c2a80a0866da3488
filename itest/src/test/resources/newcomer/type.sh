#!/bin/sh
# Types commands of the README as somebody does who has just cloned the source tree: no built file, no file in the
# home, no temporary file. FirstCommandsIT runs it as root in namespaces of its own (mount, pid, ipc).
#
# $1: the source tree; $2: Maven's repository, which is shared, because downloads are not what is tested; $3: root or
# newcomer; $4: how the machine differs from this one, as words of this script; $5 ...: the commands.
set -eu
tree=$1 repository=$2 user=$3 variations=$4
shift 4

# First, because /home, /root or /tmp may have the tree and the repository.
mount -t tmpfs -o mode=755 newcomer /mnt
mkdir /mnt/upper /mnt/work /mnt/repository /mnt/home /mnt/home/pgwatchdog
# What is written there, and whose it is, stays in here.
mount -t overlay -o "metacopy=on,lowerdir=$repository,upperdir=/mnt/upper,workdir=/mnt/work" newcomer /mnt/repository
tar -C "$tree" --exclude=target --exclude=./.git --exclude=./bench/output -cf - . | tar -C /mnt/home/pgwatchdog -xf -

for word in $variations; do
    case $word in
        postgresql) mount -t tmpfs newcomer /usr/lib/postgresql ;;
        exec) executable=noexec ;;
        built) (cd "$tree" && tar -cf - ./*/target/*-program.jar ./*/target/lib) | tar -C /mnt/home/pgwatchdog -xf - ;;
    esac
done
mount -t tmpfs -o "mode=1777,${executable:-exec}" newcomer /tmp
mount -t tmpfs -o mode=1777 newcomer /var/tmp

# Whose home it is says the user database, not HOME alone.
id=0
[ "$user" = root ] || id=4711
grep -v "^$user:" /etc/passwd >/mnt/passwd
echo "$user:x:$id:$id::/mnt/home:/bin/sh" >>/mnt/passwd
mount --bind /mnt/passwd /etc/passwd
chown -R "$id:$id" /mnt/home /mnt/repository
cd /mnt/home/pgwatchdog

for command; do
    echo "\$ $command"
    begin=$(date +%s)
    setpriv --reuid="$id" --regid="$id" --clear-groups env -i HOME=/mnt/home USER="$user" LANG=C \
        PATH=/usr/local/bin:/usr/bin:/bin MAVEN_OPTS="-Dmaven.repo.local=/mnt/repository" sh -c "$command" 2>&1
    # To a file: in a pipeline it would tell of another shell.
    times >/mnt/times
    processor=$(sed -n 2p /mnt/times | tr ms '  ' | awk '{ printf "%d", $1 * 60 + $2 + $3 * 60 + $4 }')
    echo "took $(($(date +%s) - begin)) s; processor time until here: $processor s"
done

for directory in /tmp /var/tmp; do
    for file in "$directory"/* "$directory"/.[!.]*; do
        case $file in
            */hsperfdata_* | *'*' | */.\[!.\]*) ;;
            *) echo "left behind: $file" ;;
        esac
    done
done
for process in /proc/[0-9]*; do
    name=$(cat "$process/comm" 2>/dev/null) || continue
    case $name in
        postgres | java) echo "left behind: the process $name" ;;
    esac
done
