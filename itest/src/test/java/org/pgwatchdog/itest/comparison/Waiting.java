package org.pgwatchdog.itest.comparison;

import java.time.Duration;

/// Lets the time of a measurement pass.
final class Waiting {
    private Waiting() {}

    static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a measurement", e);
        }
    }
}
