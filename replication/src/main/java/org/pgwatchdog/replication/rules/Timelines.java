package org.pgwatchdog.replication.rules;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Decides during one failover which timelines are the cluster's, and which servers are the most advanced on them.
///
/// A timeline that the cluster began replaces its parent, even if a server has more WAL on the parent. A timeline that
/// began in any other way is a stray: it replaces nothing, and its servers take no part in the failover.
final class Timelines {
    /// The upstream of each server when it first answered. The failover itself changes it afterwards.
    private final Map<Integer, Integer> upstreams = new TreeMap<>();

    /// Takes note of new reports.
    void note(Collection<Report> reports) {
        for (Report one : reports) {
            if (one.answers()) {
                upstreams.putIfAbsent(
                        one.backend(),
                        one.is(State.STANDBY) ? one.receiver().source() : one.details().upstream());
            }
        }
    }

    /// Whether this server is on a timeline that is not, or is no longer, part of the cluster's history.
    boolean isStray(Report one, Collection<Report> all, ClusterView view, Succession.Wish wish) {
        Code trouble = one.trouble().code();
        if (trouble == Code.SECOND_PRIMARY || trouble == Code.AHEAD_OF_PRIMARY) {
            return true;
        }
        Report last = wish.lastPrimary();
        if (one.backend() == wish.lost() || one.timeline() == 0) {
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
        return wasPromotedBesideItsPrimary(one, all, view, last);
    }

    /// A failover clears `primary_conninfo` before it promotes a standby. So if B still names A as its upstream, although its
    /// timeline branched off while A went on writing, no failover promoted B. The exception is a standby that missed a failover
    /// and reached the new timeline through the WAL archive; then another server on that timeline has another upstream.
    private boolean wasPromotedBesideItsPrimary(
            Report one, Collection<Report> all, ClusterView view, Report last) {
        int upstream = upstreamOf(one);
        if (upstream < 0) {
            return false;
        }
        List<Report> known =
                Stream.concat(Stream.of(last), all.stream())
                        .filter(other -> other.timeline() > 0 && other.backend() != one.backend())
                        .toList();
        boolean vouchedFor =
                known.stream()
                        .filter(other -> other.answers() && upstreamOf(other) != upstream)
                        .map(other -> relation(other, one))
                        .anyMatch(it -> it == Relation.SAME_TIMELINE || it == Relation.DESCENDANT);
        return !vouchedFor
                && known.stream()
                        .filter(other ->
                                other.backend() == upstream
                                        || (upstreamOf(other) == upstream
                                                && view.isAttached(other.backend())))
                        .anyMatch(other ->
                                relation(one, other) == Relation.DESCENDANT
                                        && !Lineage.of(one).contains(Lineage.of(other)));
    }

    private int upstreamOf(Report one) {
        return upstreams.getOrDefault(one.backend(), Report.Receiver.NOBODY);
    }

    /// Those of these servers whose timeline no other one has replaced. They are on one timeline, unless nothing shows which of
    /// two unrelated timelines is the cluster's.
    ///
    /// @param decided a backend whose timeline is the cluster's in case of doubt; negative if there is none
    static List<Report> onLatest(
            Collection<Report> servers, ClusterView view, Report lastPrimary, int decided) {
        List<Report> known = servers.stream().filter(one -> one.timeline() > 0).toList();
        List<Report> tips =
                known.stream()
                        .filter(one ->
                                known.stream()
                                        .noneMatch(it -> relation(it, one) == Relation.DESCENDANT))
                        .toList();
        Comparator<Report> evidence =
                Comparator.<Report, Boolean>comparing(one -> one.backend() == decided)
                        .thenComparing(one -> view.isAttached(one.backend()))
                        .thenComparing(one ->
                                lastPrimary.timeline() > 0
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

    /// What the timeline of one server is to that of another.
    static Relation relation(Report one, Report other) {
        return Lineage.of(one).relationTo(Lineage.of(other));
    }
}
