package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.database.DivergedWal;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.epoch.ForcedFields;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.StepFailure;

/// The precautions for the server of a member that a forced change has declared lost, until it has followed the primary again. Its
/// site may have gone on by itself. Blocks, with a limit.
record ReturningMember(ManagedServer database, ClusterServers databases) {
    /// The warnings about discarded commits in these reports.
    static List<Forecast.Warning> warningsAmong(List<Report> reports) {
        return reports.stream()
                .flatMap(one ->
                        one.details().warning(Trouble.Code.COMMITS_DISCARDED).stream()
                                .map(trouble -> new Forecast.Warning(one.backend(), trouble)))
                .toList();
    }

    boolean isLost() {
        return lostAt(databases.records().known()) > 0;
    }

    private long lostAt(FullRecord record) {
        return record.members().find(database.member().backend()).map(Member::lostAt).orElse(0L);
    }

    /// Fails unless the WAL that this server seems to share with the primary is the same. Both sites can have begun a timeline with the
    /// same ID at the same LSN, and neither PostgreSQL nor `pg_rewind` would notice.
    void requireCommonWal(StandbyActions.Basis basis) throws StepFailure {
        Report own = basis.own();
        Report primary = basis.primary();
        if (!isLost() || own.streamsFrom(primary.backend())) {
            return;
        }
        if (own.timeline() == 0 || WalEnd.isUnknown(own)) {
            throw StepFailure.of(
                    "the server is left as it is, because the end of its WAL is unknown");
        }
        long common = basis.history().divergenceOf(own, primary);
        long timeline = WalEnd.positionAt(own, common).timeline();
        if (timeline <= ForcedFields.of(databases.records().known()).commonTimeline().orElse(1)) {
            return;
        }
        Reply reply = databases.send(new Request.WalChecksum(primary.backend(), common).order());
        if (!reply.succeeded()) {
            throw StepFailure.of(
                    "the server is left as it is, because its WAL could not be compared with the primary's: "
                            + reply.failure().cause());
        }
        String checksum = ownChecksum(own, common);
        if (checksum.isEmpty() || !checksum.equals(reply.text())) {
            throw new StepFailure(
                    Trouble.Code.SECOND_PRIMARY,
                    checksum.isEmpty() || reply.text().isEmpty()
                            ? "its site was declared lost, and the WAL that would show whether its timeline "
                                    + timeline
                                    + " is the primary's has been removed"
                            : "its site has written another timeline "
                                    + timeline
                                    + " than the primary's, so it is left as it is",
                    remedy(own));
        }
    }

    private String ownChecksum(Report own, long lsn) throws StepFailure {
        try {
            return new ServerQuestions(database).checksum(own.timeline(), lsn);
        } catch (IOException e) {
            throw StepFailure.of(e);
        }
    }

    /// Fails if the diverged WAL may have a commit from after the forced change, whose loss no operator has accepted. The time of a
    /// commit counts only on the timeline whose primary's clock was read.
    void requireNoLaterCommit(FullRecord record, Report own, long divergence) throws StepFailure {
        long lostAt = lostAt(record);
        boolean isCompared =
                ForcedFields.of(record).commonTimeline().orElse(0) == own.timeline()
                        && lostAt > Member.LOST_AT_ANY_TIME;
        if (lostAt > 0
                && new ServerQuestions(database)
                        .hasCommit(
                                divergence,
                                own,
                                isCompared ? Instant.ofEpochSecond(lostAt) : Instant.MIN)) {
            throw new StepFailure(
                    Trouble.Code.HAS_LOST_COMMITS,
                    "it may have commits from after the quorum was forced at another site, and is left as it is",
                    remedy(own));
        }
    }

    private static String remedy(Report own) {
        return "save the data that you need, then run: pgwatchdog database copy " + own.backend();
    }

    /// Whether a rewind would discard commits of a lost site.
    boolean losesCommits(StandbyActions.Basis basis) throws StepFailure {
        return isLost()
                && new ServerQuestions(database)
                        .hasCommit(
                                basis.history().divergenceOf(basis.own(), basis.primary()),
                                basis.own(),
                                Instant.MIN);
    }

    /// The warning that lasts until an operator has removed the copy of such commits.
    Trouble warning() {
        try {
            Optional<LocalServer> server = database.installed();
            return server.isEmpty()
                    ? Trouble.NONE
                    : server.get().lostCommits().map(this::warningAbout).orElse(Trouble.NONE);
        } catch (IOException _) {
            return Trouble.NONE; // The rewind has also named the copy in an event.
        }
    }

    private Trouble warningAbout(DivergedWal kept) {
        return new Trouble(
                Trouble.Code.COMMITS_DISCARDED,
                "the rewind after the forced quorum has discarded %s kB of WAL with commits after %s; a copy is in %s on host %s"
                        .formatted(
                                Math.ceilDiv(kept.divergedBytes(), 1 << 10),
                                kept.divergence(),
                                kept.directory(),
                                database.member().host()),
                "recover what you need as the file README there describes, and then remove that directory");
    }
}
