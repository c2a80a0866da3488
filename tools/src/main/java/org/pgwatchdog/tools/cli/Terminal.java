package org.pgwatchdog.tools.cli;

import java.io.Console;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Output for terminals only: colours, and a line that shows what a slow command waits for.
final class Terminal {
    /// The time after which that line appears.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final String ERASE_LINE = "\r\033[K";

    private Terminal() {}

    /// Whether the program runs on a terminal, not in a pipe or service.
    static boolean isThere() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }

    /// Asks a question whose default answer is no. Without a terminal there is no one to ask, and the answer is yes.
    static boolean confirms(String question) {
        try (var _ = new Interruption(Interruption.NOTHING_CHANGED)) {
            return Optional.ofNullable(System.console())
                    .filter(Console::isTerminal)
                    .map(console ->
                            String.valueOf(console.readLine("%s [y/N] ", harmless(question)))
                                    .strip()
                                    .matches("(?i)y|yes"))
                    .orElse(true);
        }
    }

    /// Whether to use colours. The user can switch them off with `NO_COLOR` (no-color.org).
    static boolean hasColours() {
        return isThere()
                && System.getenv().getOrDefault("NO_COLOR", "").isEmpty()
                && !System.getenv().getOrDefault("TERM", "dumb").equals("dumb");
    }

    /// The text without control characters, by which a node's name could otherwise change the terminal.
    static String harmless(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }

    /// Prints a whole line while the line of [#waiting] may be visible.
    static void printLine(PrintWriter out, String line) {
        out.println((isThere() ? ERASE_LINE : "") + harmless(line));
        out.flush();
    }

    /// Shows what the command waits for, and for how long, until the result is closed.
    static Waiting waiting(String what) {
        return new Waiting(isThere() ? say(System.err, what) : null);
    }

    private static Thread say(PrintStream terminal, String what) {
        long begin = System.nanoTime();
        // A carrier of virtual threads that starts now would lack the capabilities that
        // Account.become keeps.
        return Thread.ofPlatform()
                .daemon()
                .name("waiting")
                .start(() -> {
                    long seconds = 0;
                    try {
                        while (true) {
                            Thread.sleep(PATIENCE);
                            seconds = (System.nanoTime() - begin) / 1_000_000_000;
                            terminal.print(ERASE_LINE + what + " ... " + seconds + " s");
                            terminal.flush();
                        }
                    } catch (InterruptedException _) {
                        terminal.print(seconds > 0 ? ERASE_LINE : "");
                        terminal.flush();
                    }
                });
    }

    /// The line; closing this removes it.
    record Waiting(@Nullable Thread thread) implements AutoCloseable {
        @Override
        public void close() {
            if (thread == null) {
                return;
            }
            thread.interrupt();
            try {
                thread.join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
