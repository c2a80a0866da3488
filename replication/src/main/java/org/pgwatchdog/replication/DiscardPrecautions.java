package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.ArchiveStatus;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.member.RecordStore;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.StepFailure;

/// Applies the [RebuildRules] before the files of a server are destroyed. Blocks.
///
/// @param forced whether the operator accepts the loss of commits that only this server has
record DiscardPrecautions(
        ManagedServer database,
        ClusterServers databases,
        Cluster cluster,
        StandbyActions.Basis basis,
        boolean forced) {
    /// The primary's node removes a stopped standby from the record as soon as the other standbys have its commits.
    private static final Duration RELEASE = Duration.ofSeconds(60);

    private static final Duration PAUSE = Duration.ofMillis(200);

    /// Refuses what is already known to be unsafe, so that a refusal does not stop the server.
    void checkRunning(Map<Integer, String> names) throws StepFailure {
        ClusterRecord record = databases.records().read();
        if (record.isUnknown()) {
            throw refusal(
                    "too few nodes answer to read the cluster record", "see pgwatchdog status");
        }
        Report primary = primary().report();
        if (basis.own().timeline() > 0) {
            boolean _ = losesCommits(record, basis.own(), primary);
        }
        List<String> others =
                databases.lookAtAll().values().stream()
                        .filter(one ->
                                one.backend() != backend() && one.streamsFrom(primary.backend()))
                        .map(one -> names.getOrDefault(one.backend(), ""))
                        .toList();
        SynchronousMode mode = databases.limits().synchronous();
        if (RebuildRules.blocksCommits(mode, primary, database.member().name(), others)) {
            throw refusal(
                    "the primary cannot commit without this synchronous standby",
                    "start another standby, or "
                            + (mode == SynchronousMode.STRICT
                                    ? "set replication_synchronous = on"
                                    : "remove this one from synchronous_standby_names"));
        }
    }

    /// Stops the server, waits until no failover would rely on it, and compares its final WAL with the primary's.
    ///
    /// @return the position after which its WAL must be saved; empty if there is nothing to save
    Optional<WalPosition> stopAndCheck() throws StepFailure, IOException {
        LocalServer server = database.installedServer();
        if (server.runs()) {
            server.stop();
        }
        ClusterRecord record = awaitRelease();
        Report own = stoppedReport(server);
        Reply source = primary();
        boolean loses = losesCommits(record, own, source.report());
        if (!own.systemId().equals(source.report().systemId())) {
            return Optional.empty();
        }
        return loses
                        || !new ArchiveStatus(server.data())
                                .readyUpTo(own.position().offset())
                                .isEmpty()
                ? Optional.of(
                        RebuildRules.divergence(record, own, source.report(), source.history()))
                : Optional.empty();
    }

    private Report stoppedReport(LocalServer server) {
        try {
            if (server.isHalfRewound() || server.data().isEmpty()) {
                return Report.of(backend(), Report.State.EMPTY);
            }
            return RebuildRules.ofFiles(
                    backend(), server.data().control().systemId(), server.storedWal());
        } catch (IOException _) {
            return Report.unknown(backend());
        }
    }

    /// Fails instead of returning true unless the operator accepts the loss.
    private boolean losesCommits(ClusterRecord record, Report own, Report primary)
            throws StepFailure {
        // In a recycled segment, a standby's WAL can seem to go a little beyond what it has
        // received.
        boolean followed =
                basis.own().streamsFrom(primary.backend())
                        && primary.hasAllOf(basis.own())
                        && own.timeline() == primary.timeline()
                        && !RebuildRules.isForked(record, own, primary);
        Optional<String> reason =
                followed ? Optional.empty() : RebuildRules.uniqueCommits(record, own, primary);
        if (reason.isPresent() && !forced) {
            throw refusal(
                    "the server may have commits that no other server has: " + reason.get(),
                    "save the data that you need, and repeat the command with --force");
        }
        return reason.isPresent();
    }

    /// A version that has only been read may never take effect, so it is written again.
    private ClusterRecord awaitRelease() throws StepFailure {
        RecordStore records = databases.records();
        TimeLimit limit = new TimeLimit(RELEASE);
        do {
            int primary = primary().report().backend();
            ClusterRecord record = records.read();
            if (record.isInUse() && RebuildRules.isReleased(record, backend(), primary)) {
                record = records.replace(record, record);
            }
            if (RebuildRules.isReleased(record, backend(), primary)) {
                return record;
            }
        } while (!limit.spent() && Waits.sleep(PAUSE));
        throw refusal(
                "the cluster still relies on this server as a synchronous standby",
                "repeat the command when the other standbys have caught up");
    }

    /// Fails unless the primary is the same as at the beginning, and no failover has begun.
    private Reply primary() throws StepFailure {
        Report before = basis.primary();
        Reply reply = databases.send(Order.of(Order.Kind.INSPECT, before.backend()));
        ClusterView view = cluster.view();
        if (!reply.report().is(Report.State.PRIMARY)
                || reply.report().timeline() != before.timeline()
                || !view.inTouch()
                || view.primary() != before.backend()
                || database.failoverOrders() != basis.failoverOrders()) {
            throw refusal("the primary has changed or does not answer", "see pgwatchdog status");
        }
        return reply;
    }

    private int backend() {
        return database.member().backend();
    }

    private static StepFailure refusal(String reason, String remedy) {
        return new StepFailure(
                Trouble.Code.STEP_FAILED, "nothing was deleted, because " + reason, remedy);
    }
}
