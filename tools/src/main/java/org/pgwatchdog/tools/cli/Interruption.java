package org.pgwatchdog.tools.cli;

/// Says on standard error what becomes of a change if the command is interrupted, as by Ctrl+C, before this object is closed.
final class Interruption implements AutoCloseable {
    static final String NOTHING_CHANGED = "nothing was changed";
    static final String CONTINUES = "the cluster continues with the change; see pgwatchdog status";

    private final Thread hook;

    Interruption(String outcome) {
        hook =
                Thread.ofPlatform()
                        .name("interruption")
                        .unstarted(() -> System.err.println("\ninterrupted: " + outcome));
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            boolean _ = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The process is ending, and the hook runs.
        }
    }
}
