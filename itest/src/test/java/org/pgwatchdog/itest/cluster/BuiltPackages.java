package org.pgwatchdog.itest.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.itest.net.Command;

/// The packages of this checkout, and the program as they have it. They are built once for all tests of a run. With the property
/// `itest.packaged`, those that an earlier run has left are used.
///
/// Tests start the packaged program because it has its own runtime and cache of classes. Without them, a start takes longer than the
/// other nodes wait for a leader that restarts, and hundreds of starts keep the machine busy.
public final class BuiltPackages {
    /// The directory that has the packages, as a host with systemd sees it.
    public static final String ON_HOSTS = "/checkout/itest/target/packages";

    private static final Path CHECKOUT = DaemonLauncher.CHECKOUT;
    private static final Path PACKAGES = CHECKOUT.resolve("itest/target/packages");
    private static final Path XZ_PACKAGES = CHECKOUT.resolve("itest/target/packages-xz");
    private static final Path PROGRAM = Path.of("itest/target/packaged");
    private static final Path LAUNCHER = PROGRAM.resolve("bin/pgwatchdog");
    private static final Duration BUILD = Duration.ofMinutes(15);

    /// The daemons of tests live for half a minute, and would spend a third of their work on compiling. Not for the packages:
    /// the rehearsals of a fence and of calls to AWS count on the usual threshold.
    private static final String COMPILE_LESS =
            "s/-XX:TieredStopAtLevel=1/& -XX:CompileThresholdScaling=5/";

    /// Additional packages are built one at a time, because the builds share their working directory.
    private static final Object ADDITIONS = new Object();

    private static boolean built = Boolean.getBoolean("itest.packaged");
    private static boolean hasXzPackage;

    private BuiltPackages() {}

    /// Builds the program, the Debian package and the RPM package, unless this run has done so.
    public static synchronized void build() {
        if (built) {
            return;
        }
        String program = CHECKOUT.resolve(PROGRAM).toString();
        Command.mustRun("rm", "-rf", PACKAGES.toString(), program);
        run(PACKAGES, List.of("--fast", "deb", "rpm"));
        Command.mustRun(
                "cp", "-a", CHECKOUT.resolve("packaging/target/pgwatchdog").toString(), program);
        Command.mustRun("sed", "-i", COMPILE_LESS, CHECKOUT.resolve(LAUNCHER).toString());
        built = true;
    }

    /// Adds the archive and the container image. Only one test needs them, so the others do not wait for this.
    public static void addArchiveAndImage() {
        add(PACKAGES, "tar", "image");
    }

    /// Adds a Debian package that is compressed like a released one, unless this run has done so, and returns it. Debian 11 and Lintian
    /// reject the compression of the other one.
    public static Path addXzPackage() {
        synchronized (ADDITIONS) {
            if (!hasXzPackage) {
                Command.mustRun("rm", "-rf", XZ_PACKAGES.toString());
                add(XZ_PACKAGES, "deb");
                hasXzPackage = true;
            }
        }
        return file(XZ_PACKAGES, ".deb");
    }

    private static void add(Path output, String... formats) {
        build();
        synchronized (ADDITIONS) {
            run(output, Command.joined(List.of("--keep-program"), List.of(formats)));
        }
    }

    /// The package whose name ends like this, on this machine.
    public static Path file(String ending) {
        build();
        return file(PACKAGES, ending);
    }

    private static Path file(Path directory, String ending) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(ending)).findFirst().orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The program's launcher, on a host that has the checkout at this path.
    static Path launcher(Path checkout) {
        build();
        return checkout.resolve(LAUNCHER);
    }

    private static void run(Path output, List<String> arguments) {
        String script = CHECKOUT.resolve("packaging/build").toString();
        List<String> build = List.of(script, "--output", output.toString());
        Command.run(BUILD, Command.joined(build, arguments)).orThrow();
    }
}
