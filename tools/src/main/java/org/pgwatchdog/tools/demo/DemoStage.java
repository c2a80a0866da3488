package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.tools.client.Status;

/// What the acts of the demonstration share: the cluster, the screen, and waiting for the one while telling the other.
/// A wait that ends in vain is an `IOException` with the last log lines of the nodes.
record DemoStage(PrintStream out, DemoCluster cluster) {
    /// For what includes the start of a process.
    static final Duration FORM_LIMIT = Duration.ofMinutes(3);

    static final Duration TAKEOVER_LIMIT = Duration.ofSeconds(60);

    private static final Duration LOOK_PERIOD = Duration.ofMillis(250);

    /// Prints the heading of a step.
    static void step(PrintStream out, String text) {
        out.println("\n==> " + text);
        out.flush();
    }

    void step(String text) {
        step(out, text);
    }

    /// Waits for one leader among so many nodes, and returns it.
    DemoNode awaitLeader(int living, Duration limit, String otherwise)
            throws IOException, InterruptedException {
        String meanwhile = "waiting for one leader and " + (living - 1) + " standby nodes";
        return await(limit, otherwise, meanwhile, () -> cluster.settledLeader(living));
    }

    /// Waits for a primary with two standbys, and returns its number.
    int awaitDatabases(DemoNode leader) throws IOException, InterruptedException {
        until(
                FORM_LIMIT,
                "the standbys did not follow a primary",
                () ->
                        leader.databases().stream().filter(DemoStage::isStandby).count()
                                == DemoCluster.NODES - 1);
        return awaitPrimary(leader);
    }

    /// Whether it is attached, and streams through the slot that pgwatchdog has made for it.
    static boolean isStandby(Status.Backend database) {
        Status.Replication known = database.replication();
        return database.isAttached() && known != null && known.streaming() && known.slot() != null;
    }

    /// Waits until the node knows a primary, and returns its number.
    int awaitPrimary(DemoNode node) throws IOException, InterruptedException {
        return await(TAKEOVER_LIMIT, "there was no primary", "no primary yet", node::primary);
    }

    /// Waits until the client is served again, and says how long it was not.
    String awaitClient(Prober prober, Instant killed) throws IOException, InterruptedException {
        Prober.Outage outage =
                await(
                        TAKEOVER_LIMIT,
                        "the client did not get an answer again",
                        "the client is waiting",
                        () -> prober.longestSince(killed));
        return String.format(Locale.ROOT, "%.3f s", outage.length().toNanos() / 1e9);
    }

    /// What the living nodes have told since the kill, and when the client was served again.
    DemoTimeline timeline(Prober prober, Instant killed, Predicate<HistoryEntry> shown) {
        DemoTimeline timeline = new DemoTimeline(killed);
        timeline.add(killed, "demo", "kill -9");
        for (DemoNode node : cluster.nodes()) {
            List<HistoryEntry> history = node.isAlive() ? node.daemon().history() : List.of();
            history.stream()
                    .filter(shown)
                    .forEach(entry -> timeline.add(entry.at(), "node " + node.id(), entry.text()));
        }
        for (Prober.Outage outage : prober.outages()) {
            timeline.add(
                    outage.end(),
                    "client",
                    "first answer after the outage, "
                            + outage.length().toMillis()
                            + " ms after the previous answer");
        }
        return timeline;
    }

    void until(Duration limit, String otherwise, BooleanSupplier condition)
            throws IOException, InterruptedException {
        boolean _ =
                await(
                        limit,
                        otherwise,
                        "waiting",
                        () -> Optional.of(true).filter(_ -> condition.getAsBoolean()));
    }

    /// @param otherwise begins the message of the failure
    /// @param meanwhile is shown every few seconds
    <T> T await(Duration limit, String otherwise, String meanwhile, Supplier<Optional<T>> look)
            throws IOException, InterruptedException {
        var time = new TimeLimit(limit);
        try (var _ = new ProgressLines(out, meanwhile)) {
            while (!time.spent()) {
                Optional<T> found = look.get();
                if (found.isPresent()) {
                    return found.get();
                }
                Thread.sleep(LOOK_PERIOD);
            }
        }
        StringBuilder logs = new StringBuilder();
        for (DemoNode node : cluster.nodes()) {
            logs.append("\n--- log of node ").append(node.id()).append('\n').append(node.logTail());
        }
        throw new IOException(late(otherwise, limit) + logs);
    }

    private static String late(String otherwise, Duration limit) {
        var machine = ManagementFactory.getOperatingSystemMXBean();
        return String.format(
                Locale.ROOT,
                "%s within %d s (load %.1f on %d CPUs; with a load above two per CPU, this machine is too busy)",
                otherwise,
                limit.toSeconds(),
                machine.getSystemLoadAverage(),
                machine.getAvailableProcessors());
    }
}
