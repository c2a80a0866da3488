package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.simulator.CoreCluster;

/// The real cores and bridge engines on the hosts of a [World]. With two databases, the third host is the witness store.
final class JointWatchdogs {
    final List<SimPgpool> pools = new ArrayList<>();
    final List<SimFence> fences = new ArrayList<>();
    final CoreCluster cores;
    private final World world;
    private final SortedMap<Integer, JointNode> nodes = new TreeMap<>();

    /// The view of the latest leader.
    private ClusterView decided;

    JointWatchdogs(World world, long seed) {
        this.world = world;
        this.cores =
                new CoreCluster(
                        world.timeline,
                        seed,
                        world.plan.size(),
                        world.plan.isManaged()
                                && world.mutant != Mutant.RESUMES_A_PRIMARY_WITHOUT_THE_RECORD,
                        world.mutant.forCore(),
                        this::started);
        this.decided = new ClusterView(true, false, 0, world.plan.names().keySet());
        for (SimPostgres database : world.databases) {
            pools.add(new SimPgpool(world, database.host));
            fences.add(new SimFence(world, database));
        }
    }

    private Consumer<Effect> started(CoreCluster.Node core) {
        SimHost host = world.hosts.get(core.id());
        SimDaemon daemon = new SimDaemon(world, host);
        host.daemon = Optional.of(daemon);
        JointNode node =
                new JointNode(world, daemon, core, pools.get(host.id), fences.get(host.id));
        nodes.put(host.id, node);
        return node::carryOut;
    }

    /// The other parts of a daemon that is alive.
    JointNode nodeOf(SimDaemon daemon) {
        return nodes.get(daemon.host.id);
    }

    /// The daemons that are running.
    Collection<JointNode> nodes() {
        return nodes.values();
    }

    Optional<JointNode> leadingNode() {
        return nodes.values().stream()
                .filter(node -> node.leads() && !node.daemon.host.isFrozen())
                .max(Comparator.comparingLong(node -> node.core.state().term()));
    }

    private ClusterView decided() {
        decided = leadingNode().map(JointNode::view).filter(ClusterView::inTouch).orElse(decided);
        return decided;
    }

    int primary() {
        return decided().primary();
    }

    boolean isAttached(int backend) {
        return decided().isAttached(backend);
    }

    Optional<SimDaemon> leader() {
        return leadingNode().map(node -> node.daemon);
    }

    boolean leads(SimDaemon daemon) {
        return nodeOf(daemon).leads();
    }

    ClusterView view(SimHost host) {
        JointNode node = nodes.get(host.id);
        return node == null ? ClusterView.OUT_OF_TOUCH : node.view();
    }

    /// Clients may also connect directly, so only fencing keeps them from a former primary. Without a cluster record, they
    /// know a server only after the cluster has named it as the primary.
    boolean hasClients(SimPostgres database) {
        return world.plan.isManaged() || database.hasClients;
    }

    boolean isFailingOver() {
        return leadingNode().filter(node -> node.bridge.isFailingOver()).isPresent();
    }

    /// An operator detaches a backend. For the primary, this is a failover.

    void detach(int backend) {
        // The backend may be a standby by the time that the order is carried out.
        world.checker.detachedByOperator(backend);
        leadingNode().ifPresent(node -> node.bridge.order(backend, false, true, _ -> {}));
    }

    void loseLeader() {
        leadingNode().ifPresent(node -> node.core.handOver());
    }

    void daemonEnded(SimHost host) {
        nodes.remove(host.id);
        if (host.powered) {
            cores.kill(host.id);
        } else {
            cores.unplug(host.id);
            host.primaryAddressUntil = 0;
            pools.get(host.id).stop();
            fences.get(host.id).powerLost();
        }
    }

    void startAtBoot(SimPostgres database) {
        fences.get(database.id).startAtBoot();
        pools.get(database.id).start();
    }

    void networkChanged() {
        int size = world.plan.size();
        for (SimHost host : world.hosts.subList(0, size)) {
            for (SimHost other : world.hosts) {
                if (other.id == size) {
                    cores.setWitnessConnected(host.id, host.reaches(other));
                } else if (other.id != host.id) {
                    cores.setConnected(host.id, other.id, host.reaches(other));
                }
            }
            cores.setFrozen(host.id, host.isFrozen());
        }
    }

    void tick() {
        networkChanged();
        fences.forEach(SimFence::tick);
        nodes.values().stream()
                .filter(node -> !node.daemon.host.isFrozen())
                .forEach(JointNode::tick);
        world.checker.requireOneWriter();
        ClusterView view = decided();
        for (SimPostgres database : world.databases) {
            if (!world.plan.isManaged()
                    && database.id == view.primary()
                    && database.isPrimary()
                    && database.answers()
                    && !database.branch.equals(world.checker.current())
                    && hasLatestTerm()) {
                database.hasClients = true;
                world.checker.madePrimary(database);
            }
            if (database.id == view.primary() || !view.isAttached(database.id)) {
                world.checker.decidedOn(database.id);
            }
        }
    }

    /// A leader that was frozen shows its former state until its core has taken a step. One that is cut off raises its term, but has no
    /// lease, so no client reaches it.
    private boolean hasLatestTerm() {
        long term =
                leadingNode()
                        .map(node -> node.core.state())
                        .filter(state -> state.leaseRemaining().isPresent())
                        .map(state -> state.term())
                        .orElse(-1L);
        return nodes().stream().allMatch(node -> node.core.state().term() <= term);
    }

    void runUntil(long end) {
        cores.runUntil(end);
    }
}
