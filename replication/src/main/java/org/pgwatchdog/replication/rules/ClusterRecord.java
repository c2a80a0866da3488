package org.pgwatchdog.replication.rules;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The persistent record of the cluster's primary and its synchronous standbys. A majority stores each version before
/// that version takes effect.
///
/// The record states one fact: every acknowledged commit is on `primary` and, unless `standbys` is empty, also on at
/// least one of `standbys`. For example, if A is the primary and the standbys are B and C, any given commit may be
/// missing on B or on C. A failover therefore needs either A, or both B and C.
///
/// @param version increases with each change
/// @param primary the backend that is the primary or is about to be promoted; negative if the record is not in use
/// @param timeline the timeline of that backend when the record was written
/// @param standbys the backends that may confirm commits; empty if a commit may be on the primary alone
/// @param replaced the former primaries, as long as `primary` has not yet written the record itself
/// @param detached the standbys that an operator has detached; any other standby is attached again when it has caught
///     up
public record ClusterRecord(
        long version,
        int primary,
        long timeline,
        Set<Integer> standbys,
        Set<Integer> replaced,
        Set<Integer> detached) {
    /// The record of a cluster that has never written one.
    public static final ClusterRecord NONE = new ClusterRecord(0, -1, 0, Set.of(), Set.of());

    /// The placeholder for a record that could not be read.
    public static final ClusterRecord UNKNOWN = new ClusterRecord(-1, -1, 0, Set.of(), Set.of());

    public ClusterRecord {
        standbys = Collections.unmodifiableSet(new TreeSet<>(standbys));
        replaced = Collections.unmodifiableSet(new TreeSet<>(replaced));
        detached = Collections.unmodifiableSet(new TreeSet<>(detached));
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

    /// Whether the record remains true while these standbys confirm commits. An empty set means that commits need no
    /// confirmation.
    ///
    /// For example, a record with the primary A and the standby B allows only B to confirm. If C could confirm too, or
    /// if A committed alone, B could lack an acknowledged commit. A record without standbys allows any set.
    boolean allows(Set<Integer> confirming) {
        return standbys.isEmpty() || (!confirming.isEmpty() && standbys.containsAll(confirming));
    }

    /// The next version, written on behalf of a running primary.
    public ClusterRecord writtenBy(int backend, long itsTimeline, Set<Integer> confirming) {
        return new ClusterRecord(version + 1, backend, itsTimeline, confirming, Set.of(), detached);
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
        Set<Integer> confirming =
                SynchronousStandbys.of(successor.server().synchronousNames()).backends(names);
        boolean commitsWillWait =
                !confirming.isEmpty()
                        && others.containsAll(confirming)
                        && !successor.has(Details.Flag.CHECKPOINTER_BUSY);
        // A primary that has committed alone is still the only server with those commits.
        boolean othersHaveAll = backend != primary || !standbys.isEmpty();
        Set<Integer> former = new TreeSet<>(replaced);
        former.add(primary);
        former.remove(backend);
        return new ClusterRecord(
                version + 1,
                backend,
                Math.max(timeline, successor.timeline()),
                commitsWillWait && othersHaveAll ? others : Set.of(),
                former,
                detached);
    }

    /// Returns the version that records whether an operator has detached this standby. The result is this version if
    /// the record is not in use or already has that value.
    public ClusterRecord withDetached(int backend, boolean byOperator) {
        Set<Integer> next = new TreeSet<>(detached);
        boolean changed = byOperator ? next.add(backend) : next.remove(backend);
        return changed && isInUse()
                ? new ClusterRecord(version + 1, primary, timeline, standbys, replaced, next)
                : this;
    }

    /// The next version after `replication_synchronous` has been turned off.
    ClusterRecord retired() {
        return new ClusterRecord(version + 1, -1, 0, Set.of(), Set.of());
    }
}
