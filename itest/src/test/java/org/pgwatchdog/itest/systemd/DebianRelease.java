package org.pgwatchdog.itest.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.itest.net.Command;

/// A release of Debian, newly installed, with its own Pgpool-II and PostgreSQL, as the files of [SystemdHost]s.
public enum DebianRelease {
    /// Pgpool-II 4.1.4.
    BULLSEYE("postgresql-13-pgpool2"),
    /// Pgpool-II 4.3.5 as on this machine, but with nothing else that this machine has; and podman.
    BOOKWORM("podman,crun,containernetworking-plugins"),
    /// Pgpool-II 4.6.1, Patroni with HAProxy and keepalived, Ansible and firewalld.
    TRIXIE(
            "postgresql-17-pgpool2,patroni,python3-etcd,etcd-server,haproxy,keepalived,ansible-core,python3-apt,firewalld");

    private static final Duration INSTALLATION = Duration.ofMinutes(15);
    private static final Path BASE = Path.of("target", "debian");

    private static final String ALWAYS =
            "systemd,systemd-sysv,iproute2,iputils-ping,iputils-arping,sudo,procps,openssh-server,ca-certificates,"
                    + "postgresql,pgpool2,";

    private final String more;

    DebianRelease(String more) {
        this.more = more;
    }

    /// Installs the named releases ahead of the tests. `./test` runs this in the directory `itest` during the build.
    public static void main(String[] names) throws IOException {
        for (String name : names) {
            valueOf(name).root();
        }
    }

    /// The release in a directory, from the archive that this machine uses.
    public Path root() throws IOException {
        return root(codename(), more);
    }

    /// The same in a directory of that name, with other additional packages, which are separated by commas. No service is
    /// started during the installation.
    public synchronized Path root(String name, String additional) throws IOException {
        String packages = ALWAYS + additional;
        Path root = BASE.resolve(name).toAbsolutePath();
        Path marker = root.resolve("installed");
        if (Files.exists(marker) && Files.readString(marker).equals(packages)) {
            return root;
        }
        Command.run(INSTALLATION, List.of("rm", "-rf", root.toString())).orThrow();
        Files.createDirectories(root);
        Command.run(
                        INSTALLATION,
                        List.of(
                                // Its mounts must not remain if it is killed.
                                "unshare",
                                "--mount",
                                "mmdebstrap",
                                "--quiet",
                                "--variant=apt",
                                "--dpkgopt=force-unsafe-io",
                                "--include=" + packages,
                                codename(),
                                root.toString(),
                                archive()))
                .orThrow();
        Files.writeString(marker, packages);
        return root;
    }

    public String codename() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }

    private static String archive() {
        return Command.run(
                        INSTALLATION,
                        List.of(
                                "apt-get",
                                "indextargets",
                                "--no-release-info",
                                "--format",
                                "$(REPO_URI)"))
                .orThrow()
                .output()
                .lines()
                .filter(line -> !line.contains("security"))
                .findFirst()
                .orElseThrow();
    }
}
