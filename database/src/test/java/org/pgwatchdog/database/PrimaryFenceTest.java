package org.pgwatchdog.database;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.fence.BootClockTimer;
import org.pgwatchdog.database.fence.FencedServer;
import org.pgwatchdog.database.fence.ServerList;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.process.WalReceivers;
import org.pgwatchdog.session.testing.PostgresServer;

/// The fence of a real PostgreSQL.
@Tag("slow")
class PrimaryFenceTest {
    private static final int SESSIONS = 50;
    private static final String WRITER = "writer";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir Path state;

    private final BlockingQueue<SortedSet<Integer>> primaries = new LinkedBlockingQueue<>();
    private final AtomicReference<SortedMap<Integer, WalPosition>> heldBack =
            new AtomicReference<>(new TreeMap<>());
    private PostgresServer server;
    private PrimaryFence fence;

    @BeforeEach
    void start() throws Exception {
        server = PostgresServer.startHere();
        server.execute("CREATE TABLE written (number bigint)");
        fence =
                PrimaryFence.start(
                        List.of(new PrimaryFence.Server(1, server.dataDirectory())),
                        state,
                        new PrimaryFence.Listener() {
                            @Override
                            public void primariesRunning(SortedSet<Integer> backends) {
                                primaries.add(backends);
                            }

                            @Override
                            public void heldBack(SortedMap<Integer, WalPosition> positions) {
                                heldBack.set(positions);
                            }
                        });
        assertThat(primaries.poll(10, TimeUnit.SECONDS)).containsExactly(1);
    }

    @AfterEach
    void end() throws Exception {
        fence.permitAlways(Set.of(1));
        fence.close();
        server.close();
    }

    @Test
    void noCommitIsAcknowledgedWithoutAPermitAndAllGoOnWithTheNextOne() throws Exception {
        AtomicLong last = new AtomicLong();
        List<Thread> writers = new ArrayList<>();
        for (int number = 0; number < SESSIONS; number++) {
            writers.add(Thread.ofPlatform().start(() -> write(last)));
        }
        await().atMost(PATIENCE)
                .until(() -> server.sessions(WRITER) == SESSIONS && last.get() != 0);
        long end = System.nanoTime() + 300_000_000;
        fence.permit(Set.of(1), end);
        Thread.sleep(600);
        // A process stops only when it next gets a CPU.
        await().atMost(PATIENCE).until(() -> running().isEmpty());
        long late = last.get() - end;
        System.out.println("last acknowledged commit: " + late / 1000 + " us after the end");

        assertThat(late).isLessThan(Duration.ofMillis(200).toNanos());
        assertThat(fence.timeWithoutPermit(1)).isGreaterThan(Duration.ofMillis(250));

        fence.permit(Set.of(1), System.nanoTime() + Duration.ofMinutes(1).toNanos());
        await().atMost(PATIENCE).until(() -> last.get() > end + 600_000_000);
        await().atMost(PATIENCE).until(() -> fence.timeWithoutPermit(1).isZero());
        for (Thread writer : writers) {
            writer.interrupt();
            writer.join();
        }
        assertThat(server.number("SELECT count(*) FROM written")).isPositive();
    }

    @Test
    void aPrimaryThatIsReplacedRunsAsAStandbyAfterwards() throws Exception {
        Outcome outcome = fence.end(1, true);

        assertThat(outcome).isEqualTo(new Outcome.RunsAsStandby());
        assertThat(server.number("SELECT pg_is_in_recovery()::int")).isEqualTo(1);
        assertThat(primaries.poll(10, TimeUnit.SECONDS)).isEmpty();
        assertThat(fence.end(1, false)).isEqualTo(new Outcome.RunsAsStandby());
    }

    @Test
    void aSuspendedPrimaryIsEndedAndStartsAsAStandby() throws Exception {
        fence.permit(Set.of(1), System.nanoTime());
        await().pollInterval(10, MILLISECONDS).until(() -> running().isEmpty());

        assertThat(fence.end(1, false)).isEqualTo(new Outcome.Stopped());

        assertThat(processes()).isEmpty();
        server.restart();
        assertThat(server.number("SELECT pg_is_in_recovery()::int")).isEqualTo(1);
    }

    /// The one that was to replace it may be gone, too.
    @Test
    void aPrimaryThatWasEndedCanBeThePrimaryAgain() throws Exception {
        assertThat(fence.end(1, false)).isEqualTo(new Outcome.Stopped());

        assertThat(fence.resumeAsPrimary(1)).isEmpty();

        server.execute("INSERT INTO written VALUES (3)");
    }

    @Test
    void aServerThatDoesNotRunIsOnlyMarked() throws Exception {
        server.stop("fast");

        assertThat(fence.end(1, false)).isEqualTo(new Outcome.Stopped());

        assertThat(server.dataDirectory().resolve("standby.signal")).exists();
    }

    @Test
    void aServerThatHasEndedSinceTheLastLookIsOnlyMarked(@TempDir Path list) throws Exception {
        FencedServer seen = new FencedServer(1, new DataDirectory(server.dataDirectory()));
        assertThat(seen.look()).isTrue();
        server.stop("fast");

        try (BootClockTimer alarm = new BootClockTimer()) {
            assertThat(new Demotion(alarm, ServerList.open(list)).replace(seen, false))
                    .isEqualTo(new Outcome.Stopped());
        }

        assertThat(server.dataDirectory().resolve("standby.signal")).exists();
    }

    @Test
    void aSuspendedPrimaryThatSomebodyStopsEndsAndIsHeldBackUntilItMayResume() throws Exception {
        fence.permit(Set.of(1), System.nanoTime());
        await().pollInterval(10, MILLISECONDS).until(() -> running().isEmpty());

        server.stop("fast");

        assertThat(processes()).isEmpty();
        server.restart();
        assertThat(server.number("SELECT pg_is_in_recovery()::int")).isEqualTo(1);
        await().until(() -> heldBack.get().containsKey(1));
        assertThat(heldBack.get().get(1).timeline()).isEqualTo(1);
        assertThat(fence.resumeAsPrimary(1)).contains("this host has no permit now");

        fence.permit(Set.of(1), System.nanoTime() + Duration.ofMinutes(1).toNanos());
        assertThat(fence.resumeAsPrimary(1)).isEmpty();

        server.execute("INSERT INTO written VALUES (2)");
        await().until(() -> heldBack.get().isEmpty());
    }

    @Test
    void aServerThatHasReachedALaterTimelineIsNoLongerHeldBack() throws Exception {
        DataDirectory data = new DataDirectory(server.dataDirectory());
        server.stop("fast");
        data.holdBack();
        server.restart();
        await().until(() -> heldBack.get().containsKey(1));

        // The first thing that its WAL receiver fetches from a later primary.
        Files.writeString(
                data.path().resolve("pg_wal/00000002.history"), "1\t0/9000000\tpromoted\n");

        await().until(() -> heldBack.get().isEmpty());
        assertThat(data.path().resolve("standby.signal")).isEmptyFile();
    }

    @Test
    void onlyAPrimaryWithoutAGapInItsPermitsMayStartAsOne() throws Exception {
        fence.permitAlways(Set.of(1));
        await().until(() -> listed().startsWith("primary "));
        server.stop("fast");

        fence.permit(Set.of(1), System.nanoTime());
        fence.permitAlways(Set.of(1));

        await().until(() -> listed().startsWith("former "));
        server.restart();
        await().until(() -> listed().startsWith("primary "));
    }

    /// The host may be a good one, and another server the primary.
    @Test
    void aPermitForOthersSuspendsAPrimaryAndKeepsAStoppedOneFromBeingOne() throws Exception {
        long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        fence.permit(Set.of(1, 2), end);
        await().until(() -> listed().startsWith("primary "));

        fence.permit(Set.of(2), end);
        await().pollInterval(10, MILLISECONDS).until(() -> running().isEmpty());
        fence.permit(Set.of(1), end);
        assertThat(server.number("SELECT 1")).isEqualTo(1);
        await().until(() -> listed().startsWith("primary "));

        server.stop("fast");
        fence.permit(Set.of(2), end);
        await().until(() -> listed().startsWith("former "));
    }

    private String listed() throws IOException {
        return Files.readString(state.resolve(ServerList.NAME));
    }

    @Test
    void theProcessesOfAPostmasterThatDiedWhileSuspendedAreEnded() throws Exception {
        fence.permit(Set.of(1), System.nanoTime());
        await().pollInterval(10, MILLISECONDS).until(() -> running().isEmpty());

        server.kill();

        await().until(() -> processes().isEmpty());
    }

    /// A backend that is busy does not notice the death of its postmaster, and could still acknowledge a commit.
    @Test
    void busyBackendThatHasOutlivedItsPostmasterIsKilled() throws Exception {
        Thread client =
                Thread.ofPlatform()
                        .start(() ->
                                assertThatThrownBy(
                                        () -> server.execute("DO $$ BEGIN LOOP END LOOP; END $$")));
        await().until(() -> processes().stream().anyMatch(PrimaryFenceTest::runsDoBlock));
        server.kill();

        assertThat(fence.end(1, false)).isEqualTo(new Outcome.Stopped());

        await().until(() -> processes().isEmpty() && !client.isAlive());
    }

    private static boolean runsDoBlock(long pid) {
        return ProcessHandle.of(pid)
                .filter(process -> WalReceivers.titleOf(process).strip().endsWith(" DO"))
                .isPresent();
    }

    /// A new connection needs a new process of the primary, which a suspended one does not start.
    @Test
    void aStandbyThatIsDisconnectedConnectsAnew(@TempDir Path other) throws Exception {
        String receiver = "SELECT coalesce(max(pid), 0) FROM pg_stat_wal_receiver";
        try (PostgresServer standby = server.standby("beside");
                PrimaryFence beside =
                        PrimaryFence.start(
                                List.of(new PrimaryFence.Server(2, standby.dataDirectory())),
                                other,
                                _ -> {})) {
            beside.permitAlways(Set.of(2));
            long first = await().until(() -> standby.number(receiver), pid -> pid > 0);

            await().until(() -> {
                beside.disconnectStandbys();
                return standby.number(receiver) != first;
            });

            server.execute("INSERT INTO written VALUES (1)");
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> standby.number("SELECT count(*) FROM written") == 1);
        }
    }

    @Test
    void aDirectoryThatIsNotPostgresqlsIsLeftAlone(@TempDir Path other) throws Exception {
        try (PrimaryFence fences =
                PrimaryFence.start(
                        List.of(new PrimaryFence.Server(0, other)),
                        Files.createDirectory(state.resolve("other")),
                        primaries::add)) {
            assertThat(fences.end(0, false))
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.reason()).contains("no PG_VERSION"));
            Files.writeString(other.resolve("PG_VERSION"), "11\n");
            assertThat(fences.end(0, false))
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.reason()).contains("only 12 and newer"));
            assertThat(other.resolve("standby.signal")).doesNotExist();
        }
    }

    private void write(AtomicLong last) {
        try (Connection connection =
                        DriverManager.getConnection(
                                "jdbc:postgresql://127.0.0.1:"
                                        + server.port()
                                        + "/postgres?user=postgres&ApplicationName="
                                        + WRITER);
                var insert = connection.prepareStatement("INSERT INTO written VALUES (1)")) {
            while (!Thread.currentThread().isInterrupted()) {
                // The time of the answer would include the wait of this thread for a CPU.
                long sent = System.nanoTime();
                insert.execute();
                last.accumulateAndGet(sent, Math::max);
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /// The processes of the server that are not stopped.
    private List<Long> running() {
        List<Long> running = new ArrayList<>();
        for (long pid : processes()) {
            try {
                byte[] stat = Files.readAllBytes(Path.of("/proc/" + pid + "/stat"));
                if (!Set.of('T', 'Z').contains(ProcessStat.state(stat, stat.length))) {
                    running.add(pid);
                }
            } catch (IOException _) {
                // The process has exited since it was listed.
            }
        }
        return running;
    }

    private List<Long> processes() {
        return ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .filter(this::isOfTheServer)
                .toList();
    }

    private boolean isOfTheServer(long pid) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + pid + "/cwd"))
                    .equals(server.dataDirectory());
        } catch (IOException e) {
            return false;
        }
    }
}
