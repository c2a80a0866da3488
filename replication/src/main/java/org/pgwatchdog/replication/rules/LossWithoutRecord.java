package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.replication.advice.Obstacle;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;

/// Judges a promotion from the servers' settings, if no cluster record shows who has the acknowledged commits. This applies to asynchronous
/// replication, and if the operator manages `synchronous_standby_names`.
record LossWithoutRecord(DataLoss loss) {
    /// Why no standby may be promoted while the last primary is unknown; empty if none of these servers can have been that primary.
    Optional<Obstacle> unknownPrimaryAmong(List<Report> uncompared, FailoverLimits limits) {
        return uncompared.stream()
                .filter(one -> !one.is(State.EMPTY) || mayHaveBeenPrimary(one))
                .filter(one ->
                        !WalEnd.isDamaged(one)
                                || DataLoss.requiresStandbys(one)
                                || !limits.permitsLoss(loss.bytesOnlyOn(one)))
                .findFirst()
                .map(LossWithoutRecord::objectionTo);
    }

    private static Obstacle objectionTo(Report one) {
        if (!one.is(State.STANDBY)) {
            return Obstacle.silentPrimary(one.backend());
        }
        String cause = Succession.cannotBePromoted(one, Fitness.whyNotComparable(one));
        return WalEnd.isDamaged(one) ? Obstacle.possibleLoss(cause) : Obstacle.of(cause);
    }

    /// Whether a server with an empty data directory may have been the last primary. The directory can be the mount
    /// point of a file system that is not mounted yet.
    ///
    /// For example, after all hosts have rebooted, the directory of the last primary A is empty. Its latest commits may
    /// still be on the unmounted disk, so an empty directory is no reason to promote B or C.
    private boolean mayHaveBeenPrimary(Report one) {
        int last =
                loss.wish().preferred() >= 0
                        ? loss.wish().preferred()
                        : loss.wish().lastPrimary().backend();
        return last < 0 || last == one.backend();
    }

    /// See [DataLoss#missingCommit].
    Optional<String> missingBySettings() {
        if (loss.standbys().stream().filter(loss::isComplete).anyMatch(loss::isLost)) {
            // The old primary has everything that it acknowledged.
            return Optional.empty();
        }
        // The settings only show who has confirmed the commits of the lost primary's own history.
        Report last = loss.wish().lastPrimary();
        if (loss.isLost(last)
                && last.timeline() > 0
                && DataLoss.requiresStandbys(last)
                && Timelines.relation(last, loss.furthest()) == Relation.UNRELATED) {
            return Optional.of(
                    "the timeline of backend "
                            + loss.furthest().backend()
                            + " has diverged from that of the last primary, so it may lack committed transactions");
        }
        List<Integer> missing =
                loss.unknown().stream()
                        .map(Report::backend)
                        .filter(id -> id != loss.wish().lost())
                        .toList();
        // Suppose that A was the primary, and B alone confirmed its last commits. B was promoted
        // and is now lost, while A is down. Unless C has reached B's timeline, it may lack those
        // commits.
        List<Integer> writers =
                hasReachedLostPrimary()
                        ? List.of(loss.wish().lost())
                        : Stream.concat(Stream.of(loss.wish().lost()), missing.stream()).toList();
        return Stream.concat(Stream.of(last), loss.standbys().stream())
                .map(one -> one.server().synchronousNames())
                .filter(setting ->
                        writers.stream().anyMatch(writer -> mayBeLost(setting, writer, missing)))
                .findFirst()
                .map(setting ->
                        "with synchronous_standby_names = '"
                                + setting
                                + "', a committed transaction may exist only on "
                                + (missing.isEmpty()
                                        ? "a standby that is not a backend"
                                        : loss.describe(missing.getFirst())));
    }

    /// Returns the reason why the most advanced standby may lack a commit, although its timeline is later than that of the lost primary;
    /// empty if there is none. Without a record, nothing proves that a failover has started the later timeline.
    ///
    /// For example, C was promoted by hand at LSN 100, and B alone confirmed the commits of A up to LSN 120. After the WAL receiver of C
    /// has been stopped, C looks like the successor in an earlier failover. That failover would have waited for B, and so does this one.
    ///
    /// @param servers all servers that take part in the failover
    Optional<String> missingAfterSwitchPoint(List<Report> servers) {
        Report last = loss.wish().lastPrimary();
        Report furthest = loss.furthest();
        if (loss.record().isInUse()) {
            return Optional.empty();
        }
        List<Report> ahead =
                servers.stream()
                        .filter(one -> Timelines.hasLeftBehind(furthest, one, loss.wish()))
                        .toList();
        List<Integer> confirmers =
                Stream.concat(ahead.stream(), loss.unknown().stream())
                        .map(Report::backend)
                        .distinct()
                        .toList();
        return ahead.stream()
                .findFirst()
                .filter(_ ->
                        mayBeLost(last.server().synchronousNames(), last.backend(), confirmers))
                .map(one ->
                        "backend "
                                + furthest.backend()
                                + " has left the timeline of the last primary, and may lack committed transactions that backend "
                                + one.backend()
                                + " has");
    }

    private boolean hasReachedLostPrimary() {
        List<Relation> relations =
                Stream.concat(Stream.of(loss.wish().lastPrimary()), loss.unknown().stream())
                        .filter(one -> loss.isLost(one) && one.timeline() > 0)
                        .map(one -> Timelines.relation(one, loss.furthest()))
                        .toList();
        return !relations.isEmpty()
                && relations.stream()
                        .allMatch(it -> it == Relation.SAME_TIMELINE || it == Relation.ANCESTOR);
    }

    /// Whether `writer` could have had a commit confirmed without any of the standbys that are compared. The possible
    /// confirming servers are the lost primary and the missing backends, except `writer` itself, and standbys that are
    /// not backends.
    ///
    /// For example, the writer A is lost and C is missing. With `ANY 1 (b, c)`, C alone could confirm a commit, so B
    /// may lack it. With `ANY 2 (b, c)`, B had to confirm every commit.
    private boolean mayBeLost(String setting, int writer, List<Integer> missing) {
        List<String> confirmers =
                Stream.concat(Stream.of(loss.wish().lost()), missing.stream())
                        .filter(id -> id != writer)
                        .map(id -> loss.names().getOrDefault(id, ""))
                        .toList();
        return SynchronousStandbys.of(setting).mayBeLost(loss.names().values(), confirmers);
    }
}
