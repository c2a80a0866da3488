package org.pgwatchdog.replication.rules;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.database.WalPosition;

/// The persistent record of the cluster's primary and its synchronous standbys. A majority stores each version before
/// that version takes effect.
///
/// The record states one fact: every acknowledged commit is on `primary` and, unless `standbys` is empty, also on at
/// least `confirmations` of `standbys`. For example, if A is the primary and either B or C confirms its commits, any
/// given commit may be missing on B or on C. A failover therefore needs either A, or both B and C. The `bound` shows
/// whether such a server has lost its WAL since.
///
/// @param version increases with each change
/// @param primary the backend that is the primary or is about to be promoted; negative if the record is not in use
/// @param timeline the timeline of that backend when the record was written
/// @param standbys the backends that may confirm commits; empty if a commit may be on the primary alone
/// @param replaced the former primaries, as long as `primary` has not yet written the record itself
/// @param detached the standbys that an operator has detached; any other standby is attached again when it has caught
///     up
/// @param confirmations how many of `standbys` have each commit; 1 if there are none
/// @param forked the servers that may have other WAL than the rest under the same timeline ID; see [Rollback]
public record ClusterRecord(
        long version,
        int primary,
        long timeline,
        Set<Integer> standbys,
        Set<Integer> replaced,
        Set<Integer> detached,
        int confirmations,
        WalBound bound,
        Set<Integer> forked) {
    /// The record of a cluster that has never written one.
    public static final ClusterRecord NONE = new ClusterRecord(0, -1, 0, Set.of(), Set.of());

    /// The placeholder for a record that could not be read.
    public static final ClusterRecord UNKNOWN = new ClusterRecord(-1, -1, 0, Set.of(), Set.of());

    public ClusterRecord {
        standbys = Collections.unmodifiableSet(new TreeSet<>(standbys));
        replaced = Collections.unmodifiableSet(new TreeSet<>(replaced));
        detached = Collections.unmodifiableSet(new TreeSet<>(detached));
        forked = Collections.unmodifiableSet(new TreeSet<>(forked));
        confirmations = Math.max(1, Math.min(confirmations, standbys.size()));
    }

    /// A record with only the contents of format 1.
    public ClusterRecord(
            long version,
            int primary,
            long timeline,
            Set<Integer> standbys,
            Set<Integer> replaced,
            Set<Integer> detached) {
        this(version, primary, timeline, standbys, replaced, detached, 1, WalBound.NONE, Set.of());
    }

    /// A record in which an operator has detached no standby.
    public ClusterRecord(
            long version,
            int primary,
            long timeline,
            Set<Integer> standbys,
            Set<Integer> replaced) {
        this(version, primary, timeline, standbys, replaced, Set.of());
    }

    public boolean isInUse() {
        return primary >= 0;
    }

    public boolean isUnknown() {
        return version < 0;
    }

    /// Whether this former primary may become the primary again without being compared with the other servers.
    ///
    /// For example, A restarts after a crash. If the record still names A, no failover has promoted another server, and
    /// A may resume. If the record names B or cannot be read, B may have commits that A lacks.
    public boolean permitsResuming(int backend) {
        return isInUse() ? primary == backend : !isUnknown();
    }

    /// Whether this WAL is on a later timeline that does not descend from the recorded one, so that it lacks all commits
    /// of the recorded timeline.
    ///
    /// For example, the host of A freezes while A is being promoted. B is promoted instead, and commits on timeline 2.
    /// When the host resumes, A finishes its promotion and begins timeline 3, which descends from timeline 1.
    boolean isBypassedBy(Lineage wal) {
        return wal.position().timeline() > timeline
                && wal.relationTo(new Lineage(new WalPosition(timeline, 0), List.of()))
                        == Lineage.Relation.UNRELATED;
    }

    /// Whether this WAL is on the recorded timeline or descends from it.
    boolean isContinuedBy(Lineage wal) {
        return wal.position().timeline() >= timeline && !isBypassedBy(wal);
    }

    /// Whether the record remains true while these standbys confirm commits. An empty set means that commits need no
    /// confirmation.
    ///
    /// For example, a record with the primary A and the standby B allows only B to confirm. If C could confirm too, or
    /// if A committed alone, B could lack an acknowledged commit. A record without standbys allows any set.
    ///
    /// @param count how many of them confirm each commit
    boolean allows(Set<Integer> confirming, int count) {
        return standbys.isEmpty()
                || (!confirming.isEmpty()
                        && standbys.containsAll(confirming)
                        && count >= confirmations);
    }

    /// The next version, written on behalf of a running primary.
    public ClusterRecord writtenBy(int backend, long itsTimeline, Set<Integer> confirming) {
        return writtenBy(backend, itsTimeline, confirming, 1);
    }

    ClusterRecord writtenBy(int backend, long itsTimeline, Set<Integer> confirming, int count) {
        return new ClusterRecord(
                version + 1,
                backend,
                itsTimeline,
                confirming,
                Set.of(),
                detached,
                count,
                standbys.containsAll(confirming) ? bound : bound.withoutCommon(),
                forked);
    }

    /// The next version after an operator has accepted this running primary, with whatever commits it lacks.
    ///
    /// @param names the `application_name` of each backend
    public ClusterRecord accepting(Report server, Map<Integer, String> names) {
        return writtenBy(server.backend(), server.timeline(), Set.of())
                .with(WalBound.NONE, forkedFrom(server.backend(), names));
    }

    /// This version with another bound and other forked servers.
    public ClusterRecord with(WalBound otherBound, Set<Integer> otherForked) {
        return new ClusterRecord(
                version,
                primary,
                timeline,
                standbys,
                replaced,
                detached,
                confirmations,
                otherBound,
                otherForked);
    }

    /// The next version after the primary was found to write WAL for a second time. No standby has its new commits.
    ClusterRecord forking(long itsTimeline) {
        Set<Integer> more = new TreeSet<>(forked);
        more.add(primary);
        return writtenBy(primary, Math.max(timeline, itsTimeline), Set.of()).with(bound, more);
    }

    /// Whether an operator has yet to choose between the primary's WAL and that of the other servers.
    boolean isPrimaryForked() {
        return forked.contains(primary);
    }

    /// If the cluster continues from a forked server, it is the other servers that cannot follow.
    private Set<Integer> forkedFrom(int backend, Map<Integer, String> names) {
        return forked.contains(backend) ? SynchronousStandbys.candidates(backend, names) : forked;
    }

    /// The highest timeline that a server other than this one may have used, according to the record. Each successor
    /// that was lost before it could write the record may have begun one.
    public long highestTimelineBesides(int backend) {
        return timeline + Math.max(0, replaced.size() - (backend == primary ? 1 : 0));
    }

    /// Returns the next version, which must be stored before this standby is promoted.
    ///
    /// For example, A is lost and B is to be promoted. The new version names B as the primary and A as replaced. If the
    /// leader fails right after the promotion, the next leader therefore knows that B may have new commits. The version
    /// lists A and C as standbys only if the commits of B will wait for confirmation from the start. Otherwise it lists
    /// no standbys, because a commit may be only on B.
    ///
    /// @param names the `application_name` of each backend
    public ClusterRecord promoting(Report successor, Map<Integer, String> names) {
        int backend = successor.backend();
        Set<Integer> others = SynchronousStandbys.candidates(backend, names);
        SynchronousStandbys setting = SynchronousStandbys.of(successor.server().synchronousNames());
        Set<Integer> confirming = setting.backends(names);
        boolean commitsWillWait =
                !confirming.isEmpty()
                        && others.containsAll(confirming)
                        && !successor.has(Details.Flag.CHECKPOINTER_BUSY);
        // A primary that has committed alone is still the only server with those commits.
        boolean othersHaveAll = (backend != primary || !standbys.isEmpty()) && forked.isEmpty();
        Set<Integer> former = new TreeSet<>(replaced);
        former.add(primary);
        former.remove(backend);
        return new ClusterRecord(
                version + 1,
                backend,
                Math.max(timeline, successor.timeline()),
                commitsWillWait && othersHaveAll ? others : Set.of(),
                former,
                withDetached(backend, false).detached,
                Math.min(confirmations, setting.count()),
                // Only a forced promotion chooses a successor that has not reached the bound.
                bound.isReachedBy(successor) && !forked.contains(backend)
                        ? bound.withoutCommon()
                        : WalBound.NONE,
                forkedFrom(backend, names));
    }

    /// Returns the version that records whether an operator has detached this standby. The result is this version if
    /// the record is not in use or already has that value.
    public ClusterRecord withDetached(int backend, boolean byOperator) {
        Set<Integer> next = new TreeSet<>(detached);
        boolean changed = byOperator ? next.add(backend) : next.remove(backend);
        return changed && isInUse()
                ? new ClusterRecord(
                        version + 1,
                        primary,
                        timeline,
                        standbys,
                        replaced,
                        next,
                        confirmations,
                        bound,
                        forked)
                : this;
    }

    /// The next version after `replication_synchronous` has been turned off.
    ClusterRecord retired() {
        return new ClusterRecord(version + 1, -1, 0, Set.of(), Set.of());
    }
}
