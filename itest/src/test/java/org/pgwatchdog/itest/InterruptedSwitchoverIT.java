package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.CatalogCluster.Hosts;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.FailureLogs;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// One host loses power during a switchover while a client writes. The other two must serve the client with all acknowledged rows,
/// and the host must rejoin afterwards. The rounds share a cluster, which is replaced if one of them fails.
///
/// The property `itest.moments` is a regular expression that selects other rounds, such as `PRIMARY-PROMOTION-.*`.
@RequiresSystemd
@RunsDatabases
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("night")
class InterruptedSwitchoverIT {
    private static final String DEFAULT_MOMENTS =
            "SUCCESSOR-.*-\\d|.*-(SHUTDOWN-1|PROMOTION-[0248])";
    private static final int LAST_STEP = 30;
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Executor THREADS = task -> Thread.ofPlatform().daemon().start(task);

    private CatalogCluster cluster;
    private CompletableFuture<Command> switchover;

    /// The events from which the steps are counted. With only one, a busy machine would never reach the promotion.
    enum Phase {
        /// The successor is told to stop its WAL receiver, which is the last step before its promotion.
        PROMOTION,
        /// The primary is told to shut down.
        SHUTDOWN,
        /// The other standby has begun to receive the first segment of the new timeline, of which it gets only a part.
        PARTIAL_SEGMENT
    }

    /// @param step the tenths of a second from the beginning of the phase to the power failure
    record Moment(Hosts lost, Phase phase, int step) {
        @Override
        public String toString() {
            return lost + "-" + phase + "-" + step;
        }
    }

    static Stream<Moment> moments() {
        List<Moment> all = new ArrayList<>();
        for (Hosts lost : List.of(Hosts.SUCCESSOR, Hosts.PRIMARY, Hosts.OTHER_STANDBY)) {
            for (Phase phase : List.of(Phase.PROMOTION, Phase.SHUTDOWN)) {
                for (int step = 0; step <= LAST_STEP; step++) {
                    all.add(new Moment(lost, phase, step));
                }
            }
        }
        all.add(new Moment(Hosts.SUCCESSOR, Phase.PARTIAL_SEGMENT, 2));
        String selection = System.getProperty("itest.moments", DEFAULT_MOMENTS);
        return all.stream().filter(moment -> moment.toString().matches(selection));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("moments")
    void theOtherHostsContinue(Moment moment) throws IOException {
        boolean isNew = cluster == null;
        if (isNew) {
            cluster = new CatalogCluster();
        }
        try {
            if (isNew) {
                cluster.install();
            }
            play(moment);
        } catch (AssertionError | RuntimeException e) {
            log(moment, "failed: " + e);
            Path logs = FailureLogs.DIRECTORY.resolve("InterruptedSwitchoverIT-" + moment);
            try {
                cluster.saveLogs(logs);
            } finally {
                removeCluster();
            }
            throw new AssertionError(moment + " (logs in " + logs + "): " + e.getMessage(), e);
        }
    }

    private void play(Moment moment) {
        if (moment.phase() == Phase.PARTIAL_SEGMENT) {
            forbidCommitsWithoutStandby();
        }
        log(
                moment,
                "primary, successor and standby are %s; the virtual IP is on %s"
                        .formatted(cluster.ids(Hosts.ALL), cluster.holders()));
        Instant lost = interruptWhileWriting(moment);
        cluster.client().write();
        log(moment, "a commit after " + Duration.between(lost, Instant.now()).toSeconds() + " s");
        cluster.awaitPrimary();
        List<Integer> primary = cluster.primaries();
        assertThat(cluster.client().takeMissingRows()).as(Safety.ROWS).isEmpty();

        cluster.powerOn(Hosts.ALL);
        cluster.awaitRedundancy();
        assertThat(cluster.client().takeMissingRows()).as(Safety.ROWS).isEmpty();
        Command result = switchover.join();
        log(moment, "the command has printed: " + (result.output() + result.errors()).strip());
        assertThat(result.exit()).as("the command ends by itself").isNotNegative();
        assertThat(cluster.primaries()).as("the switchover is not repeated").isEqualTo(primary);
    }

    /// The last round keeps the only running standby from confirming WAL. On a busy machine, the successor could begin to commit alone
    /// before its power failure, and the others would have to wait for it.
    private void forbidCommitsWithoutStandby() {
        cluster.sh(
                Hosts.ALL,
                """
                sed -i "s/^replication_synchronous *=.*/replication_synchronous = 'strict'/" /etc/pgwatchdog/pgwatchdog.conf
                grep -q "^replication_synchronous = 'strict'" /etc/pgwatchdog/pgwatchdog.conf
                systemctl restart pgwatchdog
                """);
        cluster.awaitRedundancy();
    }

    /// Returns the time of the power failure.
    private Instant interruptWhileWriting(Moment moment) {
        BooleanSupplier hasBegun = prepare(moment.phase());
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> writer =
                CompletableFuture.runAsync(
                        () -> {
                            while (writing.get()) {
                                Command _ = cluster.client().tryWrite();
                                Await.elapse(TICK);
                            }
                        },
                        THREADS);
        try {
            // The command is refused while a check of a host that has just booted is incomplete.
            Await.untilSparingly("the switchover", STEP, () -> switchOverUntil(moment, hasBegun));
            Await.elapse(TICK.multipliedBy(moment.step()));
            cluster.machine(moment.lost()).halt();
            Instant lost = Instant.now();
            log(
                    moment,
                    "power failure; the servers have segments of the timelines "
                            + Stream.of(Hosts.PRIMARY, Hosts.SUCCESSOR, Hosts.OTHER_STANDBY)
                                    .map(this::timeline)
                                    .toList());
            writing.set(false);
            cluster.powerOff(moment.lost());
            return lost;
        } finally {
            writing.set(false);
            writer.join();
        }
    }

    /// Starts the command on a host that remains, and returns its result if it ends before the phase has begun.
    private Optional<String> switchOverUntil(Moment moment, BooleanSupplier hasBegun) {
        SystemdHost host =
                cluster.machine(
                        moment.lost() == Hosts.OTHER_STANDBY ? Hosts.PRIMARY : Hosts.OTHER_STANDBY);
        String target = String.valueOf(cluster.id(Hosts.SUCCESSOR));
        switchover =
                CompletableFuture.supplyAsync(
                        () ->
                                host.run(
                                        STEP,
                                        "pgwatchdog",
                                        "database",
                                        "switchover",
                                        "--to",
                                        target),
                        THREADS);
        while (!hasBegun.getAsBoolean()) {
            if (switchover.isDone()) {
                Command result = switchover.join();
                assertThat(result.succeeded())
                        .as("success without the phase: %s", result)
                        .isFalse();
                log(moment, "refused: " + result.errors().strip());
                return Optional.of(result.toString());
            }
            Await.elapse(POLL);
        }
        return Optional.empty();
    }

    /// Returns the test for the beginning of the phase. It starts no process, which would take longer than a step.
    private BooleanSupplier prepare(Phase phase) {
        return switch (phase) {
            case SHUTDOWN -> () -> Files.exists(file(Hosts.PRIMARY, "standby.signal"));
            case PROMOTION -> () -> settingsOfSuccessor().contains("primary_conninfo = ''");
            case PARTIAL_SEGMENT -> {
                limitTheFirstSegment();
                int old = timeline(Hosts.OTHER_STANDBY);
                yield () -> timeline(Hosts.OTHER_STANDBY) > old;
            }
        };
    }

    /// The segment has 2 MB before the switch point. A standby streams it on the old timeline and again on the new one, but gets only 3 MB.
    private void limitTheFirstSegment() {
        cluster.sql(
                "SELECT pg_switch_wal(), pg_logical_emit_message(true, '', repeat('x', 2000000))");
        cluster.sh(
                Hosts.SUCCESSOR,
                """
                nft add table inet limited
                nft add chain inet limited out '{ type filter hook output priority 0; }'
                for host in pg1 pg2 pg3; do
                    nft add rule inet limited out ip daddr $host tcp sport 5432 meta length gt 1400 quota over 3 mbytes drop
                done
                """);
    }

    private String settingsOfSuccessor() {
        try {
            return Files.readString(file(Hosts.SUCCESSOR, "postgresql.auto.conf"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The latest timeline of which a server has a segment.
    private int timeline(Hosts host) {
        return Stream.of(file(host, "pg_wal").toFile().list())
                .filter(name -> name.matches("[0-9A-F]{24}"))
                .mapToInt(name -> Integer.parseInt(name, 0, 8, 16))
                .max()
                .orElseThrow();
    }

    private Path file(Hosts host, String name) {
        return cluster.machine(host).path("var/lib/postgresql/15/main/" + name);
    }

    private static void log(Moment moment, String text) {
        System.out.printf("itest: %s %s: %s%n", Instant.now(), moment, text);
    }

    @AfterAll
    void removeCluster() {
        try (CatalogCluster _ = cluster) {
            cluster = null;
        }
    }
}
