package org.pgwatchdog.replication.observation;

import java.io.IOException;
import java.util.Optional;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.database.timeline.WalContents;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a report the position of the WAL on the server's disk. SQL shows neither the WAL that a restarted standby has yet to replay,
/// nor whether the WAL that it has received is valid. Blocks, with a limit.
record DiskPosition(ServerControl server) {
    private static final Logger LOG = LoggerFactory.getLogger(DiskPosition.class);

    /// Completes the report of a server that does not answer.
    Report ofSilent(Report report) throws IOException {
        StoredWal wal = server.storedWal();
        Details details = report.details().withHistory(wal.history());
        if (wal.ofPrimary() && !report.is(Report.State.UNKNOWN)) {
            details = details.with(Flag.ISOLATED);
        }
        Optional<WalContents.Extent> extent = server.walContents().near(wal.end());
        return extent.isPresent()
                ? at(report, extent.get().end(), verified(details, extent.get()))
                : at(report, wal.end(), details);
    }

    /// Completes the report of a standby that does not stream. Without a WAL receiver, its position is final even during replay.
    Report ofIdleStandby(Report report) {
        WalPosition replayed = WalEnd.positionAt(report, report.server().replayed());
        try {
            if (!server.walContents().isReadable()) {
                return report; // SQL shows the end of the WAL when replay has reached it.
            }
            WalContents.Extent extent =
                    server.walContents().afterReplay(replayed, report.position().offset());
            Details details = verified(report.details(), extent);
            // SQL attributes a split record to the timeline that the WAL receiver has requested.
            WalPosition received =
                    extent.split()
                            ? new WalPosition(extent.end().timeline(), report.position().offset())
                            : report.position();
            WalPosition position = extent.end().compareTo(received) > 0 ? extent.end() : received;
            Report result =
                    position.equals(report.position())
                            ? report.with(details)
                            : at(report, position, details.withHistory(extent.history()));
            return report.has(Flag.REPLAYS_FILES) ? with(result, Report.Activity.ABSENT) : result;
        } catch (IOException e) {
            LOG.debug("could not read the WAL of backend {}", report.backend(), e);
            return unread(report);
        }
    }

    /// Marks the position of a standby that does not stream as [unknown][WalEnd#isUnknown].
    static Report unread(Report report) {
        return isIdleStandby(report) ? with(report, Report.Activity.BUSY) : report;
    }

    static boolean isIdleStandby(Report report) {
        return report.is(Report.State.STANDBY) && !report.receiver().streams();
    }

    private static Details verified(Details details, WalContents.Extent extent) {
        Details result =
                details.with(
                        details.measurements()
                                .with(new WalEnd(extent.end().offset(), extent.damaged())));
        return extent.split() ? result.with(Flag.SPLIT_RECORD) : result;
    }

    private static Report at(Report report, WalPosition position, Details details) {
        return new Report(
                report.backend(),
                report.state(),
                report.systemId(),
                position,
                report.server(),
                report.trouble(),
                details);
    }

    private static Report with(Report report, Report.Activity activity) {
        Report.Server before = report.server();
        Report.Receiver receiver = before.receiver();
        var after =
                new Report.Server(
                        before.version(),
                        before.replayed(),
                        new Report.Receiver(
                                receiver.source(), activity, receiver.slot(), receiver.managed()),
                        before.synchronousNames(),
                        before.slots());
        return new Report(
                report.backend(),
                report.state(),
                report.systemId(),
                report.position(),
                after,
                report.trouble(),
                report.details());
    }
}
