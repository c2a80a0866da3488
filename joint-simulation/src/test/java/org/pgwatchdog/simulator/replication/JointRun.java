package org.pgwatchdog.simulator.replication;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.SynchronousMode;

/// One run of the joint simulation. The cluster forms, suffers faults, and must then recover without an operator. In most
/// runs one host finally stays off; the others must recover without it if that is safe, and in any case when it is back. Times
/// are milliseconds.
final class JointRun {
    private static final long FAULTS = 100_000;

    /// The time limit for a recovery. It includes the longest pause between two starts of a server.
    private static final long RECOVERY = 180_000;

    /// The pause after a failed base backup, which extends the time limit.
    private static final long COPY_AGAIN = 600_000;

    /// How long the cluster must stay well.
    private static final long STABLE = 12_000;

    private static final long STEP = 1000;

    final World world;
    final JointWatchdogs cluster;

    /// Whether the other hosts had to recover without one that stayed off.
    boolean recoveredWithoutOne;

    /// Even seeds have three hosts, and odd seeds have two hosts and a witness store.
    JointRun(long seed, Mutant mutant) {
        this(World.joint(seed, mutant));
    }

    JointRun(World world) {
        this.world = world;
        this.cluster = world.cluster;
    }

    /// Has every Pgpool-II use only the primary.
    JointRun withPrimaryOnly() {
        world.primaryOnly = true;
        return this;
    }

    /// Plays the run to its end, and returns the complaint if there is one.
    Optional<String> run() {
        return run(this::randomFaults);
    }

    /// The same with a fixed sequence of faults.
    Optional<String> run(Runnable faults) {
        try {
            world.begin();
            awaitRecovery("at the start");
            faults.run();
            awaitRecovery("after the faults");
            return Optional.empty();
        } catch (Checker.Complaint complaint) {
            return Optional.of(complaint.getMessage());
        }
    }

    void randomFaults() {
        world.faults.begin(FAULTS);
        pass(FAULTS);
        Optional<SimPostgres> off = world.faults.endWithOutage();
        pass(Math.max(0, world.faults.endsAt() - world.now()) + STEP);
        if (off.isPresent()) {
            awaitRecovery("while host " + off.get().id + " stays off");
            recoveredWithoutOne = !mustWait();
            world.faults.powerOn(off.get());
        }
    }

    void pass(long millis) {
        cluster.runUntil(world.now() + millis);
    }

    /// Lets time pass until the scene of a scripted run is set.
    void passUntil(BooleanSupplier condition) {
        long limit = world.now() + RECOVERY;
        while (!condition.getAsBoolean()) {
            if (world.now() > limit) {
                throw new Checker.Complaint("the scenario does not take place", "at " + limit);
            }
            pass(10);
        }
    }

    SimHost leader() {
        return cluster.leader().orElseThrow().host;
    }

    /// Waits until clients are served without interruption. Unlike after random faults, no waiting for an absent host is excused.
    void awaitService(String promise, long limit) {
        long start = world.now();
        for (long outageAt = start; world.now() - outageAt < STABLE; pass(STEP)) {
            Optional<String> outage = outage();
            outageAt = outage.isPresent() ? world.now() : outageAt;
            if (outageAt - start > limit) {
                throw new Checker.Complaint(promise, outage.orElseThrow());
            }
        }
    }

    /// Why clients cannot commit; empty if they can.
    private Optional<String> outage() {
        int primary = cluster.primary();
        if (cluster.leader().isEmpty()) {
            return Optional.of("no leader has a majority");
        }
        if (primary < 0 || world.now() - world.checker.acknowledgedAt() > 2 * STEP) {
            return Optional.of(
                    "no commit is acknowledged: " + cluster.leader().orElseThrow().vacancy());
        }
        if (!world.databases.get(primary).isPrimary()
                || cluster.pools.get(leader().id).primary != primary) {
            return Optional.of("the leader's Pgpool-II does not use the primary");
        }
        return leader().defects.servesAsLeader()
                        && world.hosts.get(primary).defects.servesAsPrimary()
                ? Optional.empty()
                : Optional.of("the host of the leader or of the primary has a defect");
    }

    void awaitRecovery(String when) {
        long start = world.now();
        long unwellAt = start;
        while (world.now() - unwellAt < STABLE) {
            pass(STEP);
            world.availability.check(STEP);
            Optional<String> problem = mustWait() ? Optional.empty() : problem();
            if (problem.isPresent()) {
                unwellAt = world.now();
                if (unwellAt - start
                        > RECOVERY + (world.checker.hasCopyFailed() ? COPY_AGAIN : 0)) {
                    throw new Checker.Complaint(Checker.NOT_WELL, when + ", " + problem.get());
                }
            }
        }
        world.log("recovered " + when);
    }

    /// Whether the cluster is rightly without a primary, so that nothing else can be checked.
    boolean mustWait() {
        return world.availability.mayLackPrimary();
    }

    private boolean isOff(int backend) {
        return !world.hosts.get(backend).powered;
    }

    private Optional<String> problem() {
        int id = cluster.primary();
        if (cluster.leader().isEmpty()) {
            return Optional.of("no leader has a majority");
        }
        if (id < 0 || !world.databases.get(id).isPrimary()) {
            return Optional.of("there is no primary: " + cluster.leader().orElseThrow().vacancy());
        }
        SimPostgres primary = world.databases.get(id);
        if (primary.isSuspended()) {
            return Optional.of("the primary, backend " + id + ", is suspended");
        }
        if (!primary.host.hasPrimaryAddress()) {
            return Optional.of("the host of backend " + id + " lacks the primary address");
        }
        List<SimPostgres> running = world.databases.stream().filter(one -> !isOff(one.id)).toList();
        boolean mayWait =
                world.plan.synchronous() == SynchronousMode.STRICT
                        && running.stream()
                                .noneMatch(one ->
                                        one.streamsFrom(id) && world.limits().isEligible(one.id));
        if (!mayWait && world.now() - world.checker.acknowledgedAt() > 2 * STEP) {
            return Optional.of("backend " + id + " acknowledges no commits");
        }
        return running.stream()
                .flatMap(one -> disagreement(one.host, id).stream())
                .findFirst()
                .or(() -> world.checker.problemWith(primary));
    }

    private Optional<String> disagreement(SimHost host, int primary) {
        SimPgpool pool = cluster.pools.get(host.id);
        ClusterView view = host.view();
        // A standby on a host that is off may remain attached in the cluster, if each node keeps it
        // in quarantine.
        boolean agrees =
                view.primary() == primary
                        && pool.primary == primary
                        && List.copyOf(pool.attached)
                                .equals(
                                        view.attached().stream()
                                                .filter(id ->
                                                        world.primaryOnly
                                                                ? id == primary
                                                                : !isOff(id))
                                                .sorted()
                                                .toList())
                        && world.databases.stream()
                                .allMatch(one ->
                                        view.isAttached(one.id) == cluster.isAttached(one.id));
        return agrees
                ? Optional.empty()
                : Optional.of(
                        "backend %d is the primary, but host %d has %s, and its Pgpool-II has the primary %d among %s"
                                .formatted(primary, host.id, view, pool.primary, pool.attached));
    }
}
