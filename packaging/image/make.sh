# Part of packaging/build: the container image, of Debian's packages and ours. What runs in it is process 1.
make_image() {
    architecture=$(dpkg --print-architecture)
    work="$target/image"
    layout="$work/layout"
    rm -rf "$work"
    mkdir -p "$layout/blobs/sha256" "$work/packages"
    # Its own scripts run in the image, as on any host.
    case $formats in
        *deb*) cp "$output/pgwatchdog_${version}-1_$architecture.deb" "$work/packages/" ;;
        *) (output="$work/packages" && make_deb) ;;
    esac
    mv "$work"/packages/*.deb "$work/packages/pgwatchdog.deb"
    suite=$(. /etc/os-release && echo "${VERSION_CODENAME:-stable}")
    mmdebstrap --quiet --variant=apt --format=tar \
        --include="passwd,iproute2,iputils-arping,iputils-ping,sudo,ca-certificates" \
        --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
        --customize-hook="copy-in $work/packages/pgwatchdog.deb /tmp" \
        --customize-hook='chroot "$1" dpkg -i /tmp/pgwatchdog.deb' \
        --customize-hook='rm "$1/tmp/pgwatchdog.deb" "$1/etc/resolv.conf" "$1/etc/hostname"' \
        "$suite" "$work/layer.tar" || fail "mmdebstrap made no root file system"

    diff=$(sha256sum "$work/layer.tar" | cut -d' ' -f1)
    gzip -6n "$work/layer.tar"
    layer=$(image_blob "$work/layer.tar.gz")
    created=$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y-%m-%dT%H:%M:%SZ)
    cat >"$work/config.json" <<END
{"created":"$created","architecture":"$architecture","os":"linux",
 "config":{"Entrypoint":["/usr/bin/pgwatchdog"],"Cmd":["run"],"StopSignal":"SIGTERM",
  "Env":["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin","PGWATCHDOG_USER=root"],
  "Volumes":{"/var/lib/pgwatchdog":{}},
  "Labels":{"org.opencontainers.image.title":"pgwatchdog","org.opencontainers.image.version":"$version"}},
 "rootfs":{"type":"layers","diff_ids":["sha256:$diff"]},
 "history":[{"created":"$created","created_by":"packaging/build image"}]}
END
    config=$(image_blob "$work/config.json")
    cat >"$work/manifest.json" <<END
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json",
 "config":{"mediaType":"application/vnd.oci.image.config.v1+json",$config},
 "layers":[{"mediaType":"application/vnd.oci.image.layer.v1.tar+gzip",$layer}]}
END
    manifest=$(image_blob "$work/manifest.json")
    cat >"$layout/index.json" <<END
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json",
 "manifests":[{"mediaType":"application/vnd.oci.image.manifest.v1+json",$manifest,
  "platform":{"architecture":"$architecture","os":"linux"},
  "annotations":{"org.opencontainers.image.ref.name":"localhost/pgwatchdog:$(echo "$version" | tr '~' '-')"}}]}
END
    printf '{"imageLayoutVersion":"1.0.0"}' >"$layout/oci-layout"
    tar -C "$layout" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner \
        -cf "$output/pgwatchdog-$version-$architecture.oci.tar" oci-layout index.json blobs
}

# Moves file $1 into the layout and prints its descriptor.
image_blob() {
    digest=$(sha256sum "$1" | cut -d' ' -f1)
    size=$(stat -c %s "$1")
    mv "$1" "$layout/blobs/sha256/$digest"
    printf '"digest":"sha256:%s","size":%s' "$digest" "$size"
}
