package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;

/// Decides whether a primary that this host holds back, as after a boot, may resume while a built-in watchdog leads. Such a
/// leader gives no order for that, and starts no failover either, because the server answers its health check.
///
/// The rule corresponds to [InferredHolder#resumingOf], but rests on the leader's backend status.
final class ResumptionAmongNatives {
    /// For how long the leader must have named no other primary. In that time it finishes a vote that began while the server was
    /// down, or its search finds another primary.
    private static final Duration VACANCY_MIN = Duration.ofSeconds(5);

    private final ClusterState cluster;
    private final ReportedPrimaries reports;

    private MonotonicTime vacantSince = MonotonicTime.NEVER;

    ResumptionAmongNatives(ClusterState cluster) {
        this.cluster = cluster;
        this.reports = new ReportedPrimaries(cluster);
    }

    /// Returns the backends to resume, given the status that the leader has just sent.
    List<Integer> resumingOf(List<PrimaryRole> held, BackendStatuses status) {
        List<Integer> last =
                held.stream()
                        .filter(role -> isLastPrimary(role, status))
                        .map(PrimaryRole::backend)
                        .toList();
        boolean vacant =
                last.size() == 1
                        && !cluster.config().failover().promotesByRecord()
                        && hasLeaderQuorum()
                        && cluster.pendingFailovers().unfinished().isEmpty();
        vacantSince = vacant ? vacantSince.earlierOf(cluster.now()) : MonotonicTime.NEVER;
        return vacant && cluster.now().hasReached(vacantSince.plus(VACANCY_MIN)) ? last : List.of();
    }

    private boolean hasLeaderQuorum() {
        return cluster.remoteLeader()
                .flatMap(RemoteNode::claim)
                .filter(claim -> claim.quorum().permitsEscalation())
                .isPresent();
    }

    /// A leader that is still searching would have found another primary, unless that is on an absent host. One that has given
    /// up, and names none, does not notice a promotion by hand.
    private boolean isLastPrimary(PrimaryRole role, BackendStatuses status) {
        int backend = role.backend();
        int named = status.primaryNodeId();
        boolean noneFound =
                named == BackendStatuses.PRIMARY_UNDETERMINED
                        && cluster.remotes().stream().allMatch(RemoteNode::isActive);
        return (named == backend || noneFound)
                && backend < status.states().size()
                && status.states().get(backend).isAttached()
                && !reports.isBehindAbsent(role)
                && !reports.showAnotherPrimary(backend);
    }
}
