package org.pgwatchdog.replication.observation;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;

/// Decides when the leader promotes a standby without a vote, because the cluster has no primary. Pure.
///
/// @param missing the backends whose nodes are missing
/// @param recorded the primary of the cluster record; negative if there is none
/// @param statusContradictsRecord whether the backend status names another primary than the record
/// @param promotesByRecord whether `replication_synchronous` is in use
/// @param hasSeenPrimary whether this node has seen a primary since its start
public record Vacancy(
        ClusterView view,
        List<Report> reports,
        List<Integer> missing,
        int recorded,
        boolean statusContradictsRecord,
        boolean promotesByRecord,
        boolean hasSeenPrimary) {
    /// How long there must have been no primary, and no server must have changed its state, before the leader promotes one by
    /// itself. `primary_fencing` is faster in resuming a held-back primary.
    private static final Duration PATIENCE = Duration.ofSeconds(6);

    /// The same with `replication_synchronous`, where fencing resumes no primary. A failover may be about to begin.
    private static final Duration PATIENCE_WITH_RECORD = Duration.ofSeconds(3);

    /// Just after a promotion, the backend status is corrected within this time anyway.
    private static final Duration CORRECTION = Duration.ofMillis(250);

    /// Whether the cluster lacks a primary. One that does not answer is left to the cluster's vote, unless that cannot take place.
    ///
    /// @param hasNoVoters whether the primary and all other attached backends are down, so that no vote is possible
    /// @param actsInPause whether the leader also promotes while the cluster is paused
    public static boolean exists(
            ClusterView view, Report primary, boolean hasNoVoters, boolean actsInPause) {
        return (Outage.needsPromotion(primary) || hasNoVoters) && (!view.paused() || actsInPause);
    }

    /// Whether there is nothing more to wait for.
    ///
    /// @param unchanged for how long no server has changed its state
    public boolean hasSettled(Duration unchanged) {
        return (isOnlyTheStatusWrong() && unchanged.compareTo(CORRECTION) >= 0)
                || isHostMissing()
                || haveAllBooted()
                || unchanged.compareTo(promotesByRecord ? PATIENCE_WITH_RECORD : PATIENCE) >= 0;
    }

    private boolean isOnlyTheStatusWrong() {
        return (statusContradictsRecord || !view.isAttached(recorded))
                && reports.stream()
                        .anyMatch(one -> one.backend() == recorded && one.is(Report.State.PRIMARY));
    }

    /// The wait is for a server that is still starting, or for a failover that is about to begin. Neither can be expected from a missing host.
    /// Without a primary, its backend is about to be detached, and a promotion that began earlier would wait for its report.
    private boolean isHostMissing() {
        return reports.stream()
                .filter(one -> one.is(Report.State.UNKNOWN))
                .map(Report::backend)
                .anyMatch(id ->
                        missing.contains(id) && (view.primary() >= 0 || !view.isAttached(id)));
    }

    /// After a restart of all hosts there is nothing to wait for once every server is up.
    private boolean haveAllBooted() {
        return promotesByRecord
                && !hasSeenPrimary
                && reports.stream().allMatch(one -> one.is(Report.State.STANDBY));
    }
}
