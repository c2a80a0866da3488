package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Fitness;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;

/// Decides whether a failover is better than the rest of the primary's crash recovery. Pure.
///
/// The standbys replay their own WAL during the recovery, so waiting for them costs no time, and the server that is ready first
/// becomes the primary.
///
/// @param primary the primary's last answer, with the end of the WAL in its files
/// @param successor the standby that the forecast names
/// @param repeated whether a recent failover has failed to remove the cause
record CrashFailover(
        ClusterView view, Forecast forecast, Report primary, Report successor, boolean repeated) {
    /// After this time the primary counts as failed, so a failover may lose as much as any other automatic failover.
    static final Duration LOSSLESS_PERIOD = Duration.ofMinutes(5);

    /// A standby that needs at most this long for its remaining WAL is ready.
    private static final Duration REPLAY_MAX = Duration.ofSeconds(1);

    /// A rate that crash recovery hardly reaches, even if all pages are cached.
    private static final long BEST_BYTES_PER_MILLISECOND = 500_000;

    /// A server can briefly appear to recover while its postmaster replaces the WAL writer.
    private static final Duration OBSERVATION_MIN = Duration.ofMillis(400);

    /// Whether the recovery has exceeded the timeout, or has too much WAL to finish within it.
    ///
    /// @param walBytes how much WAL it must replay at least
    static boolean exceeds(Duration timeout, Duration elapsed, long walBytes) {
        return elapsed.compareTo(timeout) >= 0
                || (elapsed.compareTo(OBSERVATION_MIN) >= 0
                        && walBytes / BEST_BYTES_PER_MILLISECOND > timeout.toMillis());
    }

    /// Why the recovery should continue after this time; empty if the primary should be replaced.
    Optional<String> objection(Duration elapsed) {
        if (!forecast.isReady()) {
            return Optional.of("no failover is possible: " + forecast.obstacle());
        }
        if (!view.isAttached(successor.backend()) || successor.receiver().isCutOff()) {
            return Optional.of(successorName() + " is detached, or no longer follows it");
        }
        if (ReplayTime.toReplay(successor).compareTo(REPLAY_MAX) > 0) {
            return Optional.of(successorName() + " has not replayed its WAL yet");
        }
        // The recovery is expected to need as long again.
        if (forecast.replayTime().compareTo(elapsed) > 0) {
            return Optional.of("commits on " + successorName() + " would wait for WAL replay");
        }
        return elapsed.compareTo(LOSSLESS_PERIOD) < 0
                ? objectionToEarlyFailover()
                : Optional.empty();
    }

    private Optional<String> objectionToEarlyFailover() {
        if (view.paused()) {
            return Optional.of("the cluster is paused");
        }
        if (repeated) {
            return Optional.of(
                    "the primary was replaced recently, so the cause may affect every server");
        }
        if (!forecast.synchronous() && forecast.lossBytes() > 0) {
            return Optional.of("it may have commits that no standby has received");
        }
        List<String> slots = LogicalSlots.missingOn(successor, primary);
        if (!slots.isEmpty()) {
            return Optional.of(
                    "a failover would lose the logical replication slot " + slots.getFirst());
        }
        return Fitness.servesApplications(successor)
                ? Optional.empty()
                : Optional.of(successorName() + " has failed a readiness check");
    }

    private String successorName() {
        return "backend " + successor.backend();
    }
}
