package org.pgwatchdog.replication.epoch;

import java.util.List;
import java.util.Objects;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Report;

/// The period for which the cluster has chosen one server as its primary. A promotion begins it in two phases: the choice is stored
/// first, and the new timeline only when its switch point has been verified. The names of the components are sent to other nodes, and
/// must not change.
///
/// @param number the version of the cluster record that began it, so that no number is used twice; zero if it is not stored
/// @param primary the chosen backend; negative if there is none
/// @param required the WAL that this server and any replacement must have
/// @param synchronous whether the record relies on its commits waiting for a standby from the start
/// @param exclusive whether no other server could connect to it by itself, and none has been told to
/// @param demoted whether all replaced primaries were seen to have lost that role, so that none can commit without a new epoch
/// @param start its timeline and switch point; [Report#NOWHERE] until they are verified. The LSN is zero if pgwatchdog has not promoted it
public record Epoch(
        long number,
        int primary,
        WalPosition required,
        boolean synchronous,
        boolean exclusive,
        boolean demoted,
        WalPosition start) {
    public static final Epoch NONE =
            new Epoch(0, -1, Report.NOWHERE, false, false, false, Report.NOWHERE);

    public Epoch {
        Objects.requireNonNull(required);
        Objects.requireNonNull(start);
    }

    /// Whether a server has all WAL up to this position.
    public static boolean reaches(Report server, WalPosition position) {
        return position.equals(Report.NOWHERE)
                || server.hasAllOf(WalEnd.truncated(Report.unknown(-1), position));
    }

    public boolean isStored() {
        return number > 0;
    }

    /// Whether this backend has been chosen, but no standby may follow it and no client may be sent to it yet.
    public boolean awaitsVerificationOf(int backend) {
        return backend >= 0 && backend == primary && start.equals(Report.NOWHERE);
    }

    public boolean isReachedBy(Report server) {
        return reaches(server, required);
    }

    /// Whether this server's timeline has branched off before the required position.
    public boolean isBypassedBy(Report server) {
        return server.timeline() > required.timeline() && !isReachedBy(server);
    }

    /// Whether this server is on the verified timeline, by its ID and its switch point.
    public boolean hasTimelineOf(Report server) {
        List<WalPosition> history = server.details().history();
        return !history.isEmpty()
                && start.equals(new WalPosition(server.timeline(), history.getLast().offset()));
    }

    /// Whether the chosen server was set back to a state before its verified timeline. The WAL bound reaches that timeline only some
    /// seconds after the promotion, and a second promotion would use the same timeline ID for other WAL.
    public boolean isUndoneOn(Report server) {
        return server.backend() == primary && server.timeline() < start.timeline();
    }

    /// This epoch for a promotion that goes ahead although the record could not be written.
    public Epoch unstored() {
        return new Epoch(0, primary, required, synchronous, exclusive, demoted, start);
    }

    /// This epoch after a server was told to connect to the chosen one.
    Epoch withStandby() {
        return new Epoch(number, primary, required, synchronous, false, demoted, start);
    }

    /// Whether this backend cannot have acknowledged a commit, because its commits need a standby and none has followed it.
    public boolean provesNoCommitOn(int backend) {
        return isStored() && awaitsVerificationOf(backend) && synchronous && exclusive;
    }

    /// Whether no server at all can have acknowledged a commit beyond the required position.
    public boolean provesNoCommitSinceChoice() {
        return provesNoCommitOn(primary) && demoted && !required.equals(Report.NOWHERE);
    }

    /// Returns the epoch with the timeline of its primary; this epoch unless the report verifies the promotion.
    public Epoch verifiedBy(Report server) {
        if (!awaitsVerificationOf(server.backend())
                || !server.is(Report.State.PRIMARY)
                || !isReachedBy(server)) {
            return this;
        }
        List<WalPosition> history = server.details().history();
        long switchPoint = history.isEmpty() ? 0 : history.getLast().offset();
        return new Epoch(
                number,
                primary,
                required,
                synchronous,
                exclusive,
                demoted,
                new WalPosition(server.timeline(), switchPoint));
    }
}
