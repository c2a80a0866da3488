package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.wire.heartbeat.HeartbeatCodec;

/// The simulated world: hosts, network, segment and time, with all operations on them. [Nemesis] chooses the faults.
final class SimCluster {
    /// The delay after which an ended process restarts by itself, once the faults are over.
    static final Duration RESTART_AFTER = Duration.ofSeconds(1);

    /// The time from the start of a process to its first event. The process releases the address first.
    static final Duration BOOT_MIN = Duration.ofMillis(100);

    static final Duration BOOT_MAX = Duration.ofMillis(600);

    /// The time after which the guard of a killed process drops the address.
    static final Duration GUARD_MIN = Duration.ofMillis(2);

    static final Duration GUARD_MAX = Duration.ofMillis(100);

    /// Time limit for an orderly stop.
    static final Duration STOP_MAX =
            ClusterPlan.ESCALATION_PATIENCE
                    .multipliedBy(2)
                    .plus(SimEscalation.COMMAND_TIMEOUT.multipliedBy(2))
                    .plusSeconds(5);

    final ClusterPlan plan;

    /// The number of voters in a cluster that stores its members; otherwise zero.
    int storedVoters;

    /// Whether an operator may have forced a second cluster, which has its own lease and address.
    boolean maySplit;

    /// Whether whatever kills a process also kills the guard of its address, which then stays until the kernel drops it.
    boolean guardsDieToo;

    final SimulatedCore.Maker coreMaker;
    final VirtualScheduler timeline;
    final Trace trace;
    final List<SimHost> hosts;
    final SimNetwork network;
    final SimSegment<SimHost> segment;
    final LocalFaults localFaults;
    final HostConfigFiles configFiles;
    final WallClocks wallClocks;
    final SimRoutes routes;
    final SimDatabases databases;
    final DatabaseFaults databaseFaults;
    final DatabaseChecker databaseChecker;
    final AgreedOverlap agreedOverlap;
    final LeaseChecker leaseChecker;
    final Takeovers takeovers;
    final FirstAddress firstAddress;

    /// One codec for all nodes: it only caches the digest that all receivers of a heartbeat compare with.
    final HeartbeatCodec heartbeatCodec;

    final LeftAddresses leftAddresses;
    final SimPrimaries primaries;
    final SimWitnessStore witnessStore;

    private final Prng guardPrng;
    private final List<Boolean> overlapping;
    private final Seed seed;
    private final AddressChecker addressChecker;
    private final List<SimPool> pools;
    private final List<SimVoteStore> votes;

    private final boolean[] booting;

    /// How long a process that is being restarted stays away.
    private final @Nullable Duration[] aways;

    private VipConduct vipConduct = VipConduct.PROMPT;
    private boolean restartsByItself;
    private boolean votesWereLost;

    SimCluster(
            ClusterPlan plan,
            Seed seed,
            SimulatedCore.Maker coreMaker,
            VirtualScheduler timeline,
            Trace trace) {
        this.plan = plan;
        this.seed = seed;
        this.coreMaker = coreMaker;
        this.guardPrng = seed.derive("guard");
        this.overlapping = overlapping(seed.derive("overlap"));
        this.timeline = timeline;
        this.trace = trace;
        this.hosts = IntStream.range(0, plan.nodes()).mapToObj(SimHost::new).toList();
        this.network = new SimNetwork(timeline, seed.derive("network"), hosts.size());
        this.segment = new SimSegment<>(timeline, hosts);
        this.booting = new boolean[plan.nodes()];
        this.aways = new Duration[plan.nodes()];
        this.votes = voteStores(seed.derive("votes"));
        this.agreedOverlap = new AgreedOverlap(this);
        this.leaseChecker = new LeaseChecker(this);
        this.takeovers = new Takeovers(this);
        this.firstAddress = new FirstAddress(this);
        this.heartbeatCodec = new HeartbeatCodec(plan.authentication());
        this.localFaults = new LocalFaults(this, seed.derive("local"));
        this.configFiles = new HostConfigFiles(this, seed.derive("configurations"));
        this.wallClocks = new WallClocks(this, seed);
        this.routes = new SimRoutes(this, seed.derive("routes"));
        this.addressChecker = new AddressChecker(this);
        this.databases = new SimDatabases(plan.nodes(), trace, this::promoted);
        this.pools = hosts.stream().map(_ -> new SimPool()).toList();
        this.databaseFaults = new DatabaseFaults(this, seed.derive("databases"));
        this.databaseChecker = new DatabaseChecker(this);
        this.primaries = new SimPrimaries(this, seed.derive("primaries"));
        this.witnessStore = new SimWitnessStore(this, seed.derive("witness"));
        this.leftAddresses = new LeftAddresses(this, seed.derive("left"));
    }

    /// For each host, whether it may hold the address together with another one. True for all pgwatchdog hosts in most
    /// clusters.
    private List<Boolean> overlapping(Prng prng) {
        boolean all = prng.chance(Ratio.percent(75));
        return IntStream.range(0, plan.nodes())
                .mapToObj(id -> !plan.isNative(id) && (all || prng.chance(Ratio.percent(60))))
                .toList();
    }

    /// Whether this host may hold the address while another one has it.
    boolean mayOverlap(SimHost host) {
        return overlapping.get(host.id());
    }

    private List<SimVoteStore> voteStores(Prng prng) {
        boolean fresh = prng.chance(Ratio.percent(60));
        return hosts.stream()
                .map(host -> new SimVoteStore(host, this, seed.derive("votes-" + host.id()), fresh))
                .toList();
    }

    SimHost host(int id) {
        return hosts.get(id);
    }

    /// The number of other running processes that the process of this host can reach.
    long peersOf(SimHost host) {
        int peers = 0;
        for (SimHost other : hosts) {
            peers += (other != host && network.joined(host, other)) ? 1 : 0;
        }
        return peers;
    }

    private void promoted(int database) {
        primaries.promoted(database);
    }

    SimPool pool(SimHost host) {
        return pools.get(host.id());
    }

    SimVoteStore votes(SimHost host) {
        return votes.get(host.id());
    }

    /// Whether a node's votes were deleted during this run.
    boolean votesWereLost() {
        return votesWereLost;
    }

    void loseVotes(SimHost host) {
        votesWereLost = true;
        trace.note(host, "its votes are lost");
        votes(host).forget();
        leftAddresses.forget(host);
    }

    Duration longestOverlap() {
        return addressChecker.longestOverlap();
    }

    VipConduct vipConduct() {
        return vipConduct;
    }

    void vipConduct(VipConduct conduct) {
        vipConduct = conduct;
    }

    /// Restarts every process that ends from now on.
    void restartByItself() {
        restartsByItself = true;
    }

    /// Starts the process of a host that has power. The process releases the address first and then listens.
    void start(SimHost host) {
        if (!host.powered() || host.life().isPresent() || booting[host.id()]) {
            return;
        }
        int id = host.id();
        booting[id] = true;
        int number = host.nextLifeNumber();
        Prng prng = seed.derive("node-" + id + "-" + number);
        timeline.after(
                prng.between(BOOT_MIN, BOOT_MAX),
                () -> {
                    if (host.lifeNumber() == number && booting[id]) {
                        booting[id] = false;
                        boot(host, prng);
                    }
                });
    }

    private void boot(SimHost host, Prng prng) {
        Duration vipStays = leftAddresses.find(host);
        if (vipStays.isZero()) {
            drop(host);
        }
        NodeLife life = new NodeLife(this, host, configFiles.read(host), prng);
        host.started(life);
        trace.note(host, "started, life " + host.lifeNumber());
        life.begin(vipStays);
        life.offer(new Event.AddressMayOverlap(mayOverlap(host)));
        primaries.started(life);
        if (guardsDieToo) {
            life.offer(new Event.AddressMayLinger(true));
        }
        localFaults.reportAll(host);
    }

    /// Kills the process. The kernel closes its connections; the address stays until the guard or the kernel drops it.
    void kill(SimHost host) {
        booting[host.id()] = false;
        if (host.life().isEmpty()) {
            return;
        }
        trace.note(host, "killed" + mark(host));
        host.ended();
        network.processEnded(host);
        if (leftAddresses.isUnguarded(host)) {
            leftAddresses.abandon(host);
        } else if (guardsDieToo) {
            segment.linger(
                    host, guardPrng.nanosBetween(Duration.ZERO, WatchdogConfig.Lease.KERNEL_LATE));
        } else if (plan.leased() && !plan.isNative(host.id())) {
            guard(host);
        }
    }

    /// Drops the address after the death of a process, unless a new process has started by then.
    private void guard(SimHost host) {
        int life = host.lifeNumber();
        timeline.after(
                guardPrng.between(GUARD_MIN, GUARD_MAX),
                () -> {
                    if (host.lifeNumber() == life) {
                        drop(host);
                    }
                });
    }

    /// Cuts the power: the host sends nothing more and does not answer for the address.
    void unplug(SimHost host) {
        if (!host.powered()) {
            return;
        }
        trace.note(host, "power lost" + mark(host));
        booting[host.id()] = false;
        host.ended();
        network.powerLost(host);
        primaries.powerLost(host);
        drop(host);
    }

    void plugIn(SimHost host) {
        if (!host.powered()) {
            trace.note(host, "power back");
            network.powerBack(host);
            primaries.powerBack(host);
        }
    }

    void freeze(SimHost host) {
        if (host.running()) {
            trace.note(host, "frozen" + mark(host));
            host.freeze();
        }
    }

    void thaw(SimHost host) {
        if (host.frozen()) {
            trace.note(host, "thawed" + mark(host));
            host.thaw(timeline.now());
        }
    }

    /// Asks the process to stop.
    void stop(SimHost host) {
        if (askToEnd(host, "stop")) {
            host.offer(new Event.ShutdownRequested("simulated"));
        }
    }

    /// Asks the process to end for a restart, and starts the next one after that time.
    void restart(SimHost host, Duration away) {
        if (askToEnd(host, "restart")) {
            aways[host.id()] = away;
            host.offer(new Event.RestartRequested("simulated"));
        }
    }

    /// Checks that the process ends in time.
    ///
    /// @return false if it cannot be asked now
    private boolean askToEnd(SimHost host, String what) {
        NodeLife life = host.life().orElse(null);
        if (life == null || host.frozen() || life.isStopping()) {
            return false;
        }
        trace.note(host, "asked to " + what + mark(host));
        timeline.after(STOP_MAX, () -> requireStopped(life));
        life.askedToStop();
        return true;
    }

    /// Removes the address from a host.
    private void drop(SimHost host) {
        segment.drop(host);
        leftAddresses.taken(host);
    }

    private void requireStopped(NodeLife life) {
        if (!life.isCurrent()) {
            return;
        }
        SimHost host = life.host;
        boolean justThawed = timeline.now() - host.thawedAt() < STOP_MAX.toNanos();
        if (host.frozen() || justThawed) {
            timeline.after(STOP_MAX, () -> requireStopped(life));
            return;
        }
        throw Violation.liveness(
                host + " was asked to stop and has not within " + STOP_MAX.toSeconds() + " s");
    }

    /// Handles the end of a process that the core has ordered after an orderly stop.
    void halted(NodeLife life, String reason) {
        SimHost host = life.host;
        if (!life.isStopping()) {
            throw Violation.safety(host + " halts though nobody asked: " + reason);
        }
        boolean left = leftAddresses.isUnguarded(host);
        if (segment.holds(host) && !left && !life.escalation.releasing()) {
            throw Violation.safety(host + " halts and still holds the address");
        }
        trace.note(host, "ended" + mark(host));
        primaries.stopped(host);
        life.mesh.closeAll();
        host.ended();
        network.processEnded(host);
        if (left) {
            leftAddresses.abandon(host);
        }
        Duration away = aways[host.id()];
        aways[host.id()] = null;
        if (away != null) {
            timeline.after(away, () -> start(host));
        } else if (restartsByItself) {
            timeline.after(RESTART_AFTER, () -> start(host));
        }
    }

    /// Advances the time to `end`. All checks run after every event.
    void runUntil(long end) {
        while (true) {
            NodeLife sleeper = nextSleeper();
            long wake = sleeper == null ? Long.MAX_VALUE : sleeper.wakeAt();
            if (Math.min(wake, timeline.next()) > end) {
                timeline.advanceTo(end);
                checkAddress();
                return;
            }
            if (sleeper != null && wake <= timeline.next()) {
                timeline.advanceTo(Math.max(wake, timeline.now()));
                sleeper.deadlineReached();
            } else {
                timeline.runNext();
            }
            checkAddress();
        }
    }

    private void checkAddress() {
        if (maySplit) {
            return;
        }
        addressChecker.check();
        leaseChecker.check();
        takeovers.check();
        firstAddress.check();
        routes.check();
        primaries.check();
    }

    private @Nullable NodeLife nextSleeper() {
        NodeLife next = null;
        for (SimHost host : hosts) {
            NodeLife life = host.running() ? host.life().orElse(null) : null;
            if (life != null && (next == null || life.wakeAt() < next.wakeAt())) {
                next = life;
            }
        }
        return next;
    }

    private String mark(SimHost host) {
        return segment.holds(host) ? ", holding the address" : "";
    }
}
