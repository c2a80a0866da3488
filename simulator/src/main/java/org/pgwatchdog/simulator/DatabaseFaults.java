package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.model.BackendStatuses;

/// Faults of the databases and of the connections to them, and the operator who attaches databases that have recovered.
final class DatabaseFaults {
    /// The time within which a settled cluster must replace a dead primary: health checks, two repetitions of the
    /// request, and the command.
    static final Duration REPLACED_MAX =
            SimBridge.CHECK_MAX
                    .plus(SimBridge.REPEAT_MAX.multipliedBy(3))
                    .plus(FailoverCommands.COMMAND_MAX.multipliedBy(2));

    /// Maximum interval between the operator's rounds.
    static final Duration ROUND_MAX = Duration.ofSeconds(8);

    private static final Duration ROUND_MIN = Duration.ofSeconds(2);

    private final SimCluster cluster;
    private final Prng prng;

    DatabaseFaults(SimCluster cluster, Prng prng) {
        this.cluster = cluster;
        this.prng = prng;
    }

    void begin() {
        cluster.timeline.after(prng.between(ROUND_MIN, ROUND_MAX), this::round);
    }

    /// Attaches each database that is alive but marked as down, through the pgpool of a random node.
    private void round() {
        SimHost host = prng.pick(cluster.hosts);
        for (int database = 0; database < SimDatabases.COUNT; database++) {
            boolean attach =
                    cluster.databases.isAlive(database) && cluster.pool(host).isDown(database);
            if (attach && host.running()) {
                order(host, FailoverKind.FAILBACK, database);
            }
        }
        begin();
    }

    int killPrimary() {
        int primary = cluster.databases.primary();
        cluster.databases.kill(primary);
        return primary;
    }

    int killAny() {
        int database = prng.below(SimDatabases.COUNT);
        cluster.databases.kill(database);
        return database;
    }

    /// An operator detaches a standby.
    void detachAny() {
        SimHost host = prng.pick(cluster.hosts);
        int database = prng.below(SimDatabases.COUNT);
        if (host.running() && database != cluster.databases.primary()) {
            cluster.trace.note(host, "its operator detaches db" + database);
            order(host, FailoverKind.DEGENERATE, database);
        }
    }

    private static void order(SimHost host, FailoverKind kind, int database) {
        host.life().flatMap(life -> life.bridge).ifPresent(bridge -> bridge.order(kind, database));
    }

    /// Cuts some pools off from a database. Returns the action that repairs it.
    Runnable loseWay(List<SimHost> hosts, int database) {
        cluster.trace.note("db" + database, "out of reach of " + hosts);
        hosts.forEach(host -> cluster.databases.cut(host, database));
        return () -> hosts.forEach(host -> cluster.databases.heal(host, database));
    }

    void repairAll() {
        cluster.databases.healAll();
        for (int database = 0; database < SimDatabases.COUNT; database++) {
            cluster.databases.revive(database);
        }
    }

    /// Kills the primary of a settled cluster. A healthy majority must replace it.
    void requireReplacement() {
        int lost = killPrimary();
        cluster.runUntil(cluster.timeline.now() + REPLACED_MAX.toNanos());
        if (cluster.databases.primary() == lost) {
            throw Violation.liveness(
                    "db"
                            + lost
                            + " has been dead for "
                            + REPLACED_MAX.toSeconds()
                            + " s, everybody sees it, and nobody was promoted");
        }
    }

    /// The problems that remain after the faults; empty if there are none.
    static List<String> complaints(SimCluster cluster) {
        List<String> complaints = new ArrayList<>();
        Optional<BackendStatuses> expected = Optional.empty();
        for (SimHost host : cluster.hosts) {
            NodeLife life = host.life().orElse(null);
            if (life == null) {
                continue;
            }
            if (host.leads()) {
                expected = Optional.of(cluster.pool(host).book());
            }
            if (life.bridge.map(SimBridge::isBusy).orElse(false)) {
                complaints.add(host + " still works on a database");
            }
        }
        expected.ifPresentOrElse(
                book -> compare(cluster, book, complaints),
                () -> complaints.add("nobody has a word on the databases"));
        return complaints;
    }

    private static void compare(
            SimCluster cluster, BackendStatuses expected, List<String> complaints) {
        for (SimHost host : cluster.hosts) {
            Optional<BackendStatuses> book =
                    host.life().flatMap(life -> life.snapshot().backends());
            BackendStatuses pool = cluster.pool(host).book();
            if (!pool.equals(expected) || !book.equals(Optional.of(expected))) {
                complaints.add(
                        "n%d has the book %s and the pool %s, the leader's pool %s"
                                .formatted(host.id(), book, pool, expected));
            }
        }
        SimPool leaders = new SimPool();
        leaders.take(expected);
        for (int database = 0; database < SimDatabases.COUNT; database++) {
            if (cluster.databases.isAlive(database) == leaders.isDown(database)) {
                complaints.add(
                        "db%d is %s, but not in the books"
                                .formatted(
                                        database,
                                        cluster.databases.isAlive(database) ? "alive" : "dead"));
            }
        }
        int primary = cluster.databases.primary();
        if (expected.primaryNodeId() != primary) {
            complaints.add(
                    "the books take db"
                            + expected.primaryNodeId()
                            + " for the primary, not "
                            + primary);
        }
    }
}
