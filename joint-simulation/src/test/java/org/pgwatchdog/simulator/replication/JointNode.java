package org.pgwatchdog.simulator.replication;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.failover.Leadership;
import org.pgwatchdog.daemon.failover.LocalFencing;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.simulator.CoreCluster;

/// One process of a daemon in the joint simulation. It passes the effects of the real core to the drivers, as `EffectRouter`
/// does.
final class JointNode {
    private static final Duration HEARD = Duration.ofSeconds(1);

    final SimDaemon daemon;
    final CoreCluster.Node core;
    final SimBridgedPool bridge;
    final SimRoles roles;
    final SimPrimaryAddress address;
    final SimFollower follower;
    private final World world;
    private final SimFencedHost processes;
    private final LocalFencing fencing;

    /// The view is derived again only when the core has taken a step.
    private ClusterView view = ClusterView.OUT_OF_TOUCH;

    private @Nullable ClusterSnapshot viewed;

    JointNode(
            World world, SimDaemon daemon, CoreCluster.Node core, SimPgpool pool, SimFence fence) {
        this.world = world;
        this.daemon = daemon;
        this.core = core;
        this.bridge = new SimBridgedPool(world, daemon, core, pool);
        this.processes = new SimFencedHost(daemon, fence);
        this.fencing =
                new LocalFencing(
                        List.of(new PrimaryFence.Server(daemon.host.id, Path.of(""))),
                        () -> SimPrimaryAddress.time(world.now()),
                        this::report,
                        bridge::serverDied,
                        id -> !daemon.replication.wasToldToPromote(id),
                        Optional.of(daemon.replication.authority()));
        this.address = new SimPrimaryAddress(world, daemon, core, fencing::writePermission);
        fencing.onChange(address::review, () -> {});
        this.roles = new SimRoles(world, this);
        this.follower = new SimFollower(world, this, pool);
        bridge.beforeChange = follower::beforePoolChange;
        daemon.process.enter(this::start);
    }

    private void start() {
        if (world.changesMembers) {
            new SimMemberNode(daemon).start(core);
        }
        if (world.plan.fenced()) {
            fencing.start(processes);
            fencing.coreStarted();
        }
        daemon.replication.start();
    }

    private void report(Event event) {
        daemon.log(event.toString());
        core.offer(event);
    }

    void tick() {
        processes.look();
        address.tick();
    }

    /// Has this leader move the primary to a standby, as `database switchover` does after its preparation.
    void switchOver(int successor) {
        daemon.log("switches over to backend " + successor);
        var request = new Order(Order.Kind.SWITCH_OVER, view().primary(), successor, "", true);
        daemon.process.start(
                "operator",
                () -> {
                    Reply reply = daemon.replication.carryOut(request);
                    daemon.log(reply.succeeded() ? reply.text() : reply.failure().cause());
                });
    }

    void carryOut(Effect effect) {
        switch (effect) {
            case Effect.SyncBackends(var statuses) -> bridge.sync(statuses);
            case Effect.RoleChanged(var role, var known) -> bridge.roleChanged(role, known);
            case Effect.FailoverAnswered(var ticket, var result) ->
                    bridge.offer(new BridgeEvent.Answered(ticket, result));
            case Effect.RunFailover(var operation, var resume) ->
                    bridge.offer(new BridgeEvent.RunFailover(operation, resume));
            case Effect.RestoreQuarantined _ -> bridge.offer(new BridgeEvent.RestoreQuarantined());
            case Effect.ReviewFailover(int primary) -> bridge.review(primary);
            case Effect.ResubmitQuarantined _ -> bridge.resubmitQuarantined();
            case Effect.PermitPrimary(var backends, var until) -> {
                MonotonicTime end = SimPrimaryAddress.time(core.virtual(until));
                if (world.mutant.checksPermits()) {
                    long millis = core.virtual(until);
                    afterStep(() -> backends.forEach(id -> world.authority.permitted(id, millis)));
                }
                afterStep(() -> fencing.permit(backends, end));
            }
            case Effect.EndPrimary(int backend, boolean orderly) ->
                    afterStep(() -> fencing.end(backend, orderly));
            case Effect.ReadRecord question -> afterStep(() -> fencing.readRecord(question));
            case Effect.ResumePrimary(int backend) -> afterStep(() -> fencing.resume(backend));
            case Effect.Notice(_, _, var text) -> world.log("core " + daemon.host.id + ": " + text);
            default -> {
                // CoreCluster carries out the other effects.
            }
        }
    }

    private void afterStep(Runnable call) {
        daemon.after(0, () -> daemon.process.enter(call));
    }

    boolean isLedBy(int node) {
        return new Leadership(core.state()).permitsFailoverBy(NodeId.of(node));
    }

    boolean leads() {
        return new Leadership(core.state()).isLocal();
    }

    @SuppressWarnings("ReferenceEquality") // Each step has its own snapshot.
    ClusterView view() {
        ClusterSnapshot state = core.state();
        if (state != viewed) {
            viewed = state;
            view = new Leadership(state).view();
        }
        return view;
    }

    boolean hasJustHeard(int node) {
        return node >= 0
                && core.snapshot()
                        .node(node)
                        .filter(one ->
                                one.reachable() && one.kind() == NodeSnapshot.Kind.PGWATCHDOG)
                        .filter(one -> one.lastHeard().orElse(Duration.ZERO).compareTo(HEARD) < 0)
                        .isPresent();
    }
}
