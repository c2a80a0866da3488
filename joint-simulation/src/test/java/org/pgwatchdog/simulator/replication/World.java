package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.simulator.Prng;
import org.pgwatchdog.simulator.VirtualScheduler;

/// Databases and their daemons in virtual time, from one seed: calm, then faults, then time to heal. Times are milliseconds.
final class World {
    private static final long NANOS = 1_000_000;
    private static final long TICK = 100;
    private static final long CHECK = 1000;

    /// Before the faults, in some runs: only then `Upkeep` believes that a detachment is an operator's.
    private static final long CALM = 100_000;

    private static final long FAULTS = 100_000;

    /// After the last fault: the longest pause between two starts, and some failovers.
    private static final long HEALING = 120_000;

    final Prng chance;
    final Plan plan;

    /// `bridge_primary_only`; set before the run begins.
    boolean primaryOnly;

    /// `leader_follows_primary = 'at_promotion'`; set before the run begins.
    boolean followsPrimary;

    /// How often a leader has handed over for that reason.
    int leaderMoves;

    /// Whether the record has no epochs, as during an upgrade from release 0.2.0; set before the run begins.
    boolean lacksEpochs;

    /// `replication_slots_on_standbys`; set before the run begins.
    boolean slotsOnStandbys;

    /// Whether the daemons check their hosts for [Defect]s; set before the run begins.
    boolean hasFindings;

    /// Whether the members can change; set before the run begins.
    boolean changesMembers;

    /// Whether the operator may force a quorum beside a running cluster; set before the run begins.
    boolean operatorErrs;

    /// Whether the archive gets the segments of each primary, and not only the history files; set before the run begins.
    boolean hasSegments;

    /// `backend_failover_priority`, where it is not the default; set before the run begins.
    Map<Integer, Integer> priorities = Map.of();

    /// The number of hosts with which the cluster begins; set before the run begins.
    int founders;

    final Mutant mutant;
    final String synchronousNames;
    final Map<String, List<Hook>> hooks;
    final List<SimHost> hosts = new ArrayList<>();
    final List<SimPostgres> databases = new ArrayList<>();

    /// The timelines whose history files are in the WAL archive, in the order of their numbers.
    final List<Branch> archived = new ArrayList<>();

    final SimArchive archive = new SimArchive(this);
    final JointWatchdogs cluster;
    final Faults faults;
    final Checker checker;
    final AuthorityChecker authority;
    final CommitLedger ledger = new CommitLedger(this);
    final Availability availability = new Availability(this);

    /// All that has happened, for the report of a failure.
    final List<String> story = new ArrayList<>();

    final VirtualScheduler timeline = new VirtualScheduler();

    /// Whether some sessions have `synchronous_commit = local`. Only `replication_max_loss` protects their commits.
    boolean commitsLocally;

    /// Until then `archive_command` fails on all hosts.
    long archiveFailsUntil;

    /// Until then standbys write no restartpoints by themselves, and replay slowly after a start.
    long recoversSlowlyUntil;

    private Optional<Throwable> failure = Optional.empty();
    private final long[] servedAt;
    private String lastLine = "";

    /// @param seed a negative one is for a cluster with `replication_synchronous`
    World(long seed, Mutant mutant) {
        this(seed, mutant, seed < 0 ? Plan::drawManaged : Plan::draw);
        slotsOnStandbys = seed % 2 != 0;
    }

    /// The world of a [JointRun].
    static World joint(long seed, Mutant mutant) {
        return new World(seed, mutant, chance -> Plan.drawJoint(chance, seed % 2 == 0 ? 3 : 2));
    }

    /// The world of a [JointRun] on three hosts with [WalFaults].
    static World withWalFaults(long seed, Mutant mutant) {
        var world = new World(seed, mutant, chance -> Plan.drawJoint(chance, 3));
        world.faults.includeWalFaults(WalFaults.ofReplay(world));
        world.primaryOnly = true;
        return world;
    }

    /// The same with segments in the archive, and with the faults that arise from a workload. In every fourth run, the last backend is never
    /// promoted.
    static World withWorkloadFaults(long seed, Mutant mutant) {
        var world = new World(seed, mutant, chance -> Plan.drawJoint(chance, 3));
        world.faults.includeWalFaults(WalFaults.ofWorkload(world));
        world.primaryOnly = true;
        world.hasSegments = true;
        world.priorities = seed % 4 == 3 ? Map.of(2, 0) : Map.of();
        return world;
    }

    World(long seed, Mutant mutant, Function<Prng, Plan> plans) {
        this.chance = new Prng(seed);
        this.plan = plans.apply(chance);
        this.mutant = mutant;
        this.founders = plan.size();
        this.synchronousNames = plan.synchronousNames();
        this.hooks = Instrumentation.hooksFor(mutant);
        this.servedAt = new long[plan.size()];
        Branch first = new Branch();
        for (int id = 0; id < plan.hosts(); id++) {
            hosts.add(new SimHost(this, id));
        }
        hosts.subList(0, plan.size())
                .forEach(host -> databases.add(new SimPostgres(this, host, first)));
        this.cluster = new JointWatchdogs(this, seed);
        this.faults = new Faults(this);
        this.checker = new Checker(this, first);
        this.authority = new AuthorityChecker(this);
    }

    /// Plays it to its end, and gives the checker's complaint if it has one.
    Optional<String> run() {
        return run(() -> {
            long calm = chance.below(4) == 0 ? CALM : 3000;
            after(calm, () -> faults.begin(FAULTS));
            cluster.runUntil(calm + FAULTS + Faults.LONGEST);
        });
    }

    /// The same with a fixed sequence of faults.
    Optional<String> run(Runnable scenario) {
        try {
            begin();
            scenario.run();
            for (long passed = 0; passed < HEALING; passed += CHECK) {
                cluster.runUntil(now() + CHECK);
                if (checker.lastRecord().isInUse()) {
                    availability.check(CHECK);
                }
            }
            checker.finish();
            return Optional.empty();
        } catch (Checker.Complaint complaint) {
            return Optional.of(complaint.getMessage());
        }
    }

    /// Starts with backend 0 as the primary, which all others follow.
    void begin() {
        log(plan.toString());
        SimPostgres primary = databases.getFirst();
        primary.hasClients = true;
        for (SimPostgres standby : databases.subList(1, plan.size())) {
            standby.standby = true;
            standby.receiveFrom(primary.id, true);
            if (standby.host.installed) {
                primary.makeSlot(standby.id);
            }
        }
        hosts.forEach(SimHost::startDaemon);
        after(0, this::tick);
    }

    private void tick() {

        for (SimPostgres database : databases) {
            database.tick();
            servedAt[database.id] = servedAt(database);
        }
        cluster.tick();
        if (!ledger.isSplit()) {
            checker.tick();
            authority.tick();
        }
        after(TICK, this::tick);
    }

    /// Ends the run as soon as the current thread of a daemon waits. The daemon itself may catch the exception.
    void fail(Throwable fault) {
        failure = failure.or(() -> Optional.of(fault));
    }

    void rethrowFailure() {
        if (failure.isPresent()) {
            throw failure.get() instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(failure.get());
        }
    }

    /// When it could last be reached as a primary.
    long servedAt(SimPostgres database) {
        return database.isPrimary() && database.host.isReachable() ? now() : servedAt[database.id];
    }

    FailoverLimits limits() {
        return plan.limits(priorities);
    }

    long now() {
        return timeline.now() / NANOS;
    }

    void after(long millis, Runnable action) {
        timeline.after(millis * NANOS, action);
    }

    /// How long a message takes.
    long latency() {
        return chance.between(1, chance.below(10) == 0 ? 80 : 5);
    }

    void log(String line) {
        if (!line.equals(lastLine)) {
            lastLine = line;
            story.add(now() + " " + line);
            if (Seeds.isSingle()) {
                System.out.println(story.getLast());
            }
        }
    }
}
