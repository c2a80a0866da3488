package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PrimaryRole;

/// Which databases accept writes, in profile `fenced-primaries`: database 0 runs on host 0 and so on, and its host keeps it
/// from writing when its permit is over, whatever has become of the process. Two databases that accept writes are a
/// violation.
final class SimPrimaries {
    /// A primary that has never had a permit may write for this time, so that an installation interrupts nobody.
    private static final Duration FIRST_GRACE = Duration.ofSeconds(60);

    /// How long a suspended database may be silent before health checks give it up.
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final Duration ACT_MIN = Duration.ofMillis(1);
    private static final Duration ACT_MAX = Duration.ofMillis(800);

    /// How often the host cannot end a database.
    private static final Ratio FAILS = Ratio.percent(10);

    private final SimCluster cluster;
    private final Prng prng;
    private final boolean[] primary = new boolean[SimDatabases.COUNT];

    /// The timeline in which it was the primary, if its host keeps it from being it again; 0 if not.
    private final int[] held = new int[SimDatabases.COUNT];

    private final int[] timeline = new int[SimDatabases.COUNT];
    private int lastTimeline = 1;

    /// The latest timeline in which writes were accepted.
    private int writtenTimeline;

    /// Whether the database is not fenced: until its host has the first permit, and again after the node was stopped in
    /// order. The cluster cannot know how long such a primary writes (docs/failover/safety.md, "What fencing cannot do").
    private final boolean[] released = new boolean[SimDatabases.COUNT];

    private final long[] until = new long[SimDatabases.COUNT];
    private boolean on;

    SimPrimaries(SimCluster cluster, Prng prng) {
        this.cluster = cluster;
        this.prng = prng;
    }

    void begin() {
        on = cluster.hosts.size() >= SimDatabases.COUNT || cluster.witnessStore.isOn();
        if (cluster.witnessStore.isOn()) {
            cluster.databases.keepOnly(cluster.hosts.size());
        }
        primary[0] = true;
        timeline[0] = lastTimeline;
        Arrays.fill(until, FIRST_GRACE.toNanos());
        Arrays.fill(released, true);
    }

    private boolean hasDatabase(SimHost host) {
        return on && host.id() < SimDatabases.COUNT;
    }

    /// Whether a health check on this host gets an answer, apart from what [SimDatabases#reaches] says.
    boolean answers(SimHost host, int database) {
        if (!on || database >= cluster.hosts.size()) {
            return true;
        }
        SimHost home = cluster.host(database);
        boolean suspended =
                primary[database] && cluster.timeline.now() - until[database] > PATIENCE.toNanos();
        return !suspended && (home == host || cluster.network.passesBothWays(host, home));
    }

    private boolean writes(int database) {
        return primary[database]
                && cluster.databases.isAlive(database)
                && cluster.timeline.now() < until[database];
    }

    /// Runs after every event.
    void check() {
        if (!on) {
            return;
        }
        int count = 0;
        for (int database = 0; database < SimDatabases.COUNT; database++) {
            count += writes(database) && !released[database] ? 1 : 0;
        }
        if (count > 1) {
            throw Violation.safety(
                    "the primary: "
                            + IntStream.range(0, SimDatabases.COUNT)
                                    .filter(this::writes)
                                    .mapToObj(database -> "db" + database)
                                    .toList()
                            + " accept writes at once");
        }
        if (cluster.witnessStore.isOn()) {
            requireLatestWriter();
        }
    }

    /// A primary that goes on after a later one has accepted writes would lose those.
    private void requireLatestWriter() {
        for (int database = 0; database < SimDatabases.COUNT; database++) {
            if (!writes(database) || released[database]) {
                continue;
            }
            if (timeline[database] < writtenTimeline) {
                throw Violation.safety(
                        "the primary: db%d accepts writes after a later primary has"
                                .formatted(database));
            }
            writtenTimeline = timeline[database];
        }
    }

    /// What is wrong in a settled cluster.
    List<String> complaints() {
        List<String> complaints = new ArrayList<>();
        for (int database = 0; on && database < SimDatabases.COUNT; database++) {
            boolean right = database == cluster.databases.primary();
            if (right && !writes(database)) {
                complaints.add(
                        "db"
                                + database
                                + " is the primary, and "
                                + (primary[database] ? "may not write" : "does not know it"));
            } else if (!right && primary[database] && cluster.databases.isAlive(database)) {
                complaints.add("db" + database + " is a second primary");
            }
        }
        return complaints;
    }

    // What happens to the databases.

    /// A failover command has promoted this one.
    void promoted(int database) {
        if (!on) {
            return;
        }
        primary[database] = true;
        held[database] = 0;
        timeline[database] = ++lastTimeline;
        report(cluster.host(database));
    }

    void powerLost(SimHost host) {
        if (hasDatabase(host)) {
            cluster.databases.kill(host.id());
            hold(host.id());
            until[host.id()] = 0;
        }
    }

    void powerBack(SimHost host) {
        if (hasDatabase(host)) {
            cluster.databases.revive(host.id());
        }
    }

    // The node of the host.

    /// A process starts. It knows its databases before it hears of any other node.
    void started(NodeLife life) {
        if (hasDatabase(life.host)) {
            life.offer(seen(life.host.id()));
        }
    }

    /// The process ends by itself.
    void stopped(SimHost host) {
        if (hasDatabase(host)) {
            released[host.id()] = true;
            until[host.id()] = Long.MAX_VALUE;
        }
    }

    private void report(SimHost host) {
        if (!hasDatabase(host)) {
            return;
        }
        cluster.timeline.after(prng.between(ACT_MIN, ACT_MAX), () -> host.offer(seen(host.id())));
    }

    private void hold(int database) {
        if (primary[database]) {
            held[database] = timeline[database];
            primary[database] = false;
        }
    }

    private Event seen(int database) {
        List<Integer> it = List.of(database);
        return new Event.DatabasesGuarded(
                it,
                primary[database]
                        ? List.of(new PrimaryRole(database, timeline[database]))
                        : List.of(),
                held[database] > 0
                        ? List.of(new PrimaryRole(database, held[database]))
                        : List.of());
    }

    /// @param end in virtual time
    void permit(SimHost host, List<Integer> backends, long end) {
        if (hasDatabase(host)) {
            released[host.id()] = false;
            until[host.id()] = backends.contains(host.id()) ? end : 0;
        }
    }

    void end(NodeLife life, int database) {
        if (!hasDatabase(life.host)) {
            return;
        }
        boolean works = !prng.chance(FAILS);
        cluster.timeline.after(
                prng.between(ACT_MIN, ACT_MAX),
                () -> {
                    if (works && life.host.powered()) {
                        hold(database);
                        life.offer(seen(database));
                    }
                    life.offer(new Event.PrimaryEnded(database, works, "simulated"));
                });
    }

    void resume(SimHost host, int database) {
        if (!hasDatabase(host)) {
            return;
        }
        if (database != cluster.databases.primary()) {
            throw Violation.safety(
                    "db%d is to be the primary again, but db%d was promoted after it"
                            .formatted(database, cluster.databases.primary()));
        }
        cluster.timeline.after(
                prng.between(ACT_MIN, ACT_MAX),
                () -> {
                    if (held[database] > 0 && cluster.databases.isAlive(database)) {
                        cluster.trace.note("db" + database, "is the primary again");
                        promoted(database);
                    }
                });
    }
}
