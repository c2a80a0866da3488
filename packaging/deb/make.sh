# Part of packaging/build: the Debian package.
make_deb() {
    tree="$target/deb"
    rm -rf "$tree"
    mkdir -p "$tree/DEBIAN"
    cp -al "$root/." "$tree/"
    # Not restarted on its own when a library changes: that would move the address at a time nobody chose.
    mkdir -p "$tree/etc/needrestart/conf.d" "$tree/usr/share/lintian/overrides"
    install -m 644 "$packaging/deb/needrestart.conf" "$tree/etc/needrestart/conf.d/pgwatchdog.conf"
    install -m 644 "$packaging/deb/lintian-overrides" "$tree/usr/share/lintian/overrides/pgwatchdog"
    install -m 755 "$packaging/deb/aws-boot" "$tree/usr/lib/pgwatchdog/bin/aws-boot"
    deb_changelog | gzip -9n >"$tree/usr/share/doc/pgwatchdog/changelog.Debian.gz"

    depends=$(deb_depends) || fail "no package has what the runtime needs"
    for script in preinst postinst prerm postrm; do
        fill "$packaging/deb/$script" deb-systemd-invoke >"$tree/DEBIAN/$script"
        chmod 755 "$tree/DEBIAN/$script"
    done
    (cd "$tree" && find etc -type f | sed 's|^|/|' | sort >DEBIAN/conffiles \
        && find . -path ./DEBIAN -prune -o -path ./etc -prune -o -type f -printf '%P\0' | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
    architecture=$(dpkg --print-architecture)
    size=$(du -sk --apparent-size --exclude=DEBIAN "$tree" | cut -f1)
    fill "$packaging/deb/control" | sed -e "s|@ARCH@|$architecture|" -e "s|@SIZE@|$size|" \
        -e "s|@DEPENDS@|$depends|" -e "s|@MAINTAINER@|$maintainer|" >"$tree/DEBIAN/control"
    find "$tree" -newermt "@$SOURCE_DATE_EPOCH" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
    chmod -R u+rwX,go+rX,go-w "$tree"
    # shellcheck disable=SC2086
    dpkg-deb --root-owner-group $deb_compression --build "$tree" \
        "$output/pgwatchdog_${version}-1_$architecture.deb" >/dev/null
}

# Prints what the runtime's binaries need of the system. By their own symbols: dpkg-shlibdeps asks for the glibc that
# has dlopen in another library than before, which only matters to who builds.
deb_depends() {
    binaries=$(find "$program/runtime" -type f \( -name '*.so' -o -perm -100 \))
    # shellcheck disable=SC2086
    glibc=$(objdump -T $binaries | grep -o 'GLIBC_2[.0-9]*' | sort -Vu | tail -n 1)
    printf 'libc6 (>= %s), passwd' "${glibc#GLIBC_}"
    # shellcheck disable=SC2086
    objdump -p $binaries | awk '$1 == "NEEDED" { print $2 }' | sort -u | while read -r library; do
        case $library in
            libc.so.* | libm.so.* | libdl.so.* | librt.so.* | libpthread.so.* | ld-linux*) continue ;;
        esac
        [ -z "$(find "$program/runtime" -name "$library")" ] || continue
        dpkg -S "*/$library" | sed -n '1s/^\([^:]*\):.*/, \1/p' | tr -d '\n'
    done
}

deb_changelog() {
    cat <<END
pgwatchdog ($version-1) unstable; urgency=medium

  * See changelog.gz in this directory.

 -- $maintainer  $(date -u -R -d "@$SOURCE_DATE_EPOCH")
END
}
