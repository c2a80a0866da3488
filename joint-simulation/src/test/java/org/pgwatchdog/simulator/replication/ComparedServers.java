package org.pgwatchdog.simulator.replication;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.timeline.WalContents;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;

/// Three servers without daemons, real or simulated, whose behavior is compared. Their LSNs differ, so positions are compared as the
/// lists of the commits that they include.
public interface ComparedServers {
    Set<Flag> FLAGS = Set.of(Flag.REPLAY_PAUSED, Flag.RECOVERY_TARGET, Flag.REPLAYS_FILES);

    /// For each commit so far, a position that a server reaches only together with that commit.
    List<WalPosition> commits();

    /// What `ServerSession.report` returns; the state is unknown if the server does not answer.
    Report report(int server);

    WalContents walContents(int server);

    /// The number of commits that are waiting for a standby.
    long waitingCommits(int server) throws IOException;

    /// Whether any server has ended in a PANIC.
    boolean hasPanicked() throws IOException;

    /// Describes what each server shows.
    default List<String> describe() throws IOException {
        return List.of(describe(0), describe(1), describe(2), hasPanicked() ? "PANIC" : "");
    }

    private String describe(int server) throws IOException {
        Report report = report(server);
        if (!report.answers()) {
            return "down";
        }
        if (report.is(Report.State.PRIMARY)) {
            return position(report, report.timeline())
                    + ", setting '"
                    + report.server().synchronousNames()
                    + "', waiting "
                    + waitingCommits(server);
        }
        WalPosition replayed = WalEnd.positionAt(report, report.server().replayed());
        WalContents.Extent disk =
                walContents(server).afterReplay(replayed, report.position().offset());
        // A paused standby may also have a record of the background writer before the damage.
        String damage =
                (walContents(server).isIntact(replayed.offset(), disk.end()) ? "" : " damaged")
                        + (disk.damaged() && !report.has(Flag.REPLAY_PAUSED)
                                ? " at the next record"
                                : "")
                        + (disk.split() ? " and a split record" : "");
        // With a split record, only recent minor releases keep a WAL receiver that waits for the
        // next
        // segment, and SQL then shows the timeline that it has requested.
        boolean mayWait = disk.split() && !report.receiver().streams();
        return position(report, mayWait ? disk.end().timeline() : report.timeline())
                + ", replayed %s, on disk %s%s, source %d, receiver %s, %s"
                        .formatted(
                                commitsUpTo(replayed, report.details().history()),
                                commitsUpTo(disk.end(), disk.history()),
                                damage,
                                report.receiver().source(),
                                mayWait ? "not streaming" : report.receiver().activity(),
                                report.details().flags().stream()
                                        .filter(FLAGS::contains)
                                        .sorted()
                                        .toList());
    }

    private String position(Report report, long timeline) {
        return "%s on timeline %d with %s"
                .formatted(
                        report.state(),
                        timeline,
                        commitsUpTo(
                                new WalPosition(timeline, report.position().offset()),
                                report.details().history()));
    }

    private List<Integer> commitsUpTo(WalPosition end, List<WalPosition> history) {
        Report wal =
                WalEnd.truncated(Report.unknown(-1).with(Details.NONE.withHistory(history)), end);
        return IntStream.range(0, commits().size())
                .filter(index -> Epoch.reaches(wal, commits().get(index)))
                .boxed()
                .toList();
    }
}
