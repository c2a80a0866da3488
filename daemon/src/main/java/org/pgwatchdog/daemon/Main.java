package org.pgwatchdog.daemon;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.daemon.pool.ClientKeepalive;

/// The program's entry point. `run` and `notify` avoid the command line library, because their start-up time delays a
/// failover. All other commands are those of the [Tools].
public final class Main {
    /// How many virtual threads, which make the requests to AWS, may run at once; by default as many as the host has
    /// cores. A virtual thread keeps its carrier while it waits for another one to initialize a class. With only two
    /// carriers, threads that start at the same time can deadlock.
    private static final String PLACES = "jdk.virtualThreadScheduler.parallelism";

    /// Part of the names that Netty gives its connections. Without it, Netty looks through all interfaces of the host for a
    /// hardware address, of which a container host can have hundreds, and warns where there is none.
    private static final String HARDWARE = "io.netty.machineId";

    private Main() {}

    public static void main(String[] arguments) {
        if (System.getProperty(PLACES) == null) {
            // Before the first virtual thread.
            System.setProperty(PLACES, "16");
        }
        System.setProperty(HARDWARE, "00:00:00:00:00:00");
        List<String> words = withoutHelp(Arrays.asList(arguments));
        String command = words.isEmpty() ? "" : words.getFirst();
        int exitCode =
                switch (command) {
                    case "run" -> RunCommand.execute(words.subList(1, words.size()));
                    case "notify" -> NotifyCommand.execute(words.subList(1, words.size()));
                    case ClientKeepalive.COMMAND ->
                            ClientKeepalive.execute(words.subList(1, words.size()));
                    default -> Tools.load().execute(words.toArray(String[]::new));
                };
        System.exit(exitCode);
    }

    /// Turns `help COMMAND` into `COMMAND --help`, and leaves everything else as it is.
    static List<String> withoutHelp(List<String> words) {
        boolean asked =
                !words.isEmpty()
                        && words.getFirst().equals("help")
                        && words.stream().noneMatch(word -> word.startsWith("-"));
        return asked ? Stream.concat(words.stream().skip(1), Stream.of("--help")).toList() : words;
    }
}
