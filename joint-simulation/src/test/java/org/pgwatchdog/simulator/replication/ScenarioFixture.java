package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.ClusterRecord;

/// The cluster of a fixed sequence of faults. A is the first primary, and B and C are its standbys. Times are milliseconds.
abstract class ScenarioFixture {
    static final long SEED = Long.getLong("joint.seed", 0);

    /// Long enough for an election and a failover.
    static final long FAILOVER = 40_000;

    JointRun run;

    World world;

    SimPostgres a;

    SimPostgres b;

    SimPostgres c;

    SimPostgres awaitPromotion() {
        run.passUntil(() -> b.isPromoting() || c.isPromoting());
        return b.isPromoting() ? b : c;
    }

    void reveals(Mutant mutant, Runnable scenario) {
        reveals(mutant, 3, scenario);
    }

    void reveals(Mutant mutant, int hosts, Runnable scenario) {
        assertThat(play(Mutant.NONE, hosts, scenario)).isEmpty();
        assertThat(play(mutant, hosts, scenario).orElse("")).startsWith(mutant.complaint);
    }

    Optional<String> play(Mutant mutant, int hosts, Runnable scenario) {
        return play(mutant, Plan.scripted(hosts), scenario);
    }

    Optional<String> play(Mutant mutant, Plan plan, Runnable scenario) {
        create(mutant, plan);
        return run.run(scenario);
    }

    void create(Mutant mutant, Plan plan) {
        world = new World(SEED, mutant, _ -> plan);
        run = new JointRun(world);
        a = world.databases.get(0);
        b = world.databases.get(1);
        c = world.databases.get(Math.min(2, plan.size() - 1));
    }

    /// The cluster must have no primary until the host of this server is back.
    void waitsFor(SimPostgres server) {
        run.pass(FAILOVER);
        assertThat(world.databases).noneMatch(SimPostgres::isPrimary);
        world.faults.powerOn(server);
    }

    /// Does what `database promote --force --to` does, and waits until that server is the primary.
    void forcePromotion(SimDaemon leader, SimPostgres server) {
        var command = new Order(Order.Kind.REPLACE_PRIMARY, -1, server.id, "", true);
        leader.process.start(
                "operator", () -> leader.log(leader.replication.carryOut(command).text()));
        run.passUntil(server::isPrimary);
    }

    /// Runs `pgwatchdog pause` or `pgwatchdog resume` on the host of this server.
    void pause(SimPostgres server, boolean pause) {
        world.cluster.nodeOf(server.host.daemon.orElseThrow()).core.pause(pause);
        run.pass(3000);
    }

    void stall(long millis, SimPostgres... standbys) {
        for (SimPostgres standby : standbys) {
            standby.receivesFrom = world.now() + millis;
        }
    }

    void await(BooleanSupplier condition) {
        long limit = world.now() + FAILOVER;
        while (!condition.getAsBoolean()) {
            assertThat(world.now()).as("simulated time").isLessThan(limit);
            run.pass(100);
        }
    }

    SimHost leader() {
        return world.cluster.leader().orElseThrow().host;
    }

    ClusterRecord record() {
        return world.checker.lastRecord();
    }
}
