package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Fitness;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Upkeep;

/// An operator's change of the primary, on the leader: makes sure that it will be short, then has the cluster do it. Blocks.
record Switchover(Databases databases, Cluster cluster, SwitchoverProgress progress) {
    /// How long the answer waits for the old primary to follow.
    private static final Duration RETURN = Duration.ofSeconds(20);

    /// How long it then waits for the leader's Pgpool-II, which can close a new connection until it has changed its backends.
    private static final Duration POOL_CHANGE = Duration.ofSeconds(10);

    /// @param wanted negative for the standby with the highest priority that has replayed most
    /// @param oldReturns false if the host of the old primary is shutting down
    Reply run(int wanted, boolean oldReturns) throws StepFailure {
        ClusterView view = cluster.view();
        SortedMap<Integer, Report> reports = databases.lookAtAll();
        if (cluster.isInMaintenance() || MaintenanceMode.isReported(reports.values())) {
            throw StepFailure.of(MaintenanceMode.OBSTACLE);
        }
        Report primary = reports.get(view.primary());
        if (primary == null || !primary.is(Report.State.PRIMARY)) {
            throw StepFailure.of(
                    "no primary answers; to promote a standby anyway, run: pgwatchdog database promote");
        }
        int old = primary.backend();
        if (old == wanted) {
            return Reply.done(old, "backend " + old + " is already the primary");
        }
        if (!cluster.hasDaemon(old)) {
            throw StepFailure.of(
                    "no pgwatchdog runs on the primary's host, so the primary cannot be shut down;"
                            + " stop PostgreSQL there, and a standby will be promoted");
        }
        Optional<Trouble> broken = primary.details().warning(Trouble.Code.CONFIGURATION_ERROR);
        if (broken.isPresent() && oldReturns) {
            throw StepFailure.of(
                    "backend " + old + " cannot be restarted as a standby: " + broken.get());
        }
        // A host that shuts down cannot wait, and a refusal would only turn this into a failover.
        Evidence evidence =
                cluster.evidence()
                        .map(source -> oldReturns ? source.fresh() : source.last())
                        .orElse(Evidence.NONE);
        int successor =
                choose(
                        staying(candidates(view, primary, reports.values(), wanted)),
                        evidence,
                        oldReturns);
        checkpoint(primary, evidence);
        progress.reset();
        Optional<String> refusal = cluster.switchOver(successor);
        if (refusal.isPresent() && !succeedsLater(old, successor)) {
            throw StepFailure.of(refusal.get());
        }
        if (!databases.look(successor).is(Report.State.PRIMARY)) {
            throw StepFailure.of(
                    "backend " + successor + " has not become the primary; see pgwatchdog events");
        }
        return done(old, successor, oldReturns);
    }

    /// The bridge answers every caller within a fixed time, but continues the switchover.
    private boolean succeedsLater(int old, int successor) {
        return progress.await(Duration.ZERO, () -> cluster.view().primary() != old)
                && cluster.view().primary() == successor;
    }

    private Reply done(int old, int successor, boolean oldReturns) {
        if (!oldReturns) {
            return Reply.done(successor, "backend " + successor + " is the primary now");
        }
        boolean back =
                Polling.until(
                        RETURN,
                        () ->
                                cluster.view().isAttached(old)
                                        && databases.look(old).streamsFrom(successor));
        boolean served = Polling.until(POOL_CHANGE, () -> !cluster.isPoolBehind());
        return Reply.done(
                successor,
                "backend "
                        + successor
                        + " is the primary now; backend "
                        + old
                        + (back ? " follows it" : " does not follow it yet")
                        + (served ? "" : "; the leader's Pgpool-II is still changing its backends")
                        + (back && served ? "" : "; see pgwatchdog status"));
    }

    /// Shortens the shutdown checkpoint, for which clients wait. On a full disk, a checkpoint crashes the server. That does no
    /// harm during the shutdown, when the sessions have ended and the standbys have received their WAL.
    private void checkpoint(Report primary, Evidence evidence) throws StepFailure {
        if (primary.trouble().code() != Trouble.Code.DISK_FULL
                && !evidence.hasFullDisk(primary.backend())) {
            Reply _ = databases.send(Order.checkpoint(primary.backend())).orThrow();
        }
    }

    /// Leaves out the standbys whose hosts are shutting down. Such a successor would have to be replaced again at once.
    private List<Integer> staying(List<Integer> candidates) throws StepFailure {
        List<Reply> replies =
                Task.each(
                        "order",
                        candidates,
                        candidates.size(),
                        id -> databases.askNode(Order.of(Order.Kind.IS_LEAVING, id)));
        List<Integer> staying =
                candidates.stream()
                        .filter(id -> replies.get(candidates.indexOf(id)).text().isEmpty())
                        .toList();
        if (staying.isEmpty()) {
            throw StepFailure.of(
                    "the hosts of all standbys that could be promoted are shutting down");
        }
        return staying;
    }

    private static int choose(List<Integer> candidates, Evidence evidence, boolean mayRefuse)
            throws StepFailure {
        int best =
                candidates.stream()
                        .filter(id -> evidence.objectionToSwitchover(id).isEmpty())
                        .findFirst()
                        .orElse(candidates.getFirst());
        Trouble objection = evidence.objectionToSwitchover(best).orElse(Trouble.NONE);
        if (mayRefuse && !objection.isNone()) {
            throw new StepFailure(
                    objection.code(),
                    "a switchover to backend " + best + " is not safe: " + objection.cause(),
                    objection.remedy());
        }
        return best;
    }

    /// The standbys that could be promoted quickly, the best first; at least one.
    private List<Integer> candidates(
            ClusterView view, Report primary, Collection<Report> reports, int wanted)
            throws StepFailure {
        List<Report> streaming =
                reports.stream()
                        .filter(one -> wanted < 0 || one.backend() == wanted)
                        .filter(one ->
                                view.isAttached(one.backend())
                                        && one.streamsFrom(primary.backend())
                                        && one.lagBehind(primary) <= Upkeep.LAG_MAX)
                        .sorted(
                                Comparator.comparingInt((Report one) ->
                                                -databases.limits().rankOf(one.backend()))
                                        .thenComparingInt(
                                                one -> LogicalSlots.missingOn(one, primary).size())
                                        .thenComparingLong(one -> one.lagBehind(primary)))
                        .toList();
        if (streaming.isEmpty()) {
            throw StepFailure.of(
                    (wanted < 0 ? "there is no" : "backend " + wanted + " is not an")
                            + " attached standby that streams and is less than "
                            + (Upkeep.LAG_MAX >> 20)
                            + " MB behind; see pgwatchdog status");
        }
        List<Integer> fit =
                streaming.stream()
                        .filter(one -> objection(one, primary).isEmpty())
                        .map(Report::backend)
                        .toList();
        if (!fit.isEmpty()) {
            return fit;
        }
        Report best = streaming.getFirst();
        throw StepFailure.of(
                "backend "
                        + best.backend()
                        + " cannot be promoted: "
                        + objection(best, primary).orElseThrow());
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
