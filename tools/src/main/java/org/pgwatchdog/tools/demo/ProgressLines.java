package org.pgwatchdog.tools.demo;

import java.io.PrintStream;
import java.time.Duration;

/// Prints a line every few seconds during a slow step, so that the program does not look stuck.
final class ProgressLines implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(4);

    private final Thread thread;

    /// @param what the current step as the rest of a sentence, for example "waiting for …"
    ProgressLines(PrintStream out, String what) {
        long begin = System.nanoTime();
        thread =
                Thread.ofVirtual()
                        .name("progress")
                        .start(() -> {
                            try {
                                while (true) {
                                    Thread.sleep(PERIOD);
                                    long seconds = (System.nanoTime() - begin) / 1_000_000_000;
                                    out.println("  ... " + what + ", " + seconds + " s");
                                }
                            } catch (InterruptedException _) {
                                // The step is complete.
                            }
                        });
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
