package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.planned.Preparation;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;

/// An operator's change of the primary, on the leader: checks the conditions once more, then has the cluster do it. Blocks.
record Switchover(ClusterServers databases, Cluster cluster, SwitchoverProgress progress) {
    /// How long the answer waits for the old primary to follow.
    private static final Duration RETURN = Duration.ofSeconds(20);

    /// How long it then waits for the leader's Pgpool-II, which can close a new connection until it has changed its backends.
    private static final Duration POOL_CHANGE = Duration.ofSeconds(10);

    /// How long the leader itself waits for a standby. The shutdown unit of earlier releases gives up after a minute.
    private static final Duration OWN_PREPARATION = Duration.ofSeconds(30);

    /// How long a switchover lets other events go first. Each attachment takes seconds if the primary is at another site.
    private static final Duration OTHER_EVENTS = Duration.ofSeconds(10);

    /// Longer than the core needs to pass the next queued event to the bridge.
    private static final Duration BETWEEN_EVENTS = Duration.ofMillis(100);

    /// How the part of this node has ended.
    sealed interface Outcome {
        record Ended(Reply reply) implements Outcome {}

        /// The node that leads after the attempt must carry out this request.
        record HandedOver(Order request) implements Outcome {}
    }

    /// Prepares a request whose sender has not done that. A sender of an earlier release waits only for a fixed time, after which
    /// the operator no longer expects a change.
    static Request prepare(Request request, Function<Order, Reply> node) throws StepFailure {
        TimeLimit sender = new TimeLimit(request.order().kind().limit());
        try {
            Order prepared =
                    new Preparation(
                                    node,
                                    _ -> {},
                                    OWN_PREPARATION,
                                    request instanceof Request.Leave)
                            .prepare(request.order());
            if (sender.spent()) {
                throw StepFailure.of("the checkpoint has taken too long; repeat the command");
            }
            return Request.of(prepared);
        } catch (Preparation.Failure e) {
            throw new StepFailure(e.trouble());
        }
    }

    /// @param request a prepared [Order.Kind#SWITCH_OVER], or [Order.Kind#LEAVE] if the host of the primary is shutting down
    Outcome run(Request.Handover request) throws StepFailure {
        if (isTakenOver(request.primary(), request.successor())) {
            return execute(request, request.primary(), request.successor());
        }
        Reply check = new SwitchoverCheck(databases, cluster, request).run();
        Reply.LastPrimary primary = check.lastPrimary();
        if (primary == null) {
            return new Outcome.Ended(check);
        }
        if (check.busy()) {
            throw StepFailure.of(check.text() + "; see pgwatchdog status");
        }
        int old = primary.report().backend();
        int successor = check.report().backend();
        return cluster.handOverForSwitchover(old, successor)
                ? new Outcome.HandedOver(request.preparedFor(old, successor).order())
                : execute(request, old, successor);
    }

    /// Clients are already waiting, so only the two servers are checked again. A third one could delay the check for seconds.
    private boolean isTakenOver(int old, int successor) {
        if (!cluster.takeOverSwitchover(old, successor)) {
            return false;
        }
        ClusterView view = cluster.view();
        return view.primary() == old
                && view.isAttached(successor)
                && !cluster.isInMaintenance()
                && databases.look(old).is(Report.State.PRIMARY)
                && databases.look(successor).streamsFrom(old);
    }

    private Outcome execute(Request.Handover request, int old, int successor) throws StepFailure {
        awaitOtherEvents();
        progress.reset();
        Optional<String> refusal = cluster.switchOver(successor);
        if (refusal.isPresent() && !succeedsLater(old, successor)) {
            throw StepFailure.of(refusal.get());
        }
        if (!databases.look(successor).is(Report.State.PRIMARY)) {
            throw StepFailure.of(
                    "backend " + successor + " has not become the primary; see pgwatchdog events");
        }
        return new Outcome.Ended(done(old, successor, !request.leaves()));
    }

    /// Clients would be held while the request waits in the leader's queue.
    private void awaitOtherEvents() {
        var time = new TimeLimit(OTHER_EVENTS);
        boolean isBusy = cluster.isChangingBackends();
        while (isBusy && Polling.until(time.remaining(), () -> !cluster.isChangingBackends())) {
            isBusy = Waits.sleep(BETWEEN_EVENTS) && !time.spent() && cluster.isChangingBackends();
        }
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
}
