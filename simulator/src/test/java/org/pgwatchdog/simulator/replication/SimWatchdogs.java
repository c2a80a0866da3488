package org.pgwatchdog.simulator.replication;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.pgwatchdog.replication.rules.ClusterView;

/// What the cluster of watchdogs gives to replication: one leader at most, health checks, and one decision after the other.
///
/// A next leader finishes a failover. The other simulations hold the real cores to that.
final class SimWatchdogs implements Watchdogs {
    private final World world;
    private final SortedSet<Integer> attached = new TreeSet<>();
    private final long[] answeredAt;

    /// After so many milliseconds without an answer a backend is given up.
    private final int healthCheck;

    private Optional<SimDaemon> leader = Optional.empty();
    private long electionAt;
    private int primary;

    /// Whether the primary is given up, and the failover is not over.
    private boolean failing;

    private boolean failoverRuns;

    SimWatchdogs(World world) {
        this.world = world;
        this.answeredAt = new long[world.plan.size()];
        this.healthCheck = world.chance.between(200, 6000);
        attached.addAll(world.plan.names().keySet());
    }

    @Override
    public int primary() {
        return primary;
    }

    @Override
    public boolean isFailingOver() {
        return failing;
    }

    @Override
    public boolean isAttached(int backend) {
        return attached.contains(backend);
    }

    @Override
    public Optional<SimDaemon> leader() {
        return leader;
    }

    private boolean hasLeader() {
        return leader.isPresent();
    }

    @Override
    public boolean leads(SimDaemon daemon) {
        return leader.filter(daemon::equals).isPresent() && daemon.host.isInCluster();
    }

    @Override
    public ClusterView view(SimHost host) {
        return host.isInCluster() && hasLeader() ? host.heard : ClusterView.OUT_OF_TOUCH;
    }

    @Override
    public boolean obeys(SimDaemon actor, SimDaemon sender) {
        return leads(sender) && actor.host.view().inTouch();
    }

    @Override
    public boolean isHostAlive(SimDaemon daemon, int backend) {
        return backend >= 0 && world.hosts.get(backend).isInCluster();
    }

    @Override
    public boolean hasClients(SimPostgres database) {
        return database.hasClients && (!world.plan.fenced() || database.host.view().inTouch());
    }

    @Override
    public void detach(int backend) {
        setAttached(backend, false);
    }

    @Override
    public void startDaemon(SimHost host) {
        host.daemon = Optional.of(new SimDaemon(world, host));
    }

    /// Some hosts start PostgreSQL by themselves; with fencing it is held back then.
    @Override
    public void startAtBoot(SimPostgres database) {
        if (database.phase == SimPostgres.Phase.CRASHED && world.chance.below(2) == 0) {
            database.start(world.plan.fenced());
        }
    }

    @Override
    public void runUntil(long end) {
        while (world.now() < end) {
            world.timeline.runNext();
        }
    }

    /// The leader gives up, or is lost.
    @Override
    public void loseLeader() {
        leader = Optional.empty();
        failoverRuns = false;
        electionAt = world.now() + world.chance.between(100, 4000);
    }

    /// All nodes have restarted.
    @Override
    public void forgetPrimary() {
        loseLeader();
        failing = false;
        primary = -1;
    }

    @Override
    public void tick() {
        if (leader.isPresent() && !leads(leader.get())) {
            loseLeader();
        }
        if (leader.isEmpty() && world.now() >= electionAt) {
            elect();
        }
        for (SimPostgres database : world.databases) {
            if (serves(database) || !isAttached(database.id)) {
                answeredAt[database.id] = world.now();
            } else if (hasLeader()
                    && !failing
                    && world.now() - answeredAt[database.id] > healthCheck) {
                setAttached(database.id, false);
            }
        }
        if (hasLeader() && failing && !failoverRuns) {
            failOver(leader.orElseThrow());
        } else if (hasLeader()
                && !failing
                && (primary < 0 || world.databases.get(primary).standby)) {
            findPrimary();
        }
    }

    private static boolean serves(SimPostgres database) {
        return database.answers() && database.host.isReachable();
    }

    private void elect() {
        List<SimHost> candidates = world.hosts.stream().filter(SimHost::isInCluster).toList();
        if (!candidates.isEmpty()) {
            leader = world.chance.pick(candidates).daemon;
            world.log("node " + leader.orElseThrow().host.id + " leads");
            announce();
        }
    }

    private void failOver(SimDaemon daemon) {
        failoverRuns = true;
        int old = primary;
        SimPostgres database = world.databases.get(old);
        if (world.plan.fenced()) {
            database.crash();
        }
        int successor = attached.stream().filter(id -> id != old).findFirst().orElse(-1);
        daemon.leader.failOver(
                old,
                successor,
                _ -> {
                    if (leads(daemon) && failing && primary == old) {
                        failing = false;
                        failoverRuns = false;
                        attached.remove(old);
                        primary = -1;
                        findPrimary();
                        announce();
                    }
                });
    }

    private void findPrimary() {
        for (int id : attached) {
            SimPostgres database = world.databases.get(id);
            if (database.isPrimary() && serves(database)) {
                primary = id;
                database.hasClients = true;
                world.checker.madePrimary(database);
                announce();
                return;
            }
        }
    }

    /// A daemon asks for a decision, which waits behind a failover.
    @Override
    public void request(SimDaemon daemon, int backend, boolean wanted, Consumer<Boolean> then) {
        daemon.await(
                30_000,
                () -> !failing,
                free -> {
                    boolean done =
                            free
                                    && daemon.host.view().inTouch()
                                    && (!wanted || serves(world.databases.get(backend)));
                    if (done) {
                        setAttached(backend, wanted);
                    }
                    then.accept(done);
                });
    }

    /// Detaching the primary is a failover.
    private void setAttached(int backend, boolean wanted) {
        world.log("the cluster " + (wanted ? "attaches " : "gives up ") + backend);
        if (wanted) {
            attached.add(backend);
        } else if (backend == primary) {
            failing = true;
        } else {
            attached.remove(backend);
            world.checker.decidedOn(backend);
        }
        announce();
    }

    /// The leader knows it at once, the others a little later.
    private void announce() {
        world.log("primary " + primary + ", attached " + attached);
        for (SimHost host : world.hosts) {
            Runnable hear =
                    () -> {
                        host.heard = new ClusterView(true, false, primary, attached);
                        host.daemon
                                .flatMap(daemon -> daemon.keeper)
                                .ifPresent(SimStandbySupervisor::hurry);
                    };
            if (host.daemon.equals(leader)) {
                hear.run();
            } else {
                world.after(world.latency(), hear);
            }
        }
    }
}
