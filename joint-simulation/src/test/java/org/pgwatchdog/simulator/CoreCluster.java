package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogConfig.Failover;
import org.pgwatchdog.core.model.WatchdogConfig.Lease;
import org.pgwatchdog.core.model.WitnessRecord;
import org.pgwatchdog.core.rules.SafetyRules;

/// Real cores with their simulated network, disks, virtual IP and witness store, for a simulation that supplies its own
/// bridges and databases. The checks of leases, votes and the address run after every event. Times are milliseconds.
public final class CoreCluster {
    private static final long NANOS = 1_000_000;
    private static final long MILLION = 1_000_000;

    /// The defaults of `wd_heartbeat_keepalive`, `wd_heartbeat_deadtime` and `leader_deadtime`.
    private static final Duration KEEPALIVE = Duration.ofSeconds(2);

    private static final Duration DEADTIME = Duration.ofSeconds(30);
    private static final Duration LEADER_DEADTIME = Duration.ofSeconds(3);

    private final SafetyRules rules;
    private final SimCluster cluster;
    private int founders = Integer.MAX_VALUE;
    private final Function<Node, Consumer<Effect>> drivers;

    /// The repair for each host that is cut off from the witness store.
    private final Map<Integer, Runnable> witnessRepairs = new TreeMap<>();

    /// @param nodes two nodes have a witness store
    /// @param promotesByRecord false lets fencing resume a former primary
    /// @param drivers called when a process starts; the result receives the effects of its core
    public CoreCluster(
            VirtualScheduler timeline,
            long seed,
            int nodes,
            boolean promotesByRecord,
            SafetyRules rules,
            Function<Node, Consumer<Effect>> drivers) {
        this.rules = rules;
        this.drivers = drivers;
        Trace trace = new Trace(timeline, Optional.empty(), false);
        this.cluster =
                new SimCluster(
                        plan(seed, nodes, promotesByRecord),
                        new Seed(seed),
                        this::core,
                        timeline,
                        trace);
    }

    /// The configuration that `setup` writes, with clock rates that the seed chooses.
    private static ClusterPlan plan(long seed, int nodes, boolean promotesByRecord) {
        Profile profile = nodes == 2 ? Profile.WITNESSED_PRIMARIES : Profile.FENCED_PRIMARIES;
        ClusterPlan drawn =
                ClusterPlan.draw(
                        new SimulationOptions(nodes, seed, Duration.ZERO, profile), new Seed(seed));
        return new ClusterPlan(
                drawn.configs().stream()
                        .map(config -> withDefaults(config, promotesByRecord))
                        .toList(),
                KEEPALIVE,
                DEADTIME,
                drawn.signed(),
                false,
                List.of(),
                drawn.ratesPpm());
    }

    private static WatchdogConfig withDefaults(WatchdogConfig config, boolean promotesByRecord) {
        Lease lease =
                new Lease(
                        Lease.defaultLength(DEADTIME),
                        DEADTIME,
                        Optional.of(Lease.of(LEADER_DEADTIME)));
        return new WatchdogConfig(
                config.localId(),
                config.nodes(),
                config.priority(),
                config.mayLead(),
                config.delegateIp(),
                config.nodeName(),
                config.pgpoolVersion(),
                config.halfVotes(),
                config.membership(),
                new Failover(
                        true,
                        true,
                        false,
                        true,
                        false,
                        Failover.VOTE_LIFETIME_MIN,
                        promotesByRecord,
                        false,
                        true),
                withBackendOnEachNode(config.poolConfig()),
                config.escalationPatience(),
                Optional.of(lease));
    }

    private static PoolConfig withBackendOnEachNode(PoolConfig pool) {
        return new PoolConfig(
                pool.settings(),
                pool.healthChecks(),
                Collections.nCopies(pool.nodes().size(), pool.backends().getFirst()),
                pool.nodes());
    }

    private SimulatedCore<Event, Effect, ClusterSnapshot> core(
            WatchdogConfig config, int firstCommandId, VoterMemory memory) {
        Node node =
                new Node(
                        cluster.host(config.localId().value()),
                        SimulatedCore.with(rules).make(asInFiles(config), firstCommandId, memory));

        return SimulatedCore.watched(node.core, node::stepped);
    }

    /// Leaves all later hosts out of the configuration files of the first ones.
    public void foundedBy(int count) {
        founders = count;
        setVoters(count);
    }

    /// Tells the check of the address how many nodes vote now.
    public void setVoters(int count) {
        cluster.storedVoters = count;
    }

    /// Ends the checks that assume a single cluster, because an operator may have forced a second one.
    public void allowSecondCluster() {
        cluster.maySplit = true;
    }

    public NodeAddress addressOf(int id) {
        return cluster.plan.configs().get(id).localAddress();
    }

    private WatchdogConfig asInFiles(WatchdogConfig config) {
        return new WatchdogConfig(
                config.localId(),
                config.nodes().stream()
                        .limit(Math.max(founders, config.localId().value() + 1))
                        .toList(),
                config.priority(),
                config.mayLead(),
                config.delegateIp(),
                config.nodeName(),
                config.pgpoolVersion(),
                config.halfVotes(),
                config.membership(),
                config.failover(),
                config.poolConfig(),
                config.escalationPatience(),
                config.lease());
    }

    /// One process of a node.
    public final class Node {
        private final SimHost host;
        private final SimulatedCore<Event, Effect, ClusterSnapshot> core;
        private @Nullable NodeLife life;
        private Consumer<Effect> effects = _ -> {};

        private Node(SimHost host, SimulatedCore<Event, Effect, ClusterSnapshot> core) {
            this.host = host;
            this.core = core;
        }

        private void stepped(RecordedStep<Event, Effect> step) {
            if (life == null) {
                life = host.life().orElseThrow();
                effects = drivers.apply(this);
            }

            step.effects().orElseThrow().forEach(effects);
        }

        /// The highest term that it has stored or heard of.
        public long highestTerm() {
            return core.highestTerm();
        }

        /// For how long another node may still rely on its promise.
        public Duration remainingPromise() {
            return core.promisedUntil().since(life().now());
        }

        /// Runs `pgwatchdog pause` or `pgwatchdog resume`.
        public void pause(boolean pause) {
            life().askOperator(0, new Event.PauseRequested(0, pause));
        }

        /// Runs `pgwatchdog switchover`.
        public void switchover() {
            life().askOperator(
                            0,
                            new Event.SwitchoverRequested(0, Optional.empty(), Optional.empty()));
        }

        private NodeLife life() {
            return Objects.requireNonNull(life);
        }

        public int id() {
            return host.id();
        }

        public void offer(Event event) {
            if (event instanceof Event.FailoverWanted wanted) {
                cluster.databaseChecker.requested(host, wanted.request());
            }
            life().offer(event);
        }

        /// Whether the core has yet to process an event that it was offered.
        public boolean hasQueuedEvents() {
            return life().hasQueuedEvents();
        }

        /// The state after the last step. The ages in it are those of that moment.
        public ClusterSnapshot state() {
            return life().snapshot();
        }

        /// The state with the current ages, which takes longer to compute.
        public ClusterSnapshot snapshot() {
            return core.snapshot(life().now());
        }

        /// Converts a time on this node's clock to virtual time, rounding down.
        public long virtual(MonotonicTime time) {
            if (time.isNever()) {
                return Long.MAX_VALUE;
            }
            long rest = time.nanos() - life().now().nanos();
            long rate = MILLION + cluster.plan.ratesPpm().get(id());
            return (cluster.timeline.now() + rest / rate * MILLION) / NANOS;
        }

        /// Orders this leader to hand over.
        public void handOver() {
            cluster.localFaults.switchOver(host);
        }

        /// Asks this leader to hand over to that node.
        public void handOverTo(int node) {
            cluster.localFaults.switchOver(host, life(), Optional.of(cluster.host(node)));
        }
    }

    /// Switches a host on if necessary, and starts its process after a moment.
    public void start(int id) {
        cluster.plugIn(cluster.host(id));
        cluster.start(cluster.host(id));
    }

    public void kill(int id) {
        cluster.kill(cluster.host(id));
    }

    public void unplug(int id) {
        cluster.unplug(cluster.host(id));
    }

    public void setFrozen(int id, boolean frozen) {
        if (frozen) {
            cluster.freeze(cluster.host(id));
        } else {
            cluster.thaw(cluster.host(id));
        }
    }

    /// Cuts or repairs one direction between two hosts.
    public void setConnected(int from, int to, boolean connected) {
        if (connected) {
            cluster.network.cuts.heal(from, to);
        } else {
            cluster.network.cuts.cut(from, to);
        }
    }

    public void setWitnessConnected(int id, boolean connected) {
        if (connected) {
            Optional.ofNullable(witnessRepairs.remove(id)).ifPresent(Runnable::run);
        } else {
            witnessRepairs.computeIfAbsent(id, _ -> cluster.witnessStore.cut(cluster.host(id)));
        }
    }

    /// The core's record in the witness store.
    public WitnessRecord witness() {
        return cluster.witnessStore.record();
    }

    public void runUntil(long millis) {
        cluster.runUntil(millis * NANOS);
    }
}
