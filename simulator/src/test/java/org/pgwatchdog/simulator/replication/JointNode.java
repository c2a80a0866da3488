package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.core.model.WitnessStanding;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.simulator.CoreCluster;

/// One process of a daemon in the joint simulation. It passes the effects of the real core to the drivers, as `EffectRouter`
/// does, and derives replication's view from the core's state, as `NodeCluster` does.
final class JointNode {
    private static final Duration HEARD = Duration.ofSeconds(1);

    final SimDaemon daemon;
    final CoreCluster.Node core;
    final SimBridgedPool bridge;
    final SimRoles roles;
    final SimPrimaryAddress address;
    final SimFollower follower;
    private final World world;
    private final SimFencedDatabase database;

    /// The view is derived again only when the core has taken a step.
    private ClusterView view = ClusterView.OUT_OF_TOUCH;

    private @Nullable ClusterSnapshot viewed;

    JointNode(
            World world, SimDaemon daemon, CoreCluster.Node core, SimPgpool pool, SimFence fence) {
        this.world = world;
        this.daemon = daemon;
        this.core = core;
        this.bridge = new SimBridgedPool(world, daemon, core, pool);
        this.database =
                new SimFencedDatabase(
                        world, daemon, core, fence, () -> bridge.serverDied(daemon.host.id));
        this.address = new SimPrimaryAddress(world, daemon, core, database::writePermission);
        database.onChange = address::review;
        this.roles = new SimRoles(world, this);
        this.follower = new SimFollower(world, this, pool);
        bridge.beforeChange = follower::beforePoolChange;
    }

    void tick() {
        database.look();
        address.tick();
    }

    /// Has this leader move the primary to a standby that has passed the checks.
    void switchOver(int successor) {
        follower.beforeSwitchover(successor, () -> leadSwitchover(successor));
    }

    private void leadSwitchover(int successor) {
        daemon.leader.switchOver(successor, then -> bridge.switchOver(successor, then));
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
                long end = core.virtual(until);
                daemon.after(0, () -> database.permit(backends.contains(daemon.host.id), end));
            }
            case Effect.EndPrimary(_, boolean orderly) -> database.end(orderly);
            case Effect.ResumePrimary _ -> database.resume();
            case Effect.Notice(_, _, var text) -> world.log("core " + daemon.host.id + ": " + text);
            default -> {
                // CoreCluster carries out the other effects.
            }
        }
    }

    private static boolean isLed(ClusterSnapshot state) {
        WatchdogState own = state.localNode().state();
        return state.leader().isPresent()
                && state.quorum().permitsEscalation()
                && state.witness().filter(WitnessStanding::behind).isEmpty()
                && (own == WatchdogState.LEADER || own == WatchdogState.STANDBY);
    }

    boolean isLedBy(int node) {
        ClusterSnapshot state = core.state();
        return isLed(state) && state.leader().orElseThrow().value() == node;
    }

    boolean leads() {
        return isLedBy(daemon.host.id);
    }

    @SuppressWarnings("ReferenceEquality") // Each step has its own snapshot.
    ClusterView view() {
        ClusterSnapshot state = core.state();
        if (state != viewed) {
            viewed = state;
            view =
                    state.backends()
                            .filter(_ -> isLed(state))
                            .map(known -> viewOf(state, known))
                            .orElse(ClusterView.OUT_OF_TOUCH);
        }
        return view;
    }

    private static ClusterView viewOf(ClusterSnapshot state, BackendStatuses known) {
        Set<Integer> attached = new TreeSet<>();
        for (int id = 0; id < known.states().size(); id++) {
            if (known.states().get(id).isAttached()) {
                attached.add(id);
            }
        }
        int primary = known.primaryNodeId();
        return new ClusterView(
                true, state.paused(), attached.contains(primary) ? primary : -1, attached);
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
