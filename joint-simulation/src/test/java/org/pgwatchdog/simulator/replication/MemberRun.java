package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.member.MemberChanges;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.StepFailure;

/// A run in which an operator changes the members of a cluster that begins with three hosts. Times are milliseconds.
final class MemberRun {
    static final String UNFINISHED = "a change of the members does not end";
    static final String FORMER_MEMBER = "a removed host takes part in a cluster";

    private static final int HOSTS = 6;
    private static final int FOUNDERS = 3;
    private static final long FAULTS = 80_000;

    /// The time limit for a change without faults. It includes the pause after a failed base backup.
    private static final long CHANGE = 800_000;

    /// A cluster that has rightly had no primary for this long needs an operator, so the change cannot end.
    private static final long LASTING_WAIT = 120_000;

    final World world;
    final JointRun run;

    /// The hosts that a cluster was asked to add.
    private final Set<Integer> requested = new TreeSet<>();

    /// A command of the operator.
    interface Command {
        void run(MemberChanges node) throws StepFailure;
    }

    MemberRun(World world) {
        this.world = world;
        this.run = new JointRun(world);
    }

    static World world(long seed, Mutant mutant) {
        return world(seed, mutant, HOSTS);
    }

    static World world(long seed, Mutant mutant, int hosts) {
        var world = new World(seed, mutant, chance -> Plan.drawJoint(chance, hosts));
        world.changesMembers = true;
        world.primaryOnly = seed % 2 == 0;
        world.founders = FOUNDERS;
        world.cluster.cores.foundedBy(FOUNDERS);
        world.cluster.pools.forEach(pool -> pool.attached.removeIf(id -> id >= FOUNDERS));
        world.databases.subList(FOUNDERS, hosts).forEach(one -> retire(world, one));
        return world;
    }

    static void retire(World world, SimPostgres server) {
        server.host.installed = false;
        world.faults.powerOff(server);
    }

    /// Adds and removes hosts at random while faults occur. No commit may be lost.
    Optional<String> withChanges() {
        return run.run(() -> {
            long end = world.now() + FAULTS;
            world.faults.begin(FAULTS);
            while (world.now() < end) {
                int id = world.chance.pick(ids());
                switch (world.chance.below(5)) {
                    case 0, 1 -> add();
                    case 2, 3 -> remove(id);
                    default -> removeAndCancel(id);
                }
                run.pass(world.chance.between(100, 10_000));
            }
            run.pass(Math.max(0, world.faults.endsAt() - world.now()) + 6000);
            awaitCompletion();
        });
    }

    /// Loses a majority, and continues on the others. The lost hosts then return, and the cluster grows again.
    Optional<String> withLostMajority() {
        return run.run(() -> {
            for (int more = world.chance.below(3); more > 0; more--) {
                add();
                awaitCompletion();
            }
            List<SimPostgres> lost =
                    new ArrayList<>(ids().stream().map(world.databases::get).toList());
            List<SimPostgres> kept = new ArrayList<>();
            for (int count = world.chance.between(1, (lost.size() - 1) / 2); count > 0; count--) {
                kept.add(lost.remove(/* index */ world.chance.below(lost.size())));
            }
            run.awaitRecovery("before the loss");
            if (world.chance.below(3) == 0) {
                kept.forEach(one -> one.host.isolatedUntil = world.now() + 2500);
            }
            run.pass(world.chance.below(2500));
            lost.forEach(world.faults::powerOff);
            if (world.chance.below(3) == 0) {
                kept.forEach(world.faults::powerOff);
                run.pass(1000);
                kept.forEach(world.faults::powerOn);
            }
            run.pass(world.chance.between(3000, 40_000));
            if (world.chance.below(4) == 0) {
                interruptForce(kept);
            }
            force(kept);
            bringBack(lost, world.chance.below(2) * 5000L);
            add();
            awaitCompletion();
        });
    }

    void force(List<SimPostgres> kept) {
        world.checker.acceptsLossBeyond(kept);
        List<Integer> ids = kept.stream().map(one -> one.id).toList();
        CompletableFuture<String> result =
                order(
                        kept.getFirst().host.daemon.orElseThrow(),
                        "force " + ids,
                        node -> node.force(ids, Set.of()));
        run.passUntil(result::isDone);
        if (!result.join().isEmpty()) {
            throw new Checker.Complaint(UNFINISHED, result.join());
        }
        run.awaitService(Checker.NOT_WELL, 15_000);
    }

    void bringBack(List<SimPostgres> lost, long interval) {
        for (SimPostgres server : lost) {
            world.faults.powerOn(server);
            run.pass(interval);
        }
        for (long end = world.now() + 3000; world.now() < end; run.pass(10)) {
            if (world.cluster.nodes().stream()
                    .anyMatch(node ->
                            !ids().contains(node.daemon.host.id)
                                    && node.core.state().localNode().state()
                                            == WatchdogState.STANDING_FOR_LEADER)) {
                throw new Checker.Complaint(FORMER_MEMBER, "it is a candidate");
            }
        }
        run.awaitService(FORMER_MEMBER, 0);
        if (lost.stream().anyMatch(one -> one.host.daemon.isPresent())) {
            throw new Checker.Complaint(FORMER_MEMBER, "it has not yielded");
        }
    }

    /// The numbers of the current members.
    List<Integer> ids() {
        Members members = world.checker.lastMembers();
        return members.isStored() ? members.ids(_ -> true) : List.of(0, 1, 2);
    }

    /// Sets up the next host. As an operator would, it first repeats a request whose reply was lost.
    void add() {
        int next = Math.max(FOUNDERS, world.checker.lastMembers().nextId());
        int id =
                ids().stream()
                        .filter(one -> !world.hosts.get(one).installed)
                        .findFirst()
                        .orElse(next);
        if (id < HOSTS) {
            var _ = orderLeader("add " + id, adding(id));
        }
    }

    /// Puts a host that no cluster has used at this site, and returns whether it is one.
    boolean reserve(int id, String site) {
        SimHost host = world.hosts.get(id);
        boolean isUnused = !requested.contains(id);
        if (isUnused) {
            host.site = site;
        }
        return isUnused;
    }

    Command adding(int id) {
        return node -> {
            requested.add(id);
            Member added =
                    node.add(
                            Plan.nameOf(id),
                            5432,
                            number -> nameOf(id, number),
                            world.hosts.get(id).site);
            Members members = node.exchange(Members.NONE);
            world.after(1000, () -> setUp(world.databases.get(added.id()), members));
        };
    }

    /// Each simulated host has a fixed number, so a request that another one has overtaken is canceled.
    private static String nameOf(int host, int number) {
        if (number != host) {
            throw new CancellationException("another request came first");
        }
        return Plan.nameOf(host);
    }

    private void setUp(SimPostgres server, Members members) {
        if (!server.host.installed && members.has(server.id)) {
            server.host.installed = true;
            server.host.members = members;
            world.faults.powerOn(server);
        }
    }

    void remove(int id) {
        var _ = orderLeader("remove " + id, node -> node.remove(id));
    }

    /// The second command can arrive at any stage of the removal.
    private void removeAndCancel(int id) {
        remove(id);
        run.pass(world.chance.below(4000));
        var _ = orderLeader("cancel " + id, node -> node.cancelRemoval(id));
    }

    CompletableFuture<String> orderLeader(String title, Command command) {
        return world.cluster
                .leader()
                .map(leader -> order(leader, title, command))
                .orElseGet(() -> CompletableFuture.completedFuture("there is no leader"));
    }

    /// @return why the command has failed; empty if it has succeeded
    CompletableFuture<String> order(SimDaemon daemon, String title, Command command) {
        var result = new CompletableFuture<String>();
        daemon.process.start(
                "operator",
                () -> {
                    try {
                        command.run(daemon.replication.members().orElseThrow());
                        result.complete("");
                    } catch (StepFailure e) {
                        result.complete(e.trouble().cause());
                    } catch (CancellationException e) {
                        result.complete(e.getMessage());
                    }
                    daemon.log("OPERATOR " + title + ": " + result.join());
                });
        return result;
    }

    /// The primary's host cannot leave while an operator keeps all standbys detached, as the leader reports.
    private void attachSuccessors() {
        ClusterRecord record = world.checker.lastRecord();
        Members members = world.checker.lastMembers();
        if (members.isStored() && record.detached().containsAll(members.ids(Member::isEligible))) {
            world.cluster
                    .leader()
                    .ifPresent(leader ->
                            members.ids(Member::isEligible)
                                    .forEach(id ->
                                            world.cluster
                                                    .nodeOf(leader)
                                                    .bridge
                                                    .order(id, true, true, _ -> {})));
        }
    }

    /// Nor can it leave while its successors are kept for an operator, who then follows the advice of the status.
    private void rebuildSuccessors() {
        Members members = world.checker.lastMembers();
        if (!members.isComplete()) {
            members.ids(Member::isEligible)
                    .forEach(id -> rebuildIfKept(id, Trouble.Code.SECOND_PRIMARY));
        }
    }

    /// Runs `database copy` if the status shows this problem.
    void rebuildIfKept(int id, Trouble.Code problem) {
        world.hosts
                .get(id)
                .daemon
                .filter(daemon -> daemon.trouble.code() == problem)
                .ifPresent(daemon ->
                        daemon.process.start(
                                "operator",
                                () ->
                                        daemon.log(
                                                "OPERATOR copies: "
                                                        + daemon.replication
                                                                .carryOut(
                                                                        Order.of(
                                                                                Order.Kind.COPY,
                                                                                id))
                                                                .failure())));
    }

    /// A survivor's daemon is killed at about the moment at which a first attempt writes the record.
    private void interruptForce(List<SimPostgres> kept) {
        world.checker.acceptsLossBeyond(kept);
        List<Integer> ids = kept.stream().map(one -> one.id).toList();
        SimHost first = kept.getFirst().host;
        var before = first.copy.record().members();
        var result =
                order(
                        first.daemon.orElseThrow(),
                        "force " + ids,
                        node -> node.force(ids, Set.of()));
        for (long end = world.now() + 30_000;
                first.copy.record().members().equals(before)
                        && !result.isDone()
                        && world.now() < end; ) {
            run.pass(1);
        }
        run.pass(world.chance.below(2) * (long) world.chance.below(500));
        SimHost victim = world.chance.pick(kept).host;
        victim.killDaemon();
        run.pass(1000);
        victim.startDaemon();
        run.pass(5000);
    }

    /// Waits until no member is joining or leaving, and then switches off the removed hosts.
    void awaitCompletion() {
        long limit = world.now() + CHANGE;
        long ableAt = world.now();
        do {
            if (world.now() > limit) {
                throw new Checker.Complaint(
                        UNFINISHED,
                        world.checker.lastMembers().all().stream()
                                .map(one -> one.id() + " " + one.stage())
                                .toList()
                                .toString());
            }
            run.pass(3000);
            attachSuccessors();
            rebuildSuccessors();
            if (ids().stream().anyMatch(id -> !world.hosts.get(id).installed)) {
                add();
            }
            ableAt = run.mustWait() ? ableAt : world.now();
        } while (!world.checker.lastMembers().isComplete() && world.now() - ableAt < LASTING_WAIT);
        run.pass(5000);
        world.databases.stream()
                .filter(one -> one.host.installed && !ids().contains(one.id))
                .forEach(one -> retire(world, one));
    }
}
