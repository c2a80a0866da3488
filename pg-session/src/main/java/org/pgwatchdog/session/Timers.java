package org.pgwatchdog.session;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/// Creates the timers that all sessions share.
final class Timers {
    private Timers() {}

    /// A timer with one daemon thread, which starts at the first use. A cancelled task is removed at once.
    static ScheduledExecutorService named(String name) {
        var timer =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name(name).factory());
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }
}
