package org.pgwatchdog.replication.rules;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.report.Strays;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;

/// Decides during one failover which timelines belong to the cluster, and which servers are on the latest of them.
///
/// A timeline that the cluster started replaces its parent, even if a server has more WAL on the parent. A timeline
/// that started in any other way is a *stray*. It replaces nothing, and its servers take no part in the failover.
///
/// For example, A is the primary on timeline 1, with the standbys B and C. C is promoted by hand to timeline 2, while A
/// continues to commit. When A fails, C has the highest timeline, but only B has the later commits of A. Timeline 2 is
/// a stray, so B is promoted.
final class Timelines {
    /// The upstream of each server at the time of its first response. It is saved because the failover itself changes
    /// the upstream.
    private final Map<Integer, Integer> upstreams = new TreeMap<>();

    /// Saves the upstream of each server that responds for the first time.
    void note(Collection<Report> reports) {
        for (Report one : reports) {
            if (one.answers()) {
                upstreams.putIfAbsent(one.backend(), Strays.upstreamOf(one));
            }
        }
    }

    /// Whether this server is on a timeline that is not, or is no longer, part of the cluster's history.
    ///
    /// Nothing is inferred about the timeline that the record has verified. The saved upstreams and the last primary can be older than
    /// that promotion, for example if the leader's host was frozen.
    boolean isStray(
            Report one,
            Collection<Report> all,
            ClusterView view,
            Succession.Wish wish,
            Epoch epoch) {
        if (Strays.isKnownStray(one)) {
            return true;
        }
        Report last = wish.lastPrimary();
        if (one.backend() == wish.lost() || one.timeline() == 0 || epoch.hasTimelineOf(one)) {
            return false;
        }
        if (last.backend() == wish.lost()
                && last.timeline() > 0
                && !view.isAttached(one.backend())) {
            // Two primaries cannot have written one timeline, even if their histories are equal.
            Relation relation = relation(one, last);
            if (relation == Relation.UNRELATED
                    || (relation == Relation.SAME_TIMELINE && one.is(State.PRIMARY))) {
                return true;
            }
        }
        return isOverruled(one, all, wish)
                || isOnMistakenTimeline(one, all, view, last)
                || wasPromotedBesideItsPrimary(one, all, view, wish, epoch);
    }

    /// Whether a node has seen this server's timeline begin by mistake, and the cluster has continued on another one. The upstream cannot show that
    /// once fencing has restarted the promoted server, because an isolated standby has none.
    private static boolean isOnMistakenTimeline(
            Report one, Collection<Report> all, ClusterView view, Report last) {
        return sharesTimeline(one, all, other -> other.has(Flag.PROMOTED_BY_MISTAKE))
                && Stream.concat(Stream.of(last), all.stream())
                        .filter(other -> other.timeline() > 0)
                        .filter(other ->
                                other.backend() == last.backend()
                                        || view.isAttached(other.backend()))
                        .anyMatch(other ->
                                relation(one, other) == Relation.UNRELATED
                                        || hasBranchedOffBeforeEndOf(one, other));
    }

    /// Whether the node of one of these servers has seen this server's timeline begin by mistake, or has found it beside a running primary.
    static boolean isKnownMistake(Report one, Collection<Report> servers) {
        return sharesTimeline(
                one,
                servers,
                other -> other.has(Flag.PROMOTED_BY_MISTAKE) || Strays.isKnownStray(other));
    }

    /// Whether this server is on the timeline of one of the selected servers.
    private static boolean sharesTimeline(
            Report one, Collection<Report> servers, Predicate<Report> selected) {
        return servers.stream()
                .filter(selected)
                .anyMatch(other ->
                        other.timeline() > 0 && relation(one, other) == Relation.SAME_TIMELINE);
    }

    /// Whether this stray is an ordinary standby of the former primary. An operator who configures a promoted server in that way has decided to discard its timeline.
    boolean isStandbyOfFormerPrimary(Report one, int lost, Epoch epoch) {
        return one.is(State.STANDBY)
                && !one.has(Flag.ISOLATED)
                && upstreamOf(one) >= 0
                && upstreamOf(one) == primaryOf(one, lost, epoch);
    }

    /// Whether the operator has chosen a server on the lost primary's timeline, and this server has branched off before the end of its WAL.
    private static boolean isOverruled(Report one, Collection<Report> all, Succession.Wish wish) {
        return wish.forced()
                && all.stream()
                        .filter(chosen -> chosen.backend() == wish.preferred())
                        .anyMatch(chosen -> hasLeftBehind(one, chosen, wish));
    }

    /// Whether the second server is on the lost primary's timeline, and has WAL beyond the point at which the first one has left it.
    static boolean hasLeftBehind(Report one, Report other, Succession.Wish wish) {
        return isOnTimelineOf(wish.lost(), other, wish.lastPrimary())
                && hasBranchedOffBeforeEndOf(one, other);
    }

    private static boolean hasBranchedOffBeforeEndOf(Report one, Report other) {
        return relation(one, other) == Relation.DESCENDANT
                && !Lineage.of(one).contains(Lineage.of(other));
    }

    /// Whether this server was promoted outside a failover while its primary continued to write.
    ///
    /// A failover clears `primary_conninfo` before it promotes a standby. Suppose that B still names A as its upstream,
    /// although the timeline of B branched off while A continued to write. Then no failover promoted B, and choosing B
    /// would lose the later commits of A. The later WAL of A is found on A, on its other attached standbys, and on any server on the
    /// timeline that the record has verified for A.
    ///
    /// The exception is a standby that missed a failover and reached the new timeline through the WAL archive. For
    /// example, a failover promoted C, and B restored the timeline of C from the archive while it still named A. This
    /// case is recognized because another server on that timeline, here C, has a different upstream.
    ///
    /// A standby that has followed a server promoted by mistake is no such exception, and is a stray too ([#primaryOf]).
    private boolean wasPromotedBesideItsPrimary(
            Report one,
            Collection<Report> all,
            ClusterView view,
            Succession.Wish wish,
            Epoch epoch) {
        Report last = wish.lastPrimary();
        int upstream = primaryOf(one, wish.lost(), epoch);
        if (upstream < 0) {
            return false;
        }
        List<Report> known =
                Stream.concat(Stream.of(last), all.stream())
                        .filter(other -> other.timeline() > 0 && other.backend() != one.backend())
                        .toList();
        boolean vouchedFor =
                known.stream()
                        .filter(witness -> witness.answers() && !Strays.isKnownStray(witness))
                        .filter(witness -> primaryOf(witness, wish.lost(), epoch) != upstream)
                        .map(witness -> relation(witness, /* other= */ one))
                        .anyMatch(it -> it == Relation.SAME_TIMELINE || it == Relation.DESCENDANT);
        // A standby names no upstream after it has crashed, or after an earlier failover has cut it
        // off.
        Predicate<Report> hasFollowed =
                other -> upstreamOf(other) == upstream || isOnTimelineOf(upstream, other, last);
        long verified = epoch.primary() == upstream ? epoch.start().timeline() : 0;
        return !vouchedFor
                && known.stream()
                        .filter(other ->
                                other.backend() == upstream
                                        || other.timeline() == verified
                                        || (hasFollowed.test(other)
                                                && view.isAttached(other.backend())))
                        .anyMatch(other -> hasBranchedOffBeforeEndOf(one, other));
    }

    /// Returns the primary to which this server was last assigned. That is its upstream, unless the upstream cannot be the successor of a failover.
    ///
    /// For example, B was promoted by mistake and still names the lost primary A, and C streams from B. C is then only a cascading standby of A, and
    /// does not show that a failover chose B. With an epoch, this is known even if B does not respond, because a failover begins a new epoch before
    /// it promotes a server. Only a forced promotion can lack one, so the upstream is kept if it is the lost primary. A server without an upstream
    /// counts as a successor, unless its isolation has erased the upstream.
    private int primaryOf(Report one, int lost, Epoch epoch) {
        int upstream = upstreamOf(one);
        boolean wasErased = one.has(Flag.ISOLATED) && one.backend() != lost;
        boolean hasUpstream = upstream != Report.Receiver.NOBODY;
        if (hasUpstream && upstream == lost) {
            return lost;
        }
        if (!hasUpstream && !wasErased) {
            return Report.Receiver.NOBODY;
        }
        long verified = epoch.start().timeline();
        if (verified > 0 && one.timeline() > verified) {
            return epoch.primary();
        }
        // The limit ends a cycle of upstreams.
        boolean cascadesFromLost =
                IntStream.iterate(upstream, id -> id >= 0, this::upstreamOf)
                        .limit(upstreams.size())
                        .anyMatch(id -> id == lost);
        return cascadesFromLost ? lost : upstream;
    }

    /// Whether that backend was the last primary, and this server is on its timeline.
    private static boolean isOnTimelineOf(int primary, Report server, Report last) {
        return last.backend() == primary
                && last.timeline() > 0
                && server.timeline() > 0
                && relation(server, last) == Relation.SAME_TIMELINE;
    }

    private int upstreamOf(Report one) {
        return upstreamOf(one.backend());
    }

    private int upstreamOf(int backend) {
        return upstreams.getOrDefault(backend, Report.Receiver.NOBODY);
    }

    /// Returns the servers whose timeline has not been replaced by the timeline of another given server. They are all
    /// on one timeline, unless nothing shows which of two unrelated timelines belongs to the cluster.
    ///
    /// For example, if A is on timeline 1, and B and C are on timeline 2, which branched off from it, the result is B
    /// and C. This holds even if A has the highest LSN, because choosing A would lose all commits on timeline 2.
    ///
    /// With a record, the backend status decides only among timelines that continue the recorded one. For example, B was lost just
    /// after its promotion, A was promoted instead, and C confirmed its commits. After a power failure, the status can show B as
    /// attached and C as detached, and the bound can still lie before both promotions.
    ///
    /// @param decided the backend whose timeline is preferred in case of doubt; negative if there is none
    List<Report> onLatest(
            Collection<Report> servers,
            ClusterView view,
            Report lastPrimary,
            int decided,
            ClusterRecord record,
            Epoch epoch) {
        List<Report> known = servers.stream().filter(one -> one.timeline() > 0).toList();
        List<Report> tips =
                known.stream()
                        .filter(one ->
                                known.stream()
                                        .noneMatch(it -> relation(it, one) == Relation.DESCENDANT))
                        .toList();
        Predicate<Report> plausible =
                one ->
                        !record.isInUse()
                                || (epoch.isStored()
                                        ? belongsTo(epoch, one, record)
                                        : new RecordWithoutEpochs(record)
                                                .mayHaveLatestCommits(one, tips, upstreamOf(one)));
        Comparator<Report> evidence =
                Comparator.<Report, Boolean>comparing(one -> one.backend() == decided)
                        .thenComparing(one -> record.bound().isReachedBy(one))
                        .thenComparing(one -> plausible.test(one))
                        .thenComparing(one -> plausible.test(one) && view.isAttached(one.backend()))
                        .thenComparing(one ->
                                plausible.test(one)
                                        && lastPrimary.timeline() > 0
                                        && relation(one, lastPrimary) != Relation.UNRELATED);
        List<Report> best =
                tips.stream()
                        .filter(one -> tips.stream().allMatch(it -> evidence.compare(one, it) >= 0))
                        .toList();
        return tips.stream()
                .filter(one ->
                        best.stream().anyMatch(it -> relation(it, one) == Relation.SAME_TIMELINE))
                .toList();
    }

    /// Whether this server has the WAL with which the epoch has begun.
    private static boolean belongsTo(Epoch epoch, Report one, ClusterRecord record) {
        return record.isContinuedBy(Lineage.of(one))
                && epoch.isReachedBy(one)
                && (epoch.start().offset() == 0 || epoch.hasTimelineOf(one));
    }

    /// Returns the relation of the first server's timeline to the second server's timeline.
    static Relation relation(Report one, Report other) {
        return Lineage.of(one).relationTo(Lineage.of(other));
    }
}
