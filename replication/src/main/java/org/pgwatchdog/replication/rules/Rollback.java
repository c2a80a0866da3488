package org.pgwatchdog.replication.rules;

import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.replication.advice.Obstacle;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// The rules for a primary that has gone back in time, for example because an older copy of its data directory was restored.
///
/// If the server starts as a standby, as `primary-fence.sh` arranges, no harm is done: a failover brings it up to date.
/// If it runs as a primary, it writes the same LSNs of the same timeline for a second time. The timeline is then *forked*.
/// Both versions may contain acknowledged commits, and neither PostgreSQL nor `pg_rewind` can tell them apart. The
/// server is therefore stopped, an operator chooses a version, and the servers with the other one need a base backup.
public final class Rollback {
    private Rollback() {}

    /// Returns the version of the record that takes account of this server; the same version if nothing has to change.
    ///
    /// In maintenance mode, a new timeline is a point-in-time recovery and a new system identifier is a major upgrade.
    /// Both reset the bound. At other times they need `--force`.
    ///
    /// @param server a report that is newer than the record's bound
    /// @param names the `application_name` of each backend
    public static ClusterRecord review(
            ClusterRecord record, Report server, boolean maintenance, Map<Integer, String> names) {
        WalBound bound = record.bound();
        if (!server.is(State.PRIMARY)
                || server.backend() != record.primary()
                || bound.isReachedBy(server)) {
            return record;
        }
        if (!server.systemId().equals(bound.systemId())
                || server.timeline() > bound.confirmed().timeline()) {
            return maintenance ? record.accepting(server, names) : record;
        }
        return record.isPrimaryForked() ? record : record.forking(server.timeline());
    }

    /// Whether this is the recorded primary, and it has started as a standby with less WAL than it once had.
    public static boolean isHeldBack(ClusterRecord record, Report server) {
        return server.backend() == record.primary()
                && server.is(State.STANDBY)
                && server.receiver().isCutOff()
                && !record.isPrimaryForked()
                && !record.bound().isReachedBy(server);
    }

    /// The choice that an operator has to make before the cluster can have a primary again; empty if there is none.
    public static Optional<String> openChoice(ClusterRecord record) {
        return obstacle(record).map(Obstacle::text);
    }

    static Optional<Obstacle> obstacle(ClusterRecord record) {
        String cause =
                " was set back to an earlier state and has run as the primary since, so it and the standbys may each have commits that the other lacks";
        return record.isPrimaryForked()
                ? Optional.of(Obstacle.divergedHistories("backend " + record.primary() + cause))
                : Optional.empty();
    }

    /// What an operator should know about the recorded primary; [Trouble#NONE] for any other server.
    static Trouble ofPrimary(ClusterRecord record, Report server, boolean maintenance) {
        String cause =
                "it lacks acknowledged commits: its WAL does not include "
                        + record.bound().confirmed();
        if (isHeldBack(record, server)) {
            return new Trouble(
                    Code.SET_BACK,
                    cause + ", so it is read-only",
                    maintenance
                            ? "to keep this state, stop the standbys and run SELECT pg_promote() on this server; otherwise, pgwatchdog maintenance off restores the later commits from the standbys"
                            : "start the servers that have these commits; the cluster then continues automatically");
        }
        boolean lacks =
                server.backend() == record.primary()
                        && server.is(State.PRIMARY)
                        && !record.isPrimaryForked()
                        && !record.bound().isReachedBy(server);
        return lacks && !maintenance
                ? new Trouble(Code.SET_BACK, cause, Obstacle.Kind.POSSIBLE_LOSS.remedy())
                : Trouble.NONE;
    }

    /// Whether this server still runs as the primary on a forked timeline.
    static boolean mustStop(ClusterRecord record, Report server) {
        return server.backend() == record.primary()
                && record.isPrimaryForked()
                && server.timeline() <= record.timeline();
    }

    /// Whether the record names another primary on a timeline that this server does not have. The backend status can still
    /// name this server as the primary, if it comes from a leader that was down during the failover.
    static boolean isSuperseded(ClusterRecord record, Report server) {
        return record.isInUse()
                && server.backend() != record.primary()
                && server.systemId().equals(record.bound().systemId())
                && server.timeline() > 0
                && (server.timeline() < record.timeline() || isLateSuccessor(record, server));
    }

    /// Whether this server was promoted although another one had become the primary and recorded its own timeline.
    /// Without a WAL archive, both promotions can choose the same timeline ID.
    static boolean isLateSuccessor(ClusterRecord record, Report server) {
        boolean wroteTheRecordedTimeline =
                record.timeline() > 1
                        && server.timeline() == record.timeline()
                        && (server.is(State.PRIMARY) || server.has(Details.Flag.ISOLATED));
        if (!record.isInUse() || server.backend() == record.primary()) {
            return false;
        }
        // During a failover, the server that has written the bound is among the replaced ones.
        return record.replaced().isEmpty()
                ? (wroteTheRecordedTimeline || record.isBypassedBy(Lineage.of(server)))
                : (wroteTheRecordedTimeline
                        && !record.replaced().contains(server.backend())
                        && record.bound().confirmed().timeline() == record.timeline());
    }

    /// Whether the record shows a later primary than this one, or at least the choice of one.
    public static boolean hasLostItsRole(ClusterRecord record, Report primary) {
        return isSuperseded(record, primary) || isReplaced(record, primary);
    }

    /// Whether the files of a primary that the record does not name show that it can be more recent than the record, as after a
    /// promotion by hand or a major upgrade. Files that cannot be read show nothing.
    ///
    /// @param names the `application_name` of each backend
    public static boolean mayBeLaterPrimary(
            ClusterRecord record, Report primary, Map<Integer, String> names) {
        String recorded = record.bound().systemId();
        boolean isOtherDatabase = !recorded.isEmpty() && !recorded.equals(primary.systemId());
        return primary.timeline() > 0
                && !hasLostItsRole(record, primary)
                && (isOtherDatabase
                        || !names.containsKey(record.primary())
                        || (primary.timeline() > record.timeline()
                                && !isLateSuccessor(record, primary)));
    }

    /// Whether a failover has recorded a successor for this primary, and the primary has not been promoted again since.
    private static boolean isReplaced(ClusterRecord record, Report primary) {
        return record.replaced().contains(primary.backend())
                && primary.timeline() <= record.highestTimelineBesides(record.primary());
    }

    /// Why this server must not follow that primary, be rewound or be replaced automatically; [Trouble#NONE] if it may.
    public static Trouble ofStandby(ClusterRecord record, Report server, Report primary) {
        if (server.timeline() == 0) {
            return Trouble.NONE;
        }
        String cause =
                "it may have acknowledged commits that the primary lacks, and is left as it is";
        if (record.forked().contains(server.backend())
                && Timelines.relation(server, primary) != Lineage.Relation.SAME_TIMELINE) {
            return new Trouble(
                    Code.HAS_LOST_COMMITS,
                    cause,
                    "save the data that you need, then run: pgwatchdog database copy "
                            + server.backend());
        }
        boolean primaryLacks =
                record.forked().contains(primary.backend()) || !record.bound().isReachedBy(primary);
        return primaryLacks && !primary.hasAllOf(server)
                ? new Trouble(
                        Code.HAS_LOST_COMMITS,
                        cause,
                        "save the data that you need; to accept the loss, run: pgwatchdog database promote --force --to "
                                + primary.backend())
                : Trouble.NONE;
    }
}
