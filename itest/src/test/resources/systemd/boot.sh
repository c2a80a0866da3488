#!/bin/sh
# Process 1 of new namespaces (pid, mount, ipc, uts, cgroup) on its way to being systemd. Its root is
# LOWER, this machine's or another system's, with a layer in memory on top, so that nothing it writes gets out, and all of
# it is gone with the last process. With DISK, a directory or an ext4 image, the layer is kept there for the next boot, and the host
# starts its enabled services.
# The journal is written to the directory JOURNAL, so that it outlasts the host.
#   boot.sh NAME CHECKOUT LOWER JOURNAL [DISK]
set -eu
name=$1 checkout=$2 lower=$3 journal=$4 disk=${5:-}

mount --make-rprivate /
layer=/mnt
mount -t tmpfs -o mode=755 tmpfs "$layer"
root=$layer/root
image=
if [ -f "$disk" ]; then
    image=$disk disk=$layer/disk
    # Until the kernel has released the device of the previous boot, mount would use it again.
    while [ -n "$(losetup -j "$image")" ]; do sleep 0.05; done
    mkdir "$disk"
    # The last two options keep ext4 from flushing what no program has synced.
    mount -t ext4 -o loop,discard,noinit_itable,noauto_da_alloc,commit=600 "$image" "$disk"
fi
if [ -n "$disk" ]; then target=multi-user.target; else target=basic.target disk=$layer; fi
if [ -d "$disk/upper" ]; then first_boot=''; else first_boot=yes; fi
mkdir -p "$disk/upper" "$disk/work" "$root"
mount -t overlay -o "lowerdir=$lower,upperdir=$disk/upper,workdir=$disk/work" overlay "$root"

mount -t proc proc "$root/proc"
mount -t sysfs sysfs "$root/sys"
# A test host is not an EC2 instance, even if this machine is one.
[ ! -d "$root/sys/class/dmi" ] || mount -t tmpfs -o ro tmpfs "$root/sys/class/dmi"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
for directory in run tmp; do
    mount -t tmpfs -o "mode=$([ $directory = tmp ] && echo 1777 || echo 755)" tmpfs "$root/$directory"
done
if [ -n "$image" ]; then
    # For VolatileDisk.
    mkdir "$root/run/disk"
    mount --bind "$disk" "$root/run/disk"
fi
mkdir -p "$root/run/log/journal"
mount --bind "$journal" "$root/run/log/journal"
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
mkdir "$root/dev/shm" "$root/dev/pts" "$root/dev/net"
mount -t tmpfs -o mode=1777 tmpfs "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts "$root/dev/pts"
for device in null zero full random urandom tty net/tun; do
    if [ -e "/dev/$device" ]; then
        touch "$root/dev/$device"
        mount --bind "/dev/$device" "$root/dev/$device"
    fi
done
touch "$root/dev/console"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
for stream in 0:stdin 1:stdout 2:stderr; do
    ln -s "fd/${stream%:*}" "$root/dev/${stream#*:}"
done

# What the tests bring, wherever this machine keeps it.
mkdir -p "$root/checkout"
mount --bind "$checkout" "$root/checkout"

if [ -n "$first_boot" ]; then
    # A host without services of its own: of systemd's only the journal and the temporary files.
    rm -rf "$root"/etc/systemd/system/* "$root"/var/log/journal
    find "$root"/lib/systemd/system/*.target.wants -mindepth 1 \
        ! -name systemd-journald.service ! -name 'systemd-journald*.socket' ! -name systemd-tmpfiles-setup.service -delete
    rm -f "$root/lib/systemd/system/systemd-journald-audit.socket"
    # Each reload of systemd runs these, but the host has no devices, consoles or kernel command line of its own.
    find "$root"/lib/systemd/system-generators -name 'systemd-*' ! -name '*-fstab-*' ! -name '*-sysv-*' -delete
    # Images of containers have it, so that packages start and stop no service.
    rm -f "$root/usr/sbin/policy-rc.d"
    # The index of manual pages would be made anew at each installation.
    rm -f "$root/var/lib/man-db/auto-update"
    # The hosts reach no package archive, and apt would read these lists at each installation.
    rm -rf "$root"/var/lib/apt/lists/*
    # A test would fail if this machine's own server had ever logged a PANIC.
    find "$root/var/log" -path '*/postgresql/*' -type f -exec truncate -s 0 {} +
    : >"$root/etc/fstab"
    rm -f "$root/etc/machine-id"
    tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
    if [ -n "$image" ]; then
        # As on a real host, dpkg syncs what it installs.
        find "$root/etc/dpkg" -type f -exec sed -i /^force-unsafe-io/d {} +
        sync -f "$disk"
    fi
fi
hostname "$name"

mkdir -p "$root/old-root"
cd "$root"
pivot_root . old-root
exec chroot . /bin/sh -c 'umount -l /old-root && rmdir /old-root &&
    exec env -i container=other PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
        /lib/systemd/systemd --unit="$0" --log-target=journal --show-status=0' "$target" </dev/null
