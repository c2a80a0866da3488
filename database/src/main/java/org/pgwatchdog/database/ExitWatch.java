package org.pgwatchdog.database;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Tells of the end of a server at once, which the next regular look would notice a quarter of a second later. Does nothing
/// before Linux 5.3.
final class ExitWatch {
    /// How often it asks whether it is still wanted.
    private static final Duration TURN = Duration.ofSeconds(30);

    private ExitWatch() {}

    /// Starts a thread that ends with the server.
    ///
    /// @param ended must not wait
    static void start(Postmaster postmaster, BooleanSupplier wanted, Runnable ended) {
        Thread.ofPlatform()
                .daemon()
                .name("primary-exit")
                .start(() -> watch(postmaster, wanted, ended));
    }

    private static void watch(Postmaster postmaster, BooleanSupplier wanted, Runnable ended) {
        PreallocatedCalls calls = new PreallocatedCalls(0);
        int process = calls.openProcess(postmaster.pid());
        if (process < 0) {
            // It may have ended already.
            ended.run();
            return;
        }
        try {
            // Its id may have gone to another process before.
            boolean gone = !ProcessStat.isAlive(postmaster);
            while (!gone && wanted.getAsBoolean()) {
                gone = calls.awaitEnd(process, TURN);
            }
            ended.run();
        } finally {
            calls.close(process);
        }
    }
}
