package org.pgwatchdog.database.process;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Reports the exit of a process at once, so that its observer need not poll for it. Does nothing before Linux 5.3.
public final class ExitWatch {
    /// How often it asks whether it is still wanted.
    private static final Duration TURN = Duration.ofSeconds(30);

    private volatile boolean waiting;

    private ExitWatch() {}

    /// Starts a thread that ends with the server.
    ///
    /// @param ended must not wait
    public static ExitWatch start(Postmaster postmaster, BooleanSupplier wanted, Runnable ended) {
        return start(postmaster.pid(), () -> ProcessStat.isAlive(postmaster), wanted, ended);
    }

    /// Starts a thread that ends with the process.
    ///
    /// @param alive whether the ID still belongs to that process
    public static ExitWatch start(
            long pid, BooleanSupplier alive, BooleanSupplier wanted, Runnable ended) {
        var watch = new ExitWatch();
        Thread.ofPlatform()
                .daemon()
                .name("process-exit")
                .start(() -> {
                    watch.await(pid, alive, wanted);
                    ended.run();
                });
        return watch;
    }

    /// Whether the process is running and its exit will be reported. Otherwise the observer must poll.
    public boolean isWaiting() {
        return waiting;
    }

    private void await(long pid, BooleanSupplier alive, BooleanSupplier wanted) {
        PreallocatedCalls calls = new PreallocatedCalls(0);
        int process = calls.openProcess(pid);
        if (process < 0) {
            return;
        }
        try {
            waiting = alive.getAsBoolean();
            while (waiting && wanted.getAsBoolean()) {
                waiting = !calls.awaitEnd(process, TURN);
            }
        } finally {
            waiting = false;
            calls.close(process);
        }
    }
}
