package org.pgwatchdog.simulator.replication;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;

/// A run of the joint simulation with `leader_follows_primary = 'at_promotion'`. Switchovers take place among the random faults.
/// The leader must then stay where it is, and follow one more change of the primary unless that host is unfit. Times are
/// milliseconds.
final class PlacementRun {
    static final String RESTLESS = "the leader moves without a new primary";
    static final String APART = "the leader has not followed the primary";
    static final String UNFIT = "an unfit host leads";
    static final String SESSIONS_END_TWICE =
            "the virtual IP has moved after clients were served again";

    /// Longer than any delay of the rules after an attempt.
    private static final long QUIET = 65_000;

    private static final long CHANGE = 25_000;

    /// What gives the cluster a new primary.
    enum Change {
        SWITCHOVER,
        CRASH,
        HOST_LOSS,
        BLACKOUT
    }

    final World world;
    final JointRun run;

    PlacementRun(World world) {
        this.world = world;
        this.run = new JointRun(world).withPrimaryOnly();
        world.followsPrimary = true;
        world.hasFindings = true;
        world.slotsOnStandbys = true;
    }

    /// Plays the run to its end, and returns the complaint if there is one.
    Optional<String> run() {
        return run.run(() -> {
            for (int count = 0; count < 3; count++) {
                world.after(world.chance.below(100_000), this::switchOver);
            }
            run.randomFaults();
            run.awaitRecovery("before the last change");
            if (run.mustWait()) {
                return;
            }
            requireRest();
            Change change = world.chance.pick(List.of(Change.values()));
            if (change != Change.BLACKOUT
                    && change != Change.HOST_LOSS
                    && world.chance.below(3) == 0) {
                makeFollowersUnfit();
            }
            requireFollowing(change);
        });
    }

    /// The leadership must not move, whether the roles are together or apart.
    void requireRest() {
        long term = term();
        run.pass(QUIET);
        if (term() != term) {
            throw new Checker.Complaint(RESTLESS, "before " + world.now());
        }
    }

    void makeFollowersUnfit() {
        world.databases.stream()
                .filter(one -> one.id != run.leader().id)
                .forEach(one -> one.host.defects.add(Defect.VIP_BLOCKED));
        run.pass(3000);
    }

    /// After the change, the first host that serves the clients of the virtual IP must keep it. That is the primary's host if it is
    /// fit.
    void requireFollowing(Change change) {
        SimPostgres old = world.databases.get(run.cluster.primary());
        Branch timeline = old.branch;
        int moves = world.leaderMoves;
        world.log("FAULT " + change + " of backend " + old.id);
        cause(change, old);
        Set<Integer> serving = new TreeSet<>();
        for (long end = world.now() + CHANGE; world.now() < end; run.pass(50)) {
            run.cluster.nodes().stream()
                    .filter(node -> servesSuccessorOf(timeline, node))
                    .forEach(node -> serving.add(node.core.id()));
            if (run.cluster
                    .leader()
                    .filter(one -> !one.host.defects.servesAsLeader())
                    .isPresent()) {
                throw new Checker.Complaint(UNFIT, "at " + world.now());
            }
        }
        // Such clients keep the leader from moving, unless they connect while it is handing over.
        boolean clientsCameFirst =
                change == Change.BLACKOUT
                        && serving.stream()
                                .anyMatch(id ->
                                        id != old.id
                                                && run.cluster.pools.get(id).foundPrimaryAtStart);
        if ((serving.size() > 1 && !clientsCameFirst) || world.leaderMoves > moves + 1) {
            throw new Checker.Complaint(
                    serving.size() > 1 ? SESSIONS_END_TWICE : RESTLESS, "after " + change);
        }
        int primary = run.cluster.primary();
        if (!serving.isEmpty()
                && !clientsCameFirst
                && world.hosts.get(primary).defects.isEmpty()
                && run.leader().id != primary) {
            throw new Checker.Complaint(APART, "after " + change);
        }
        if (!old.host.powered) {
            world.faults.powerOn(old);
        }
    }

    private void cause(Change change, SimPostgres primary) {
        switch (change) {
            case SWITCHOVER -> switchOver();
            case CRASH -> primary.crash();
            case HOST_LOSS -> world.faults.powerOff(primary);
            case BLACKOUT -> {
                world.databases.forEach(world.faults::powerOff);
                world.cluster.networkChanged();
                run.pass(2000);
                world.databases.forEach(world.faults::powerOn);
            }
        }
        world.cluster.networkChanged();
    }

    private boolean servesSuccessorOf(Branch timeline, JointNode node) {
        int backend = run.cluster.pools.get(node.core.id()).primary;
        return node.core.state().vip() == VipPhase.ESCALATED
                && backend >= 0
                && world.databases.get(backend).isPrimary()
                && !world.databases.get(backend).branch.equals(timeline);
    }

    private void switchOver() {
        int primary = run.cluster.primary();
        List<SimPostgres> standbys =
                world.databases.stream()
                        .filter(one ->
                                primary >= 0
                                        && run.cluster.isAttached(one.id)
                                        && one.streamsFrom(primary))
                        .toList();
        if (!standbys.isEmpty()
                && world.databases.get(primary).isPrimary()
                && !run.cluster.isFailingOver()) {
            int successor = world.chance.pick(standbys).id;
            run.cluster.leadingNode().ifPresent(node -> node.switchOver(successor));
        }
    }

    private long term() {
        return run.cluster.leadingNode().map(node -> node.core.state().term()).orElse(-1L);
    }
}
