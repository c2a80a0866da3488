package org.pgwatchdog.replication.planned;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;

/// Preparations with given replies of the leader. Backend 0 is the primary.
class PreparationTest {
    private static final Order SWITCH_OVER = Order.of(Order.Kind.SWITCH_OVER, -1);
    private static final Order WRITE_BACK = Order.of(Order.Kind.WRITE_BACK, 2);
    private static final Order LEAVE = Order.of(Order.Kind.LEAVE, -1);

    private final List<Order> sent = new ArrayList<>();

    private static Reply check(String reasonToWait) {
        return new Reply(
                Trouble.NONE,
                reasonToWait,
                CatchUpTest.report(2, Report.State.STANDBY, 1),
                WalHistory.NONE,
                0,
                !reasonToWait.isEmpty(),
                new Reply.LastPrimary(CatchUpTest.report(0, Report.State.PRIMARY, 1), 0));
    }

    private Preparation preparation(Reply check, Duration deadline, boolean mustProceed) {
        return new Preparation(
                order -> {
                    sent.add(order);
                    return order.kind() == Order.Kind.CHECKPOINT
                            ? Reply.done(order.backend(), "")
                            : check;
                },
                _ -> {},
                deadline,
                mustProceed);
    }

    @Test
    void onlyTheResultingRequestChangesAnything() throws Exception {
        assertThat(preparation(check(""), Preparation.UNHURRIED, false).prepare(SWITCH_OVER))
                .isEqualTo(new Order(Order.Kind.SWITCH_OVER, 0, 2, "", true));
        assertThat(sent)
                .containsSubsequence(Order.checkpoint(0), WRITE_BACK)
                .extracting(Order::kind)
                .containsOnly(
                        Order.Kind.CHECK_SWITCHOVER,
                        Order.Kind.SWITCH_WAL,
                        Order.Kind.CHECKPOINT,
                        Order.Kind.WRITE_BACK);
    }

    @Test
    void aLeaderOfAnEarlierReleaseGetsTheOriginalRequest() throws Exception {
        Reply unknown = Reply.failed(-1, "this version knows no such order");
        for (Order request : List.of(SWITCH_OVER, LEAVE)) {
            assertThat(preparation(unknown, Preparation.UNHURRIED, false).prepare(request))
                    .isEqualTo(request);
        }
    }

    @Test
    void atTheDeadlineOnlyAHostThatShutsDownAcceptsASuccessorThatLags() throws Exception {
        assertThatThrownBy(() -> preparation(check("it lags"), Duration.ZERO, false).prepare(LEAVE))
                .hasMessageContaining("it lags");

        assertThat(preparation(check("it lags"), Duration.ZERO, true).prepare(LEAVE))
                .isEqualTo(new Order(Order.Kind.LEAVE, -1, 2, "", true));
        assertThat(sent).containsOnlyOnce(Order.checkpoint(0)).doesNotContain(WRITE_BACK);
    }

    @Test
    void noRestartpointRemovesTheWalOfAnAbsentStandby() throws Exception {
        Order _ = preparation(check(""), Preparation.UNHURRIED, false).prepare(SWITCH_OVER);

        assertThat(sent).doesNotContain(Order.checkpoint(2));
    }

    @Test
    void checkpointsAreRepeatedUntilOneIsShortOrNoLongerShorter() {
        Duration minute = Duration.ofMinutes(1);
        assertThat(Preparation.isWorthRepeating(minute, Duration.ofSeconds(20))).isTrue();
        assertThat(Preparation.isWorthRepeating(minute, Duration.ofSeconds(50))).isFalse();
        assertThat(Preparation.isWorthRepeating(minute, Duration.ofMillis(300))).isFalse();
    }
}
