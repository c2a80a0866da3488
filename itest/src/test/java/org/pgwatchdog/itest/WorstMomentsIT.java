package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;

/// The primary crashes, and a host then loses power at an event of the recovery, which a fault at a random time would hardly ever hit. One
/// host may replay slowly, and the disks lose whatever was not flushed. Either the archive fails throughout, or the [MixedWorkload] runs.
///
/// `-Ditest.rounds` sets the number of rounds, and `-Ditest.seed` repeats the choices of an earlier run.
@RequiresSystemd
@RunsDatabases
@Tag("night")
class WorstMomentsIT {
    private static final String DATA = "var/lib/postgresql/15/main/";
    private static final Duration POLL = Duration.ofMillis(5);

    /// The WAL that cannot be archived and the copies of diverged WAL would fill a disk after about 40 rounds.
    private static final int ROUNDS_PER_CLUSTER = 25;

    /// Long enough for the other two hosts to begin another failover.
    private static final Duration OUTAGE = Duration.ofSeconds(8);

    private static final Pattern COPY_ADVICE = Pattern.compile("pgwatchdog database copy \\w+");

    /// Prints `waits` unless a commit completes while no WAL sender runs.
    private static final String COMMIT_WITHOUT_SENDERS =
            """
            trap 'pkill -CONT -f "^postgres: .*walsender"' EXIT
            rm -f /run/committed
            { echo '\\! pkill -STOP -f "^postgres: .*walsender"'; echo "SELECT pg_logical_emit_message(true, '', '');"; } |
                { runuser -u postgres -- psql -Xq; touch /run/committed; } >/dev/null 2>&1 &
            until pgrep -f '^postgres: .*local. SELECT waiting for' >/dev/null; do [ ! -e /run/committed ] || exit 0; sleep 0.05; done
            echo waits
            """;

    private final long seed = Long.getLong("itest.seed", System.currentTimeMillis());
    private final Random random = new Random(seed);
    private InstalledCluster cluster;

    private enum Event {
        SUCCESSOR_RECORDED,
        PROMOTION,
        REWIND,
        STANDBY_STARTS,
        STANDBY_ADDED
    }

    @Test
    void noAcknowledgedRowIsLostWhileTheArchiveFails() throws IOException {
        for (int rounds : roundsOfEachCluster()) {
            playWithFailingArchive(rounds);
        }
    }

    @Test
    void noAcknowledgedRowIsLostUnderTheMixedWorkload() throws IOException {
        for (int rounds : roundsOfEachCluster()) {
            playUnderMixedWorkload(rounds);
        }
    }

    private static int[] roundsOfEachCluster() {
        return IntStream.iterate(
                        Integer.getInteger("itest.rounds", 10),
                        left -> left > 0,
                        left -> left - ROUNDS_PER_CLUSTER)
                .map(left -> Math.min(left, ROUNDS_PER_CLUSTER))
                .toArray();
    }

    private void playUnderMixedWorkload(int rounds) throws IOException {
        try (var loaded = new LoadedCluster()) {
            cluster = loaded.hosts();
            loaded.create();
            awaitRedundancy();
            try (var writer = new SteadyWriter(cluster.network())) {
                writer.awaitWrite(cluster);
                for (int round = 0; round < rounds; round++) {
                    Event event = Event.values()[round % Event.values().length];
                    loaded.playRound(awaitMoment -> play(event, writer, awaitMoment));
                }
            }
            cluster.assertEqualCopies("public");
        }
    }

    private void playWithFailingArchive(int rounds) throws IOException {
        try (InstalledCluster created = InstalledCluster.withDisks(3)) {
            cluster = created;
            cluster.createAsInTheReadme();
            cluster.sql(0, RowWriter.SCHEMA);
            awaitRedundancy();
            cluster.backends()
                    .forEach(id ->
                            cluster.sh(
                                    id,
                                    "printf '%s\\n' 'archive_mode = on' \"archive_command = 'false'\" >/etc/postgresql/15/main/conf.d/archive.conf; sync"));
            cluster.failPower();
            try (var writer = new SteadyWriter(cluster.network())) {
                writer.awaitWrite(cluster);
                awaitRedundancy();
                for (int round = 0; round < rounds; round++) {
                    play(Event.values()[round % Event.values().length], writer, () -> {});
                }
            }
            cluster.assertEqualCopies("public");
        }
    }

    private void play(Event event, SteadyWriter writer, Runnable awaitMoment) {
        int old = cluster.primary();
        int slow = random.nextInt(4);
        int victim = random.nextInt(4);
        if (slow < 3) {
            cluster.sh(
                    slow,
                    "systemd-run sh -c 'for n in $(seq 40); do pkill -STOP -f ^postgres:.*startup; sleep 0.5; pkill -CONT -f ^postgres:.*startup; sleep 0.02; done'");
        }
        BooleanSupplier hasOccurred = detectorOf(event, old);
        awaitMoment.run();
        // The primary gets WAL that no standby has, so it will be rewound.
        cluster.sh(
                old,
                "pkill -STOP -f '^postgres: .*walsender'; sleep 0.3; systemctl kill -s KILL postgresql@15-main");
        Instant limit = Instant.now().plus(InstalledCluster.STEP);
        while (!hasOccurred.getAsBoolean()) {
            assertThat(Instant.now()).as(() -> event + " occurs" + cluster.logs()).isBefore(limit);
            Await.elapse(POLL);
        }
        Await.elapse(Duration.ofMillis(random.nextInt(2) * random.nextLong(300)));
        int lost = victim < 3 ? victim : Integer.parseInt(recorded(old, "primary"));
        cluster.machine(lost).halt();
        cluster.lose(lost);
        Await.elapse(OUTAGE);
        cluster.powerOn(lost);
        writer.awaitWrite(cluster);
        requireRows(writer);
        awaitRedundancy();
        requireRows(writer);
        assertThat(cluster.sh(cluster.primary(), COMMIT_WITHOUT_SENDERS))
                .as("SAFETY: commits wait for a standby")
                .contains("waits");
        System.out.printf(
                "itest: seed %d: primary %d, slow host %d, host %d lost at %s; %d rows%n",
                seed, old, slow, lost, event, writer.acknowledged().size());
    }

    /// The detectors read files, because starting a process would take longer than some of the windows.
    private BooleanSupplier detectorOf(Event event, int old) {
        BooleanSupplier isReplaced = () -> !recorded(old, "primary").equals(Integer.toString(old));
        String postmaster = firstLine(old, DATA + "postmaster.pid");
        BooleanSupplier hasStarted =
                () ->
                        !Set.of("", postmaster).contains(firstLine(old, DATA + "postmaster.pid"))
                                && !firstLine(old, DATA + "postmaster.pid").startsWith("-");
        return switch (event) {
            case SUCCESSOR_RECORDED -> isReplaced;
            case PROMOTION ->
                    () ->
                            cluster.backends().stream()
                                    .anyMatch(id ->
                                            id != old && !exists(id, DATA + "standby.signal"));
            case REWIND ->
                    () ->
                            exists(old, "var/lib/pgwatchdog/backend-" + old + ".rewinding")
                                    || isBack(old, isReplaced, hasStarted);
            case STANDBY_STARTS -> hasStarted;
            case STANDBY_ADDED -> () -> isBack(old, isReplaced, hasStarted);
        };
    }

    private boolean isBack(int old, BooleanSupplier isReplaced, BooleanSupplier hasStarted) {
        return isReplaced.getAsBoolean()
                && hasStarted.getAsBoolean()
                && recorded(old, "replaced").isEmpty()
                && recorded(old, "standbys").contains(Integer.toString(old));
    }

    private boolean exists(int host, String file) {
        return Files.exists(cluster.machine(host).path(file));
    }

    private String firstLine(int host, String file) {
        return read(host, file).lines().findFirst().orElse("");
    }

    /// Returns an empty text if the file is missing.
    private String read(int host, String file) {
        try {
            return Files.readString(cluster.machine(host).path(file), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }

    /// A field in this host's copy of the cluster record.
    private String recorded(int host, String field) {
        return Pattern.compile("\\b" + field + "=([0-9,]*)")
                .matcher(read(host, "var/lib/pgwatchdog/pgwatchdog-9000.record"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private void requireRows(SteadyWriter writer) {
        assertThat(writer.missingRows(cluster))
                .as(() -> Safety.ROWS + ", with seed " + seed + cluster.logs())
                .isEmpty();
    }

    /// An interrupted rewind and a reused timeline ID need a base backup, which the test orders as an operator would.
    private void awaitRedundancy() {
        cluster.awaitStatus(status -> {
            Matcher advice = COPY_ADVICE.matcher(status.replaceAll("\\s+", " "));
            if (advice.find()) {
                cluster.type(0, advice.group() + " || :");
                return false;
            }
            return status.contains("Failover: ready") && recorded(0, "standbys").contains(",");
        });
        cluster.awaitCluster(cluster.primary());
    }
}
