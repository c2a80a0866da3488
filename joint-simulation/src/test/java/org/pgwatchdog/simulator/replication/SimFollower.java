package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.placement.PrimaryPlacement;
import org.pgwatchdog.replication.fitness.ClusterFitness;

/// Runs the real [PrimaryPlacement] in one daemon, as `PrimaryFollower` and `SwitchoverHandover` do with
/// `leader_follows_primary = 'at_promotion'`. Times are milliseconds.
final class SimFollower implements PrimaryPlacement.Hosts {
    private final World world;
    private final JointNode node;
    private final SimDaemon daemon;
    private final SimPgpool pool;
    private final PrimaryPlacement rules = new PrimaryPlacement();

    /// Whether the leader has announced that this node is to carry out its switchover.
    private boolean expectsSwitchover;

    SimFollower(World world, JointNode node, SimPgpool pool) {
        this.world = world;
        this.node = node;
        this.daemon = node.daemon;
        this.pool = pool;
        if (world.followsPrimary) {
            daemon.after(
                    0,
                    () -> {
                        node.core.offer(
                                new Event.PrimaryHostPreferred(
                                        true, daemon.host.record().primary()));
                        reviewStart();
                    });
        }
    }

    private void reviewStart() {
        rules.atStart(now(), node.core.state(), this).ifPresent(next -> move(next, _ -> {}));
        if (rules.isStarting()) {
            daemon.after(500, this::reviewStart);
        }
    }

    void beforePoolChange(PoolChange change, Runnable then) {
        int backend =
                switch (change) {
                    case PoolChange.Attach(int id) -> id;
                    case PoolChange.Promote(int id) -> id;
                    case PoolChange.Detach _ -> -1;
                };
        if (!world.followsPrimary || backend < 0) {
            then.run();
            return;
        }
        // The daemon's request for a snapshot is queued behind the bridge's events.
        daemon.await(
                2000, () -> !node.core.hasQueuedEvents(), _ -> beforeAttachment(backend, then));
    }

    private void beforeAttachment(int backend, Runnable then) {
        Consumer<Boolean> awaitRelease =
                moved ->
                        daemon.await(
                                moved ? 2000 : 0,
                                () -> node.core.state().vip() == VipPhase.IDLE,
                                _ -> then.run());
        rules.beforeAttachment(now(), node.core.state(), backend, this)
                .ifPresentOrElse(next -> move(next, awaitRelease), then);
    }

    /// Returns whether a handover was attempted. Blocks a thread of the daemon.
    boolean handOverForSwitchover(int successor) {
        Optional<NodeId> next =
                world.followsPrimary
                        ? rules.beforeSwitchover(now(), node.core.state(), successor, this)
                        : Optional.empty();
        if (next.isEmpty()) {
            return false;
        }
        world.hosts
                .get(successor)
                .daemon
                .filter(other -> daemon.host.reaches(other.host))
                .ifPresent(other -> world.cluster.nodeOf(other).follower.expectsSwitchover = true);
        var moved = new CompletableFuture<Boolean>();
        move(next.get(), moved::complete);
        if (moved.join()) {
            daemon.blockUntil(15_000, () -> node.isLedBy(successor) && node.view().inTouch());
        }
        return true;
    }

    boolean takeOverSwitchover() {
        boolean expected = expectsSwitchover;
        expectsSwitchover = false;
        return expected;
    }

    /// @param then gets whether this node has stepped down
    private void move(NodeId next, Consumer<Boolean> then) {
        world.log("leader " + daemon.host.id + " follows the primary to node " + next);
        world.leaderMoves++;
        daemon.await(
                1000,
                () -> !node.bridge.isFailingOver(),
                _ -> {
                    node.core.handOverTo(next.value());
                    daemon.await(2000, () -> !node.leads(), then);
                });
    }

    @Override
    public Set<NodeId> nodesBeside(int backend) {
        return Set.of(NodeId.of(backend));
    }

    @Override
    public boolean isSuitable(NodeId other, int backend) {
        return new ClusterFitness(daemon.evidence)
                .canReplaceLeader(other.value(), daemon.host.id, backend);
    }

    @Override
    public boolean runsAsPrimary(int backend) {
        return world.databases.get(backend).isPrimary();
    }

    /// Clients connect as soon as they can, except to a cluster that has just been created.
    @Override
    public boolean hasClients() {
        return world.now() > 10_000
                && pool.primary >= 0
                && runsAsPrimary(pool.primary)
                && node.core.state().vip() == VipPhase.ESCALATED;
    }

    private Duration now() {
        return Duration.ofMillis(world.now());
    }
}
