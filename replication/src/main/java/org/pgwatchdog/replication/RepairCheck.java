package org.pgwatchdog.replication;

import java.time.Instant;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.member.RecordStore;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Rollback;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.replication.step.StepFailure;

/// Checks that the primary has every commit that a server may have confirmed, before that server is rewound or replaced
/// automatically. It does not rely on the failover's comparison or on this node's copy of the record. Blocks.
record RepairCheck(ManagedServer database, ClusterServers databases, Cluster cluster) {
    /// Fails if the server must be left as it is.
    void requireNoLoss(StandbyActions.Basis basis) throws StepFailure {
        RecordStore records = databases.records();
        if (basis.own().is(Report.State.AWAITS_COPY) || !records.isRelevant()) {
            return;
        }
        FullRecord record = records.readFull();
        if (record.base().isUnknown() && records.local().isInUse()) {
            throw postponed("too few nodes answer to read the cluster record");
        }
        Report own = database.report();
        Reply source = databases.send(Order.of(Order.Kind.INSPECT, basis.primary().backend()));
        Report primary = source.report();
        if (!primary.is(Report.State.PRIMARY)) {
            throw postponed("the primary no longer answers");
        }
        if (RebuildRules.hasNoDatabase(own)) {
            return;
        }
        if (own.timeline() == 0 || WalEnd.isUnknown(own)) {
            throw postponed("the end of its WAL is unknown");
        }
        Trouble loss = Rollback.ofStandby(record.base(), own, primary);
        if (!loss.isNone()) {
            throw new StepFailure(loss);
        }
        if (record.base().isInUse() && !cluster.isInMaintenance()) {
            compare(record, own, primary, source.history());
        }
    }

    private void compare(FullRecord record, Report own, Report primary, WalHistory history)
            throws StepFailure {
        long recorded =
                record.epoch().isStored()
                        ? record.epoch().start().timeline()
                        : record.base().timeline();
        if (record.base().primary() != primary.backend() || recorded != primary.timeline()) {
            throw postponed(
                    "the cluster record does not name the current primary and its timeline yet");
        }
        if (record.promotions().isTwin(own, primary, history)) {
            throw postponed(
                    "it has written another timeline under an ID that the cluster has used too");
        }
        new ReturningMember(database, databases)
                .requireNoLaterCommit(record, own, history.divergenceOf(own, primary));
        boolean mayHaveConfirmed =
                record.promotions().mayHaveConfirmed(own) || !record.epoch().isReachedBy(primary);
        if (mayHaveConfirmed
                && new ServerQuestions(database)
                        .hasCommit(history.divergenceOf(own, primary), own, Instant.MIN)) {
            throw new StepFailure(
                    Trouble.Code.HAS_LOST_COMMITS,
                    "it may have acknowledged commits that the primary lacks, and is left as it is",
                    "save the data that you need; to accept the loss, run: pgwatchdog database promote --force --to "
                            + primary.backend());
        }
    }

    private static StepFailure postponed(String reason) {
        return StepFailure.of("the server is left as it is, because " + reason);
    }
}
