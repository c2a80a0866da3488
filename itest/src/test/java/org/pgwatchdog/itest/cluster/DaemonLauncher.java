package org.pgwatchdog.itest.cluster;

import java.nio.file.Path;
import java.util.List;
import org.pgwatchdog.itest.net.Command;

/// The one place that knows how our program is started.
///
/// The property `pgwatchdog.launcher` names a program (an installed `pgwatchdog`); without it the checkout is
/// packaged ([BuiltPackages]).
public final class DaemonLauncher {

    public static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    private static final String LAUNCHER = System.getProperty("pgwatchdog.launcher", "");
    private static final String RELEASED = System.getProperty("itest.released", "");

    private DaemonLauncher() {}

    /// The words that run the program of a node. With `itest.released`, the program's jar of an earlier release, the node in the
    /// middle runs that one: releases have to get on with each other in one cluster.
    static List<String> command(int node, List<String> arguments) {
        if (isOfToday(node)) {
            return command(arguments);
        }
        return Command.joined(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xmx96m",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "-jar",
                        RELEASED),
                arguments);
    }

    static boolean isOfToday(int node) {
        return node != 1 || RELEASED.isEmpty();
    }

    /// The words that run our program with the given arguments.
    static List<String> command(List<String> arguments) {
        return Command.joined(List.of(program(CHECKOUT).toString()), arguments);
    }

    /// Our program, on a host that has the checkout at this path.
    public static Path program(Path checkout) {
        return LAUNCHER.isEmpty() ? BuiltPackages.launcher(checkout) : Path.of(LAUNCHER);
    }
}
