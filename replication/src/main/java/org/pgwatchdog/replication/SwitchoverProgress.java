package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.Polling;

/// Tracks on the leader whether a switchover is making progress, so that the core, the command and other hosts wait for it.
/// Thread-safe.
final class SwitchoverProgress {
    /// How recent the progress in a report must be.
    private static final Duration RECENT = Duration.ofSeconds(10);

    /// After the last progress of the shutdown, this time covers a stall and the termination of the server.
    private static final Duration VALIDITY = LongStep.STALL_LIMIT.plus(RECENT);

    private final Cluster cluster;
    private volatile TimeLimit valid = new TimeLimit(Duration.ZERO);

    SwitchoverProgress(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Forgets the progress of an earlier switchover.
    void reset() {
        valid = new TimeLimit(Duration.ZERO);
    }

    /// Notes that the promotion is still running. It detects a stall by itself.
    void notePromotion() {
        valid = new TimeLimit(RECENT);
    }

    /// Examines a recent report of the primary.
    void observe(Report primary) {
        if (primary.details().measurements().steps().stream()
                .anyMatch(step ->
                        step.is(LongStep.Kind.SHUTDOWN) && step.idleMillis() < RECENT.toMillis())) {
            valid = new TimeLimit(VALIDITY);
            cluster.shutdownProgressed(primary.backend());
        }
    }

    /// Waits for a condition for at least this time, and then as long as there is progress.
    ///
    /// @return whether the condition holds
    boolean await(Duration atLeast, BooleanSupplier condition) {
        boolean holds = Polling.until(atLeast, condition::getAsBoolean);
        while (!holds && !valid.spent() && !Thread.currentThread().isInterrupted()) {
            holds = Polling.until(valid.atMost(RECENT), condition::getAsBoolean);
        }
        return holds;
    }
}
