package org.pgwatchdog.replication.report;

import java.util.List;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;

/// The end of a server's WAL, as its node has read it from the disk. The names of the components are sent to other nodes, and must
/// not change.
///
/// @param lsn the end of the last complete record. The position in the report can also include the beginning of an incomplete one
/// @param damaged whether replay has stopped at an invalid record before that end
public record WalEnd(long lsn, boolean damaged) {
    /// A WAL sender splits a record only at the end of a page, which has this size by default.
    private static final int PAGE_SIZE = 8192;

    /// Whether the position in this report was read from the server's disk.
    public static boolean isVerified(Report server) {
        return server.details().measurements().walEnd() != null;
    }

    public static boolean isDamaged(Report server) {
        WalEnd end = server.details().measurements().walEnd();
        return end != null && end.damaged();
    }

    /// Whether a server may have more WAL than its report shows. After a restart, SQL shows only what has been replayed. Nodes of
    /// earlier releases do not distinguish this state from a WAL receiver that is connecting. Only the server's own node can tell
    /// whether replay has ended at the end of the WAL or at a damaged record.
    public static boolean isUnknown(Report server) {
        Report.Receiver receiver = server.receiver();
        return server.is(Report.State.STANDBY)
                && !isVerified(server)
                && (receiver.activity() == Report.Activity.BUSY
                        || (server.has(Details.Flag.NODE_UNREACHABLE) && !receiver.streams()));
    }

    /// Returns the end of the last record that a server is known to have.
    public static WalPosition of(Report server) {
        WalEnd end = server.details().measurements().walEnd();
        if (end != null) {
            return positionAt(server, end.lsn());
        }
        boolean mayBeIncomplete =
                server.is(Report.State.STANDBY) && server.position().offset() % PAGE_SIZE == 0;
        return mayBeIncomplete ? positionAt(server, server.server().replayed()) : server.position();
    }

    /// Returns the LSN that replay can reach with the WAL in this report, which excludes an incomplete record if one is known.
    public static long reachable(Report server) {
        long position = server.position().offset();
        return isVerified(server) ? Math.min(position, of(server).offset()) : position;
    }

    /// Returns this LSN with the timeline on which the server has the WAL before it.
    public static WalPosition positionAt(Report server, long lsn) {
        for (WalPosition end : server.details().history()) {
            if (lsn <= end.offset()) {
                return new WalPosition(end.timeline(), lsn);
            }
        }
        return new WalPosition(server.timeline(), lsn);
    }

    /// Returns the report that a server would have if its WAL ended at an earlier position.
    public static Report truncated(Report server, WalPosition end) {
        List<WalPosition> history =
                server.details().history().stream()
                        .filter(it -> it.timeline() < end.timeline())
                        .toList();
        return new Report(
                server.backend(),
                server.state(),
                server.systemId(),
                end,
                server.server(),
                server.trouble(),
                server.details().withHistory(history));
    }

    /// Returns the report with only the WAL that the server can replay.
    public static Report replayable(Report server) {
        return isDamaged(server)
                ? truncated(server, positionAt(server, server.server().replayed()))
                : server;
    }

    /// Whether one server has every complete record of another one, including any beyond a damaged record.
    public static boolean hasRecordsOf(Report server, Report other) {
        return !isUnknown(other)
                && server.hasAllOf(isVerified(other) ? truncated(other, of(other)) : other);
    }
}
