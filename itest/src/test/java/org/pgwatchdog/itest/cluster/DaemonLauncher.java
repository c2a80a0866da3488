package org.pgwatchdog.itest.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.itest.net.Command;

/// The one place that knows how our program is started.
///
/// The property `pgwatchdog.launcher` names a program (an installed `pgwatchdog`); without it the
/// program that was built in the checkout is run with the JDK that runs the test.
public final class DaemonLauncher {

    static final Path JDK = Path.of(System.getProperty("java.home"));
    static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    private static final List<String> JVM_OPTIONS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-Xmx96m",
                    "-XX:TieredStopAtLevel=1",
                    "--enable-native-access=ALL-UNNAMED");

    private static final String LAUNCHER = System.getProperty("pgwatchdog.launcher", "");
    private static final String RELEASED = System.getProperty("itest.released", "");

    private DaemonLauncher() {}

    /// The words that run the program of a node. With `itest.released`, the program's jar of an earlier release, the node in the
    /// middle runs that one: releases have to get on with each other in one cluster.
    static List<String> command(int node, List<String> arguments) {
        if (isOfToday(node)) {
            return command(arguments);
        }
        List<String> words = java(JDK);
        words.addAll(List.of("-jar", RELEASED));
        words.addAll(arguments);
        return words;
    }

    static boolean isOfToday(int node) {
        return node != 1 || RELEASED.isEmpty();
    }

    /// The words that run our program with the given arguments.
    static List<String> command(List<String> arguments) {
        return Command.joined(words(JDK, CHECKOUT), arguments);
    }

    /// Writes a program that runs ours with the arguments it is given, and returns its path.
    static Path script(Path file) {
        try {
            Files.writeString(file, script(JDK, CHECKOUT));
            return Files.setPosixFilePermissions(
                    file, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The text of such a program for a host that has the JDK and the built checkout at these paths. It takes the short
    /// way of `notify` as the launchers do.
    public static String script(Path jdk, Path checkout) {
        return """
        #!/bin/sh
        set -eu
        if [ "${1:-}" = notify ]; then
            . '%s'
            notify_by_box "$@"
        fi
        exec %s "$@"
        """
                .formatted(
                        checkout.resolve("packaging/notify.sh"),
                        words(jdk, checkout).stream()
                                .map(word -> "'" + word + "'")
                                .collect(Collectors.joining(" ")));
    }

    /// Why our program can't be started; empty if it can.
    public static Optional<String> obstacle() {
        return LAUNCHER.isEmpty() && built().isEmpty()
                ? Optional.of(
                        "the program is not built, and there is no property pgwatchdog.launcher")
                : Optional.empty();
    }

    /// The words that start Java as for a daemon, to be continued.
    static List<String> java(Path jdk) {
        List<String> words = new ArrayList<>(List.of(jdk.resolve("bin/java").toString()));
        words.addAll(JVM_OPTIONS);
        return words;
    }

    /// The program's jar, on a host that has the checkout at this path.
    static String program(Path checkout) {
        return checkout.resolve(built().orElseThrow()).toString();
    }

    private static List<String> words(Path jdk, Path checkout) {
        if (!LAUNCHER.isEmpty()) {
            return List.of(LAUNCHER);
        }
        List<String> words = java(jdk);
        words.addAll(List.of(StartCache.option(checkout), "-jar", program(checkout)));
        return words;
    }

    /// What a whole build made, or else what `./pgwatchdog` builds.
    private static Optional<String> built() {
        return Stream.of("daemon/target", "daemon/target/program")
                .map(directory -> directory + "/pgwatchdog-program.jar")
                .filter(jar -> Files.exists(CHECKOUT.resolve(jar)))
                .findFirst();
    }
}
