package org.pgwatchdog.itest.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.itest.net.Command;

/// A release of Debian, newly installed, with its own Pgpool-II and PostgreSQL, as the files of [SystemdHost]s. Also
/// the package of pgwatchdog for them.
public enum DebianRelease {
    /// Pgpool-II 4.1.4.
    BULLSEYE("postgresql-13-pgpool2"),
    /// Pgpool-II 4.3.5 as on this machine, but with nothing else that this machine has; and podman.
    // Debootstrap picks nothing for a virtual package, such as podman's container-network-stack.
    BOOKWORM("podman,crun,containernetworking-plugins"),
    /// Pgpool-II 4.6.1, and Patroni.
    TRIXIE("postgresql-17-pgpool2,patroni,etcd-server");

    /// Where the hosts find what [#build] has made.
    public static final String PACKAGES = "/checkout/itest/target/debian/packages";

    private static final Duration INSTALLATION = Duration.ofMinutes(15);
    private static final Path BASE = Path.of("target", "debian");

    private static final String ALWAYS =
            "systemd,systemd-sysv,iproute2,iputils-ping,iputils-arping,sudo,procps,openssh-server,ca-certificates,"
                    + "postgresql,pgpool2,";

    private final String more;

    DebianRelease(String more) {
        this.more = more;
    }

    /// Makes the Debian package of pgwatchdog, which the scripts install.
    public static void build() throws IOException {
        build("deb");
    }

    /// The same, and returns the file on this machine.
    public static Path buildDeb() throws IOException {
        build();
        try (Stream<Path> files = Files.list(BASE.resolve("packages"))) {
            return files.filter(file -> file.toString().endsWith(".deb")).findFirst().orElseThrow();
        }
    }

    /// Makes these packages of pgwatchdog. No others are in [#PACKAGES] afterwards.
    public static void build(String... formats) throws IOException {
        String output = BASE.resolve("packages").toAbsolutePath().toString();
        Command.run(INSTALLATION, List.of("rm", "-rf", output)).orThrow();
        List<String> build = List.of("../packaging/build", "--fast", "--output", output);
        Command.run(INSTALLATION, Command.joined(build, List.of(formats))).orThrow();
    }

    /// The release in a directory, from the archive that this machine uses.
    public Path root() throws IOException {
        return root(codename(), more);
    }

    /// The same in a directory of that name, with other additional packages, which are separated by commas. No service is
    /// started during the installation.
    public Path root(String name, String additional) throws IOException {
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
                                "debootstrap",
                                "--variant=minbase",
                                "--include=" + packages,
                                codename(),
                                root.toString(),
                                archive()))
                .orThrow();
        Files.writeString(marker, packages);
        return root;
    }

    private String codename() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }

    private static String archive() {
        return Command.run(
                        INSTALLATION, List.of("apt-get", "indextargets", "--format", "$(REPO_URI)"))
                .orThrow()
                .output()
                .lines()
                .filter(line -> !line.contains("security"))
                .findFirst()
                .orElseThrow();
    }
}
