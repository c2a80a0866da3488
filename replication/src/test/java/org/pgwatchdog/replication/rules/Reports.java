package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Set;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Promotions;
import org.pgwatchdog.replication.report.Circumstances;
import org.pgwatchdog.replication.report.Replay;
import org.pgwatchdog.replication.rules.Report.Activity;
import org.pgwatchdog.replication.rules.Report.Receiver;
import org.pgwatchdog.replication.rules.Report.State;

/// Reports and views for the tests of the rules.
final class Reports {
    static final Report NO_REPORT = silent(-1);

    private Reports() {}

    static ClusterView view(int primary, Integer... attached) {
        return new ClusterView(true, false, primary, Set.of(attached));
    }

    static Report silent(int backend) {
        return Report.of(backend, State.UNKNOWN);
    }

    static Report primary(int backend, int timeline, long offset) {
        return running(backend, State.PRIMARY, new WalPosition(timeline, offset), Receiver.NONE);
    }

    static Report cutOff(int backend, int timeline, long offset) {
        return running(backend, State.STANDBY, new WalPosition(timeline, offset), Receiver.NONE);
    }

    static Report streaming(int backend, int timeline, long offset, int source) {
        Receiver receiver = new Receiver(source, Activity.STREAMING, Slots.of(backend), true);
        return running(backend, State.STANDBY, new WalPosition(timeline, offset), receiver);
    }

    /// A standby that is pointed at a source, and gets nothing.
    static Report waiting(int backend, int timeline, long offset, int source) {
        Receiver receiver = new Receiver(source, Activity.ABSENT, Slots.of(backend), true);
        return running(backend, State.STANDBY, new WalPosition(timeline, offset), receiver);
    }

    static Report down(int backend, State state, int timeline, long offset) {
        return new Report(
                backend,
                state,
                "7",
                new WalPosition(timeline, offset),
                Report.Server.UNKNOWN,
                Trouble.NONE);
    }

    /// The same server on a timeline that branched off from this one at that LSN.
    static Report after(int timeline, long switchPoint, Report report) {
        return report.with(
                report.details().withHistory(List.of(new WalPosition(timeline, switchPoint))));
    }

    /// The same server with this much WAL left to replay.
    static Report replaying(long backlog, long bytesPerSecond, long idleSeconds, Report report) {
        long replayed = report.position().offset() - backlog;
        Report.Server server =
                report.answers()
                        ? new Report.Server(
                                17,
                                replayed,
                                report.receiver(),
                                report.server().synchronousNames(),
                                List.of())
                        : report.server();
        Replay replay =
                new Replay(
                        replayed,
                        report.answers() ? 0 : backlog,
                        bytesPerSecond,
                        true,
                        idleSeconds * 1000);
        Details details = report.details().with(report.details().measurements().with(replay));
        return new Report(
                report.backend(),
                report.state(),
                "7",
                report.position(),
                server,
                Trouble.NONE,
                details);
    }

    static Report ofOtherDatabase(Report report) {
        return new Report(
                report.backend(),
                report.state(),
                "8",
                report.position(),
                report.server(),
                Trouble.NONE);
    }

    static Report flagged(Details.Flag flag, Report report) {
        return report.with(report.details().with(flag));
    }

    static Report synchronous(String names, Report report) {
        return with(report, names, List.of());
    }

    static Report with(Report report, String names, List<Report.Slot> slots) {
        Report.Server server =
                new Report.Server(17, report.position().offset(), report.receiver(), names, slots);
        return new Report(
                report.backend(), report.state(), "7", report.position(), server, Trouble.NONE);
    }

    private static Report running(
            int backend, State state, WalPosition position, Receiver receiver) {
        Report.Server server = new Report.Server(17, position.offset(), receiver, "", List.of());
        return new Report(backend, state, "7", position, server, Trouble.NONE);
    }

    /// The circumstances of a node that has had no quorum for a long time since it saw this primary.
    static Circumstances afterMissedWrites(Report lastPrimary, ClusterRecord record) {
        return new Circumstances(
                false,
                false,
                false,
                false,
                lastPrimary,
                false,
                /* missedWrites= */ true,
                record,
                Promotions.NONE,
                _ -> true,
                _ -> false);
    }
}
