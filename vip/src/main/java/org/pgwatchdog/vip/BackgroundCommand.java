package org.pgwatchdog.vip;

import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;

/// Runs an operator's command beside the caller, and ends it when it is no longer wanted. Thread-safe.
final class BackgroundCommand {
    private final String name;
    private @Nullable Task<?> running;

    /// @param name of its thread
    BackgroundCommand(String name) {
        this.name = name;
    }

    /// Starts the command, and ends the one before it.
    synchronized void start(Runnable command) {
        stop();
        running = Task.run(name, command);
    }

    /// Ends the command if it still runs. Does not wait for its end.
    synchronized void stop() {
        if (running != null) {
            running.interrupt();
            running = null;
        }
    }
}
