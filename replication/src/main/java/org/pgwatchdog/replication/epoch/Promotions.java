package org.pgwatchdog.replication.epoch;

import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.OwnPromotion;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.WalHistory;

/// What the cluster record says about the current promotion and about earlier ones.
///
/// @param epoch [Epoch#NONE] while some member cannot store it
/// @param superseded by backend, how its last epoch has ended
/// @param confirmers by backend, a timeline on which any commit in its WAL may have been acknowledged
/// @param redirected the recorded or replaced primaries that may have a source, because they were told to fetch WAL or could follow
///     a verified successor
public record Promotions(
        Epoch epoch,
        Map<Integer, End> superseded,
        Map<Integer, Long> confirmers,
        Set<Integer> redirected) {
    public static final Promotions NONE = new Promotions(Epoch.NONE, Map.of(), Map.of(), Set.of());

    /// The end of an epoch.
    ///
    /// @param timeline the timeline from which the cluster has continued. Any later one of that epoch's primary is abandoned
    public record End(long epoch, long timeline) {}

    public Promotions {
        superseded = Collections.unmodifiableMap(new TreeMap<>(superseded));
        confirmers = Collections.unmodifiableMap(new TreeMap<>(confirmers));
        redirected = Collections.unmodifiableSet(new TreeSet<>(redirected));
    }

    /// The first epoch of a cluster whose primary is already running.
    public static Promotions beginningWith(ClusterRecord record) {
        return NONE.with(adopted(record));
    }

    private static Epoch adopted(ClusterRecord record) {
        return new Epoch(
                record.version(),
                record.primary(),
                Report.NOWHERE,
                false,
                false,
                false,
                new WalPosition(record.timeline(), 0));
    }

    public Promotions with(Epoch other) {
        return new Promotions(other, superseded, confirmers, redirected);
    }

    /// Returns the state after a failover has chosen this standby. If an operator returns to an abandoned timeline, the cluster
    /// abandons all that it has written since that timeline branched off, possibly under the same ID.
    ///
    /// @param compared the synchronous standbys whose whole WAL that standby was found to have
    Promotions choosing(Epoch next, Report successor, Set<Integer> compared) {
        long timeline = successor.timeline();
        long common =
                WalEnd.positionAt(successor, abandonedFrom(successor).orElse(Long.MAX_VALUE))
                        .timeline();
        Map<Integer, End> ends = new TreeMap<>(superseded);
        ends.put(epoch.primary(), new End(epoch.number(), common));
        ends.remove(next.primary());
        Set<Integer> others = new TreeSet<>(redirected);
        others.remove(next.primary());
        return new Promotions(next, ends, confirmersWith(compared, timeline), others);
    }

    /// Returns the state that belongs to the next version of the record. A primary or timeline that no failover has chosen begins an
    /// epoch too. No comparison has preceded it, so the recorded servers may have acknowledged commits that it lacks.
    public Promotions after(ClusterRecord before, ClusterRecord next) {
        if (!epoch.isStored() || !next.isInUse()) {
            return NONE;
        }
        if (next.primary() == before.primary()
                && (next.timeline() == before.timeline()
                        || next.timeline() == epoch.start().timeline())) {
            return this;
        }
        Set<Integer> recorded = new TreeSet<>();
        if (next.timeline() > before.timeline()) {
            recorded.addAll(before.standbys());
            recorded.add(before.primary());
            recorded.remove(next.primary());
        }
        return new Promotions(
                adopted(next), superseded, confirmersWith(recorded, before.timeline()), redirected);
    }

    /// Returns the state after an operator has accepted the primary of this record, with whatever commits it lacks.
    public Promotions accepting(ClusterRecord next) {
        Map<Integer, End> ends = new TreeMap<>(superseded);
        ends.remove(next.primary());
        return epoch.isStored() && next.isInUse()
                ? new Promotions(adopted(next), ends, Map.of(), redirected)
                : NONE;
    }

    private Map<Integer, Long> confirmersWith(Set<Integer> backends, long timeline) {
        Map<Integer, Long> next = new TreeMap<>(confirmers);
        next.values().removeIf(earlier -> earlier >= timeline);
        backends.forEach(id -> next.put(id, timeline));
        return next;
    }

    /// Whether any commit on this server's timeline may have been acknowledged.
    public boolean mayHaveConfirmed(Report server) {
        return confirmers.getOrDefault(server.backend(), -1L) == server.timeline();
    }

    /// Returns the LSN at which a server began a timeline that the cluster has abandoned; empty if it is not on such a timeline. The
    /// cluster's own timeline can have the same ID and the same switch point.
    public OptionalLong abandonedFrom(Report server) {
        End end = superseded.get(server.backend());
        OwnPromotion own = server.details().measurements().promotion();
        if (end == null
                || own == null
                || own.epoch() == 0
                || own.epoch() > end.epoch()
                || server.timeline() <= end.timeline()
                || server.backend() == epoch.primary()) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(
                server.details().history().stream()
                        .filter(it -> it.timeline() <= end.timeline())
                        .mapToLong(WalPosition::offset)
                        .max()
                        .orElse(0));
    }

    /// Returns the report of a server with only the WAL that belongs to the cluster's history. One that has had no source since its
    /// abandoned promotion cannot have confirmed a later commit, and all earlier ones lie before the required position.
    public Report withoutAbandonedWal(Report server) {
        OptionalLong from = abandonedFrom(server);
        if (from.orElse(0) <= 0 || !OwnPromotion.hasHadNoSource(server)) {
            return server;
        }
        long needed =
                epoch.required().equals(Report.NOWHERE)
                        ? Long.MAX_VALUE
                        : epoch.required().offset();
        return WalEnd.truncated(
                server, WalEnd.positionAt(server, Math.min(from.getAsLong(), needed)));
    }

    /// Whether this server has written abandoned WAL at positions that the primary's history has too. Neither PostgreSQL nor `pg_rewind`
    /// can tell the two timelines apart.
    public boolean isTwin(Report server, Report primary, WalHistory history) {
        return history.divergenceOf(server, primary) > abandonedFrom(server).orElse(Long.MAX_VALUE);
    }

    /// Whether this server is on the timeline of a promotion that has failed its verification or has been superseded.
    public boolean hasDiscarded(Report server) {
        return isIncomplete(server) || abandonedFrom(server).isPresent();
    }

    /// Whether this server was promoted without all required WAL, and has not been replaced yet.
    public boolean isIncomplete(Report server) {
        OwnPromotion own = server.details().measurements().promotion();
        // Without a stored epoch, only the server's own node remembers what was required.
        return (epoch.awaitsVerificationOf(server.backend()) && epoch.isBypassedBy(server))
                || (!epoch.isStored() && own != null && own.hasFailedOn(server));
    }
}
