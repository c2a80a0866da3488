package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;

/// Decides which reachable servers a failover may treat like lost ones, because their further WAL is slow or impossible to fetch.
///
/// For example, B is the only synchronous standby of A, and C has received a little more WAL. A has acknowledged no commit that B lacks, so
/// B may be promoted without that WAL. Whether the remaining servers suffice is decided by [DataLoss], as for any failover.
record RequiredWal(ClusterRecord record, Succession.Wish wish, FailoverLimits limits) {
    /// Returns the servers without the most advanced ones; empty if the failover must not leave these behind.
    ///
    /// @param standbys the servers that are being compared
    /// @param latest those of them that are on the latest timeline
    /// @param all all servers, including any that were left out before
    Optional<List<Report>> withoutFurthest(
            List<Report> standbys, List<Report> latest, List<Report> all) {
        List<Report> furthest = furthest(latest);
        List<Report> others = standbys.stream().filter(one -> !furthest.contains(one)).toList();
        return latest.stream()
                .filter(others::contains)
                .max(Succession.BY_LSN)
                .filter(next -> latest.stream().allMatch(one -> isOnTimelineOf(one, next)))
                .filter(next ->
                        all.stream()
                                .filter(RequiredWal::hasNoSource)
                                .allMatch(one -> isWithinLimit(one, next)))
                .filter(_ -> reliesOnStandbys(others))
                .map(_ -> others);
    }

    /// Returns the servers with the highest LSN.
    static List<Report> furthest(List<Report> latest) {
        return latest.stream()
                .filter(one ->
                        latest.stream().allMatch(it -> Succession.BY_LSN.compare(one, it) >= 0))
                .toList();
    }

    /// Whether a failover among the standbys of this comparison need not wait for the further WAL of that server.
    boolean needsNoWaitFor(Report one, DataLoss loss) {
        return hasNoSource(one)
                && loss.isRecorded()
                && reliesOnStandbys(loss.standbys())
                && isOnTimelineOf(one, loss.furthest())
                && isWithinLimit(one, loss.furthest());
    }

    /// A server that is ahead of the recorded primary shows that the primary has lost WAL, so it is never left out beside that primary.
    private boolean reliesOnStandbys(List<Report> remaining) {
        return !wish.forced()
                && !record.standbys().isEmpty()
                && remaining.stream().noneMatch(one -> one.backend() == record.primary());
    }

    /// A session can commit locally without any stored setting, so `replication_max_loss` limits what is left on a standby.
    private boolean isWithinLimit(Report one, Report successor) {
        return one.backend() == wish.lost()
                || !isOnTimelineOf(one, successor)
                || limits.permitsLoss(Lineage.of(one).bytesMissingIn(Lineage.of(successor)));
    }

    private static boolean hasNoSource(Report one) {
        return (one.is(State.STANDBY) && one.receiver().source() == Report.Receiver.NOBODY)
                || one.has(Details.Flag.DISCONNECTED);
    }

    private static boolean isOnTimelineOf(Report one, Report other) {
        return Timelines.relation(one, other) == Relation.SAME_TIMELINE;
    }
}
