package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.streaming;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Confirmations.Sender;
import org.pgwatchdog.replication.rules.SynchronousSet.Step;

/// The order in which the primary A changes the record and `synchronous_standby_names`. Both B and C are listed at first.
final class SynchronousOrderTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "a", 1, "b", 2, "c");
    private static final String BOTH = "ANY 1 (\"b\", \"c\")";

    /// The flush position of each connected standby.
    private final Map<Integer, Long> flushed = new TreeMap<>(Map.of(1, 500L, 2, 500L));

    /// A standby that has stopped streaming, and whose WAL sender has not processed the last reload.
    private int lateSender = -1;

    private ClusterRecord record = new ClusterRecord(1, 0, 1, Set.of(1, 2), Set.of());
    private ClusterView view = Reports.view(0, 0, 1, 2);
    private String setting = BOTH;
    private long timeline = 1;
    private long end = 500;
    private boolean checkpointerBusy;
    private int checkpoints;
    private Duration now = Duration.ZERO;
    private SynchronousSet rules = newRules();

    @Test
    void aStandbyStaysInTheRecordUntilTheOtherHasAllThatItMayHaveConfirmed() {
        run(20);
        flushed.remove(2);
        view = Reports.view(0, 0, 1);
        for (int round = 0; round < 100 && setting.equals(BOTH); round++) {
            run(1);
        }
        end = 600;
        run(5);
        assertThat(setting).isEqualTo("ANY 1 (\"b\")");
        assertThat(record.standbys()).as("SAFETY").containsExactly(1, 2);

        // Later WAL was confirmed under the new setting.
        end = 700;
        flushed.put(1, 600L);
        run(5);

        assertThat(record.standbys()).containsExactly(1);
    }

    @Test
    void aStandbyStaysInTheRecordWhileItsSenderStillConfirms() {
        run(20);
        lateSender = 2;
        view = Reports.view(0, 0, 1);
        run(100);
        assertThat(setting).isEqualTo("ANY 1 (\"b\")");
        assertThat(record.standbys()).as("SAFETY").containsExactly(1, 2);

        flushed.remove(2);
        run(5);

        assertThat(record.standbys()).containsExactly(1);
    }

    /// Commits begin to wait only when the checkpointer has processed the reload.
    @Test
    void theFirstStandbysEnterTheRecordOnlyWhenTheCheckpointerIsIdle() {
        record = new ClusterRecord(1, 0, 1, Set.of(), Set.of());
        setting = "";
        checkpointerBusy = true;
        rules = newRules();
        run(30);
        assertThat(setting).isEqualTo(BOTH);
        assertThat(checkpoints).isZero();
        run(50);
        assertThat(record.standbys()).as("SAFETY").isEmpty();
        assertThat(checkpoints).isOne();

        checkpointerBusy = false;
        run(5);

        assertThat(record.standbys()).containsExactly(1, 2);
    }

    @Test
    void aSettingThatWasClearedIsRecordedBeforeItIsRestored() {
        run(20);
        setting = "";

        run(1);

        assertThat(record.standbys()).as("SAFETY").isEmpty();
        run(100);
        assertThat(setting).isEqualTo(BOTH);
        assertThat(record.standbys()).containsExactly(1, 2);
    }

    @Test
    void commitsThatMayNotHaveWaitedAreRecordedEvenAfterAChangeOfTheMembers() {
        run(20);
        rules.commitsMayNotHaveWaited();
        SynchronousSet earlier = rules;
        rules = newRules();
        rules.continueFrom(earlier);

        run(2);

        assertThat(record.standbys()).as("SAFETY").isEmpty();
        run(20);
        assertThat(record.standbys()).containsExactly(1, 2);
    }

    @Test
    void aLaterCopyOfTheRecordIsReadBeforeAnyChange() {
        run(20);
        ClusterRecord failover = record.promoting(Reports.cutOff(1, 1, 500), NAMES);
        record = failover;
        rules.noteCopy(failover);
        assertThat(rules.next(now, view, observe()))
                .isEqualTo(new Step.Store(ClusterRecord.UNKNOWN, ClusterRecord.UNKNOWN));
        flushed.clear();

        run(100);

        assertThat(setting).as("SAFETY").isEqualTo(BOTH);
        assertThat(record).as("SAFETY").isEqualTo(failover);
    }

    @Test
    void aReplacedPrimaryDoesNotTakeTheRecordBackWithALaterTimeline() {
        assertThat(takesOver(new ClusterRecord(2, 1, 1, Set.of(2), Set.of(0)), 2))
                .as("SAFETY")
                .isFalse();
    }

    @Test
    void aPrimaryOnTheRecordedTimelineDoesNotTakeTheRecordFromAnother() {
        assertThat(takesOver(new ClusterRecord(2, 1, 1, Set.of(2), Set.of()), 1))
                .as("SAFETY")
                .isFalse();
    }

    @Test
    void aPrimaryWhoseTimelineBypassesTheRecordedOneDoesNotTakeTheRecord() {
        assertThat(takesOver(new ClusterRecord(2, 1, 2, Set.of(2), Set.of()), 3))
                .as("SAFETY")
                .isFalse();
    }

    @Test
    void aStandbyThatWasPromotedByHandTakesTheRecord() {
        assertThat(takesOver(new ClusterRecord(2, 1, 1, Set.of(2), Set.of()), 2)).isTrue();
    }

    @Test
    void aPrimaryTakesTheRecordFromItsOwnStandby() {
        record = new ClusterRecord(2, 1, 1, Set.of(2), Set.of(0));

        run(20);

        assertThat(record.primary()).isZero();
    }

    /// @param own the timeline of A, which has branched off from timeline 1
    private boolean takesOver(ClusterRecord ofB, long own) {
        record = ofB;
        timeline = own;
        flushed.remove(1);
        rules = newRules();
        run(20);
        return record.primary() == 0;
    }

    private SynchronousSet newRules() {
        var limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON);
        return new SynchronousSet(0, limits, NAMES, now, observe());
    }

    private Confirmations observe() {
        Set<Integer> listed = SynchronousStandbys.of(setting).backends(NAMES);
        List<Sender> senders =
                flushed.entrySet().stream()
                        .map(one ->
                                new Sender(
                                        one.getKey(),
                                        one.getKey() != lateSender,
                                        listed.contains(one.getKey()) || one.getKey() == lateSender,
                                        one.getValue(),
                                        one.getValue(),
                                        "standby"))
                        .toList();
        List<WalPosition> history = timeline > 1 ? List.of(new WalPosition(1, 400)) : List.of();
        return new Confirmations(
                timeline,
                end,
                setting,
                checkpointerBusy,
                senders,
                new Confirmations.Wal("7", history, end));
    }

    /// Each round takes 100 ms.
    private void run(int rounds) {
        for (int round = 0; round < rounds; round++) {
            now = now.plusMillis(100);
            switch (rules.next(now, view, observe())) {
                case Step.Store(ClusterRecord expected, ClusterRecord next) -> {
                    record = expected.equals(record) ? next : record;
                    rules.stored(record);
                }
                case Step.Configure(String value) -> setting = value;
                case Step.Checkpoint _ -> checkpoints++;
                case Step.Rest _, Step.Release _ -> {}
            }
            for (int id : rules.senders().reportsToRequest()) {
                rules.senders()
                        .answered(
                                id, streaming(id, (int) timeline, flushed.getOrDefault(id, 0L), 0));
            }
        }
    }
}
