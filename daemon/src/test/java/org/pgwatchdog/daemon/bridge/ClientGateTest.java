package org.pgwatchdog.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.NoticeLog;

/// Real commands, and a pgpool whose clients the test counts. The clock stands still unless a test advances it.
class ClientGateTest {
    private static final Duration PLENTY = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final List<Event> told = new CopyOnWriteArrayList<>();
    private final EventHistory history = new EventHistory(InstantSource.system());
    private volatile PcpOutcome<Integer> clients = new PcpOutcome.Done<>(0);
    private final AtomicInteger polls = new AtomicInteger();
    private final AtomicReference<MonotonicTime> now = new AtomicReference<>(MonotonicTime.ZERO);
    private boolean stopped;
    private volatile boolean whole = true;
    private ClientGate gate = gate(true, "", "");

    @AfterEach
    void close() {
        gate.close();
    }

    @Test
    void aPeersOnlineRecoveryIsRefusedWithTheWayOutWhereNoCommandShutsTheDoor() {
        gate.drain(7);
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(7, false));
        assertThat(said())
                .contains("refusing the online recovery of a peer")
                .contains("bridge_recovery_begin_command is not set");
    }

    @Test
    void withoutAPgpoolThereIsNobodyToHoldBack() {
        gate = gate(false, "", "");
        gate.drain(7);
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(7, true));
        assertThat(said()).contains("local_pgpool is off");
    }

    @Test
    void itIsAgreedOnceTheDoorIsShutAndTheLastClientHasLeft() throws IOException {
        gate = gate(true, note("shut"), note("open"));
        clients = new PcpOutcome.Done<>(2);
        gate.drain(8);
        await().until(() -> notes().equals(List.of("shut")));
        awaitPolls();
        assertThat(told).isEmpty();
        clients = new PcpOutcome.Done<>(0);
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(8, true));

        gate.admit();
        await().until(() -> notes().equals(List.of("shut", "open")));
        gate.admit();
        gate.drain(9);
        await().until(() -> told.size() == 2);
        assertThat(notes()).as("opened once").containsExactly("shut", "open", "shut");
    }

    @Test
    void clientsThatStayAreAReasonToRefuse() {
        gate = gate(true, "true", "true");
        clients = new PcpOutcome.Done<>(3);
        gate.drain(8);
        exceedTheTimeLimit();
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(8, false));
        assertThat(said()).contains("3 clients are still connected");
    }

    @Test
    void aPgpoolThatDoesNotSayIsAReasonToRefuse() {
        gate = gate(true, "true", "true");
        clients = new PcpOutcome.Unreachable<>("nobody listens");
        gate.drain(8);
        exceedTheTimeLimit();
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(8, false));
        assertThat(said()).contains("nobody listens");
    }

    @Test
    void aPgpoolThatIsStoppedHasNoClients() {
        stopped = true;
        gate = gate(true, "true", "true");
        clients = new PcpOutcome.Unreachable<>("nobody listens");
        gate.drain(8);
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(8, true));
    }

    @Test
    void clientsWaitUntilTheRecoveredBackendIsAttachedHereToo() throws Exception {
        whole = false;
        gate = gate(true, "true", note("open"));
        gate.admit();
        awaitPolls();
        assertThat(notes()).isEmpty();
        whole = true;
        await().until(() -> notes().equals(List.of("open")));
    }

    @Test
    void aDoorThatDoesNotShutIsAReasonToRefuse() {
        gate = gate(true, "echo no right; exit 3", "true");
        gate.drain(8);
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(8, false));
        assertThat(said()).contains("exit status 3", "no right");
    }

    @Test
    void theEndOfTheRecoveryEndsTheWait() {
        gate = gate(true, note("shut"), note("open"));
        clients = new PcpOutcome.Done<>(1);
        gate.drain(8);
        await().until(() -> notes().equals(List.of("shut")));
        gate.admit();
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(8, false));
        await().until(() -> notes().equals(List.of("shut", "open")));
    }

    @Test
    void aDaemonThatKnowsNothingOpensAtTheFirstEndAndTriesAgainUntilItWorks() throws IOException {
        Path allowed = directory.resolve("allowed");
        gate = gate(true, "true", note("open") + "; test -e " + allowed);
        gate.admit();
        await().until(() -> said().contains("recovery end --force"));
        Files.createFile(allowed);
        gate.admit();
        gate.admit();
        gate.drain(1);
        assertThat(answer()).isEqualTo(new Event.ClientsDrained(1, true));
        assertThat(notes()).containsExactly("open", "open");
    }

    private ClientGate gate(boolean pgpool, String begin, String end) {
        return new ClientGate(
                new ClientGate.Door(
                        pgpool,
                        new BridgeSettings.Commands("", "", "", PLENTY, PLENTY, begin, end),
                        PLENTY),
                new ClientGate.Timing(now::get, Duration.ofMillis(10)),
                Optional.of(() -> polled(clients)),
                () -> stopped,
                () -> polled(whole),
                told::add,
                new NoticeLog(history));
    }

    private <T> T polled(T answer) {
        polls.incrementAndGet();
        return answer;
    }

    private void awaitPolls() {
        await().atMost(PLENTY).until(() -> polls.get() >= 5);
    }

    private void exceedTheTimeLimit() {
        awaitPolls();
        assertThat(told).isEmpty();
        now.updateAndGet(before -> before.plus(PLENTY));
    }

    private String note(String word) {
        return "echo " + word + " >> " + directory.resolve("notes");
    }

    private List<String> notes() throws IOException {
        Path file = directory.resolve("notes");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private Event answer() {
        await().atMost(PLENTY).until(() -> !told.isEmpty());
        return told.getLast();
    }

    private String said() {
        return String.join("\n", history.entries().stream().map(HistoryEntry::text).toList());
    }
}
