package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.down;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.streaming;
import static org.pgwatchdog.replication.rules.Reports.waiting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.replication.rules.Confirmations.Sender;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.SynchronousSet.Step;

/// Which senders count as synchronous standbys of the primary A. The name in question is that of C, backend 2.
final class VouchedSendersTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "a", 1, "b", 2, "c");
    private static final long END = 500;
    private static final long NO_REPLAY = -1;

    private final List<Sender> connected = new ArrayList<>();
    private final Map<Integer, Report> reports =
            new TreeMap<>(Map.of(1, streaming(1, 1, END, 0), 2, silent(2)));
    private SynchronousMode mode = SynchronousMode.ON;
    private ClusterView view = Reports.view(0, 0, 1, 2);
    private SynchronousSet rules;
    private ClusterRecord record;
    private String setting;
    private Step last;
    private Duration now = Duration.ZERO;

    private void begin(Integer... listed) {
        record = new ClusterRecord(1, 0, 1, Set.of(listed), Set.of());
        setting = SynchronousStandbys.anyOf(1, Set.of(listed), NAMES);
        rules =
                new SynchronousSet(
                        0, new FailoverLimits(-1, Duration.ZERO, mode), NAMES, now, observe());
    }

    private void connect(int name, long replayed, String client) {
        connected.add(new Sender(name, true, false, END, replayed, client));
    }

    private Confirmations observe() {
        Set<Integer> listed = SynchronousStandbys.of(setting).backends(NAMES);
        List<Sender> senders =
                connected.stream()
                        .map(one ->
                                new Sender(
                                        one.backend(),
                                        one.streaming(),
                                        listed.contains(one.backend()),
                                        one.flushed(),
                                        one.recordEnd(),
                                        one.client()))
                        .toList();
        return new Confirmations(
                1, END, setting, false, senders, new Confirmations.Wal("7", List.of(), END));
    }

    /// Each round takes 100 ms.
    private void run(int rounds) {
        for (int round = 0; round < rounds; round++) {
            now = now.plusMillis(100);
            last = rules.next(now, view, observe());
            if (last instanceof Step.Store(ClusterRecord expected, ClusterRecord next)) {
                record = expected.equals(record) ? next : record;
                rules.stored(record);
            } else if (last instanceof Step.Configure(String value)) {
                setting = value;
            }
            rules.senders()
                    .reportsToRequest()
                    .forEach(id -> rules.senders().answered(id, reports.get(id)));
        }
    }

    private void assertSettlesAt(Integer... standbys) {
        run(100);
        assertThat(record.standbys()).as("SAFETY: the record").containsExactly(standbys);
        assertThat(setting).isEqualTo(SynchronousStandbys.anyOf(1, Set.of(standbys), NAMES));
        assertThat(last).isEqualTo(new Step.Rest(false));
    }

    /// None has the measurements of this release, so a node of an earlier release can send each.
    static Stream<Report> supporting() {
        return Stream.of(
                streaming(2, 1, END, 0),
                flagged(Flag.NODE_UNREACHABLE, streaming(2, 1, END, 0)),
                down(2, State.STARTING, 1, END));
    }

    static Stream<Report> insufficient() {
        return Stream.of(
                silent(2),
                down(2, State.REPAIRING, 1, END),
                down(2, State.STOPPED, 1, END),
                waiting(2, 1, END, 0),
                streaming(2, 1, END - 1, 0),
                streaming(2, 1, END, 1),
                down(2, State.STARTING, 1, END - 1),
                flagged(Flag.ISOLATED, down(2, State.STARTING, 1, END)),
                after(1, END - 1, down(2, State.STARTING, 2, 2 * END)));
    }

    @ParameterizedTest
    @MethodSource("supporting")
    void aNameIsAddedWhenItsBackendHasVouched(Report report) {
        connect(1, END, "b");
        connect(2, END, "c");
        reports.put(2, report);
        begin(1);

        assertSettlesAt(1, 2);
    }

    @ParameterizedTest
    @MethodSource("insufficient")
    void aNameIsNotAddedOtherwise(Report report) {
        connect(1, END, "b");
        connect(2, END - 100, "copy");
        reports.put(2, report);
        begin(1);

        assertSettlesAt(1);
    }

    @Test
    void aWalReceiverThatAppearsToStreamForAMomentDoesNotVouch() {
        connect(1, END, "b");
        connect(2, END, "copy");
        reports.put(2, streaming(2, 1, END, 0));
        begin(1);
        run(1);
        reports.put(2, silent(2));

        assertSettlesAt(1);
    }

    @Test
    void aSecondSenderThatIsCatchingUpKeepsTheNameOut() {
        connect(1, END, "b");
        connect(2, END, "c");
        connected.add(new Sender(2, false, false, 100, 100, "copy"));
        reports.put(2, streaming(2, 1, END, 0));
        begin(1);
        assertSettlesAt(1);

        connected.removeLast();
        assertSettlesAt(1, 2);
    }

    @Test
    void silenceRemovesNoName() {
        connect(1, END, "b");
        connect(2, END, "c");
        begin(1, 2);

        assertSettlesAt(1, 2);
    }

    @Test
    void aClientThatDoesNotReplayIsForeignEvenIfTheBackendIsSilent() {
        connect(1, END, "b");
        connect(2, NO_REPLAY, "pg_receivewal");
        begin(1, 2);

        assertSettlesAt(1);
        assertThat(rules.senders().warning().cause()).contains("backend 2", "pg_receivewal");
    }

    @Test
    void theRecordIsNotNarrowedOnTheWordOfANewConnection() {
        connect(1, END, "b");
        connect(2, END, "c");
        reports.put(2, streaming(2, 1, END, 0));
        begin(1, 2);
        assertSettlesAt(1, 2);

        connected.clear();
        connect(2, END, "new");
        reports.put(2, silent(2));
        run(100);
        assertThat(setting).isEqualTo("ANY 1 (\"c\")");
        assertThat(record.standbys()).as("SAFETY: the record").containsExactly(1, 2);
        assertThat(last).isEqualTo(new Step.Rest(false));

        reports.put(2, streaming(2, 1, END, 0));
        assertSettlesAt(2);
    }

    @Test
    void anUnvouchedSenderDoesNotClearTheForkOfItsBackend() {
        connect(1, END, "b");
        connect(2, END, "copy");
        begin(1);
        record = record.with(WalBound.NONE, Set.of(2));
        assertSettlesAt(1);
        assertThat(record.forked()).containsExactly(2);

        reports.put(2, streaming(2, 1, END, 0));
        assertSettlesAt(1, 2);
        assertThat(record.forked()).isEmpty();
    }

    @Test
    void aNewPrimaryDoesNotCommitAloneWhileAStandbyIsAboutToVouch() {
        connect(2, END, "c");
        reports.put(2, streaming(2, 1, END, 0));
        view = Reports.view(0, 0, 2);
        begin(1);

        for (int round = 0; round < 20; round++) {
            run(1);
            assertThat(record.standbys()).isNotEmpty();
        }
        assertSettlesAt(2);
    }

    @Test
    void inStrictModeCommitsWaitForABackendThatVouches() {
        mode = SynchronousMode.STRICT;
        connect(2, END, "copy");
        begin();
        run(100);
        assertThat(setting).isEqualTo("pgwatchdog_none");
        assertThat(record.standbys()).isEmpty();

        connect(1, END, "b");
        assertSettlesAt(1);
    }

    @Test
    void inStrictModeAForeignClientDoesNotRemainTheLastStandby() {
        mode = SynchronousMode.STRICT;
        connect(2, NO_REPLAY, "pg_receivewal");
        begin(2);
        run(100);

        assertThat(setting).isEqualTo("pgwatchdog_none");
    }
}
