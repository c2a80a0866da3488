package org.pgwatchdog.replication.rules;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.pgwatchdog.replication.fitness.ReportFindings;
import org.pgwatchdog.replication.rules.Details.Flag;

/// Chooses among standbys that are equally safe to promote. Nothing here protects a commit.
///
/// @param planned whether this is a switchover
/// @param promoted the backend that this failover last chose for promotion; negative if none
/// @param besideLeader whether a backend is on the leader's host
record SuccessorRanking(
        Succession.Wish wish,
        FailoverLimits limits,
        boolean planned,
        int promoted,
        IntPredicate besideLeader) {
    /// Returns the best candidate, which may have to fetch WAL from the most advanced standby first.
    Optional<Report> best(List<Report> candidates, Report furthest) {
        List<Report> serving = withoutUnfit(candidates);
        return serving.stream().max(preference(new ReplayRanking(serving, furthest)));
    }

    /// Leaves out the standbys that could not serve clients if another one could, even after a longer replay. A standby that has
    /// already been chosen remains.
    private List<Report> withoutUnfit(List<Report> candidates) {
        boolean hasAlternative =
                candidates.stream()
                        .anyMatch(one -> Fitness.servesApplications(one) && Fitness.replays(one));
        return candidates.stream()
                .filter(one ->
                        !hasAlternative
                                || Fitness.servesApplications(one)
                                || one.backend() == promoted
                                || one.backend() == wish.preferred())
                .toList();
    }

    /// Orders equally safe successors, the best one last.
    private Comparator<Report> preference(ReplayRanking replay) {
        return Comparator.comparing(
                        (Report one) -> wish.forced() && one.backend() == wish.preferred())
                .thenComparing(replay::isAmongFirst)
                .thenComparing(this::isPrepared)
                .thenComparing(Fitness::replaysPromptly)
                // If the reply to a promotion is lost, choose that standby again.
                .thenComparing(one -> one.backend() == promoted)
                .thenComparing(one -> !one.has(Flag.RELOAD_FAILS))
                .thenComparing(one -> one.backend() == wish.preferred())
                .thenComparing(Fitness::servesApplications)
                .thenComparingInt(one -> limits.rankOf(one.backend()))
                .thenComparingInt(one -> -LogicalSlots.missingOn(one, wish.lastPrimary()).size())
                .thenComparing(one -> ReportFindings.isFullySuitable(one, wish.lastPrimary()))
                .thenComparing(replay.byReadiness())
                .thenComparing(Succession.BY_LSN)
                .thenComparing(one -> besideLeader.test(one.backend()));
    }

    /// Whether this is the successor that a switchover has prepared. The shutdown of a busy primary leaves it a backlog.
    private boolean isPrepared(Report one) {
        return planned
                && one.backend() == wish.preferred()
                && (promoted < 0 || promoted == one.backend())
                && !one.has(Flag.RELOAD_FAILS)
                && Fitness.replays(one);
    }
}
