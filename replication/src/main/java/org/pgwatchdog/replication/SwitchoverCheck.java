package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.fitness.ReportFindings;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.planned.CatchUp;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Fitness;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousSet;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;

/// Checks on the leader whether a switchover would be safe and short, and chooses the successor. Changes nothing. Blocks for a
/// few seconds.
///
/// @param request names the expected primary and the wanted successor, if any. For a host that leaves, the latter is only a
///     preference
record SwitchoverCheck(ClusterServers databases, Cluster cluster, Request.Handover request) {
    /// A standby has caught up if it replays the primary's current WAL within this time, at whatever rate the primary writes.
    private static final Duration LAG_MAX = Duration.ofSeconds(2);

    /// The same for the last check, so that a small fluctuation does not waste the preparation.
    private static final Duration FINAL_LAG_MAX = Duration.ofSeconds(5);

    /// The primary's LSN can include WAL that it has not flushed, and therefore not sent.
    private static final long UNSENT_BYTES = 1 << 20;

    /// Returns the reply that [Order.Kind#CHECK_SWITCHOVER] describes.
    Reply run() throws StepFailure {
        ClusterView view = cluster.view();
        int old = view.primary();
        SortedMap<Integer, Report> reports = databases.lookAtAll();
        if (cluster.isInMaintenance() || MaintenanceMode.isReported(reports.values())) {
            throw StepFailure.of(MaintenanceMode.OBSTACLE);
        }
        if (request.primary() >= 0 && request.primary() != old) {
            throw StepFailure.of(
                    "backend "
                            + request.primary()
                            + " is no longer the primary; see pgwatchdog status");
        }
        Report primary = reports.getOrDefault(old, Report.unknown(old));
        if (request.primary() >= 0 && primary.is(Report.State.UNKNOWN)) {
            return reply(primary, Report.unknown(-1), "the primary does not answer");
        }
        if (!primary.is(Report.State.PRIMARY)) {
            throw StepFailure.of(
                    "no primary answers; to promote a standby anyway, run: pgwatchdog database promote");
        }
        if (old == wanted()) {
            return Reply.done(old, "backend " + old + " is already the primary");
        }
        checkPrimary(primary);

        Evidence evidence =
                cluster.evidence()
                        .map(source -> checksHosts() ? source.fresh() : source.last())
                        .orElse(Evidence.NONE);
        return chooseSuccessor(
                view,
                evidence.hasFullDisk(old)
                        ? primary.with(new Trouble(Trouble.Code.DISK_FULL, "its disk is full", ""))
                        : primary,
                safe(
                        staying(
                                candidates(
                                        view,
                                        primary,
                                        reports.values().stream().map(evidence::mark).toList()),
                                view,
                                primary),
                        evidence));
    }

    private boolean checksHosts() {
        return switch (request) {
            case Request.CheckSwitchover check -> check.checksHosts();
            case Request.CheckLeave check -> check.checksHosts();
            case Request.SwitchOver _, Request.Leave _ -> false;
        };
    }

    private int wanted() {
        return request.leaves() ? -1 : request.successor();
    }

    private void checkPrimary(Report primary) throws StepFailure {
        if (!cluster.hasDaemon(primary.backend())) {
            throw StepFailure.of(
                    "no pgwatchdog runs on the primary's host, so the primary cannot be shut down;"
                            + " stop PostgreSQL there, and a standby will be promoted");
        }
        Optional<Trouble> broken = primary.details().warning(Trouble.Code.CONFIGURATION_ERROR);
        if (broken.isPresent() && !request.leaves()) {
            throw StepFailure.of(
                    "backend "
                            + primary.backend()
                            + " cannot be restarted as a standby: "
                            + broken.get());
        }
    }

    private Reply chooseSuccessor(ClusterView view, Report primary, List<Report> candidates) {
        List<Report> serving =
                candidates.stream().filter(one -> serves(one, view, primary)).toList();
        TimeLimit time =
                new TimeLimit(request instanceof Request.SwitchOver ? FINAL_LAG_MAX : LAG_MAX);
        for (Report one : serving) {
            if (hasReplayed(one, primary)
                    || Polling.until(
                            time.remaining(),
                            () -> hasReplayed(databases.look(one.backend()), primary))) {
                awaitSynchronousSetting(one, time);
                return reply(primary, one, "");
            }
        }
        Report nearest =
                Collections.min(
                        serving.isEmpty() ? candidates : serving,
                        Comparator.comparingLong(one -> one.lagBehind(primary)));
        String name = "backend " + nearest.backend();
        if (serving.isEmpty()) {
            return reply(primary, nearest, name + " is not yet an attached standby that streams");
        }
        // The sender has waited as long as it could, and a failover would need the same replay.
        return reply(
                primary,
                nearest,
                request instanceof Request.Leave
                        ? ""
                        : name + " has not caught up with the primary");
    }

    /// A standby that has just begun to stream can still have the `synchronous_standby_names` of a primary. If it were promoted
    /// with that setting, no other server could replace it at first.
    private void awaitSynchronousSetting(Report successor, TimeLimit time) {
        if (!wouldBeReplaceable(successor)) {
            boolean _ =
                    Polling.until(
                            time.remaining(),
                            () -> wouldBeReplaceable(databases.look(successor.backend())));
        }
    }

    /// Also true if no setting could achieve that.
    private boolean wouldBeReplaceable(Report successor) {
        ClusterRecord record = databases.records().local();
        Map<Integer, String> names = databases.names();
        return !record.isInUse()
                || !record.forked().isEmpty()
                || SynchronousSet.standbySetting(
                                successor.backend(),
                                databases
                                        .roster()
                                        .current()
                                        .limitsForCommitsOf(successor.backend()),
                                names)
                        .isEmpty()
                || !record.promoting(successor, names).standbys().isEmpty();
    }

    private static Reply reply(Report primary, Report successor, String reasonToWait) {
        return new Reply(
                Trouble.NONE,
                reasonToWait,
                successor,
                WalHistory.NONE,
                0,
                !reasonToWait.isEmpty(),
                new Reply.LastPrimary(primary, 0));
    }

    private static boolean hasReplayed(Report standby, Report primary) {
        return standby.answers() && standby.lagBehind(primary) <= UNSENT_BYTES;
    }

    private static boolean serves(Report standby, ClusterView view, Report primary) {
        return view.isAttached(standby.backend()) && standby.streamsFrom(primary.backend());
    }

    private boolean isAboutToServe(Report standby) {
        return CatchUp.isExpected(standby)
                && !databases.records().local().detached().contains(standby.backend());
    }

    /// The standbys that could be promoted now or soon, the best first; at least one.
    private List<Report> candidates(ClusterView view, Report primary, Collection<Report> reports)
            throws StepFailure {
        List<Report> standbys =
                reports.stream()
                        .filter(one -> wanted() < 0 || one.backend() == wanted())
                        .filter(one -> serves(one, view, primary) || isAboutToServe(one))
                        .sorted(
                                Comparator.comparingInt((Report one) ->
                                                -databases.limits().rankOf(one.backend()))
                                        .thenComparingInt(
                                                one -> LogicalSlots.missingOn(one, primary).size())
                                        .thenComparing(one -> one.backend() != request.successor())
                                        .thenComparing(one ->
                                                !ReportFindings.isFullySuitable(one, primary))
                                        .thenComparing(
                                                one -> !databases.savesLeaderMove(one.backend()))
                                        .thenComparingLong(one -> one.lagBehind(primary)))
                        .toList();
        if (standbys.isEmpty()) {
            throw noStandby();
        }
        List<Report> fit =
                standbys.stream().filter(one -> objection(one, primary).isEmpty()).toList();
        if (fit.isEmpty()) {
            Report best = standbys.getFirst();
            throw StepFailure.of(
                    "backend "
                            + best.backend()
                            + " cannot be promoted: "
                            + objection(best, primary).orElseThrow());
        }
        // This is the last chance for a host that leaves, so it cannot wait for a better standby.
        List<Report> serving = fit.stream().filter(one -> serves(one, view, primary)).toList();
        return request instanceof Request.Leave && !serving.isEmpty() ? serving : fit;
    }

    private StepFailure noStandby() {
        return StepFailure.of(
                (wanted() < 0 ? "there is no" : "backend " + wanted() + " is not an")
                        + " attached standby that streams; see pgwatchdog status");
    }

    /// Leaves out the standbys whose hosts are shutting down. Such a successor would have to be replaced again at once.
    private List<Report> staying(List<Report> candidates, ClusterView view, Report primary)
            throws StepFailure {
        List<Reply> replies =
                Task.each(
                        "order",
                        candidates,
                        candidates.size(),
                        one -> databases.askNode(Order.of(Order.Kind.IS_LEAVING, one.backend())));
        List<Report> staying =
                candidates.stream()
                        .filter(one -> replies.get(candidates.indexOf(one)).text().isEmpty())
                        .toList();
        if (staying.isEmpty()) {
            throw candidates.stream().anyMatch(one -> serves(one, view, primary))
                    ? StepFailure.of(
                            "the hosts of all standbys that could be promoted are shutting down")
                    : noStandby();
        }
        return staying;
    }

    /// Leaves out the standbys that have failed a readiness check. A host that shuts down is not refused, because that would only
    /// turn its switchover into a failover.
    private List<Report> safe(List<Report> candidates, Evidence evidence) throws StepFailure {
        List<Report> safe =
                candidates.stream()
                        .filter(one -> evidence.objectionToSwitchover(one.backend()).isEmpty())
                        .toList();
        if (!safe.isEmpty() || (request.leaves() && !checksHosts())) {
            return safe.isEmpty() ? candidates : safe;
        }
        int best = candidates.getFirst().backend();
        Trouble objection = evidence.objectionToSwitchover(best).orElseThrow();
        throw new StepFailure(
                objection.code(),
                "a switchover to backend " + best + " is not safe: " + objection.cause(),
                objection.remedy());
    }

    /// A failover would overcome these warnings, at a cost that a planned change need not have.
    private static Optional<String> objection(Report standby, Report primary) {
        return Fitness.objection(standby, primary)
                .or(() ->
                        Stream.of(
                                        Trouble.Code.REPLAY_PAUSED,
                                        Trouble.Code.REPLAY_BLOCKED,
                                        Trouble.Code.CONFIGURATION_ERROR)
                                .flatMap(code -> standby.details().warning(code).stream())
                                .map(Trouble::toString)
                                .findFirst());
    }
}
