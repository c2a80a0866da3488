package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;

/// Node 0 restarts backend 0, node 1 votes, and node 2 is not running.
class RestartNoticesTest {
    private static final FailoverRequest VOTE = detach(0, 0);

    private final AtomicLong now = new AtomicLong();
    private final Map<Integer, Function<Order, Reply>> running = new ConcurrentHashMap<>();
    private final RestartNotices sender = new RestartNotices(new ThreeNodes(0, running), now::get);
    private final RestartNotices voter = new RestartNotices(new ThreeNodes(1, running), now::get);

    RestartNoticesTest() {
        running.put(1, order -> voter.receive(order.backend()));
    }

    private static FailoverRequest detach(int backend, int flags) {
        return new FailoverRequest(FailoverKind.DEGENERATE, flags, List.of(backend));
    }

    @Test
    void onlyVotesAgainstThatPrimaryArePostponedAndOnlyUntilTheNoticeExpires() {
        assertThat(voter.postpones(VOTE)).isFalse();
        assertThat(sender.begin(0)).isTrue();

        assertThat(voter.postpones(VOTE)).isTrue();
        assertThat(voter.postpones(detach(1, 0))).isFalse();
        assertThat(voter.postpones(detach(0, FailoverRequest.CONFIRMED))).isFalse();

        now.addAndGet(RestartNotices.VALIDITY.toNanos());
        assertThat(voter.postpones(VOTE)).isFalse();
    }

    @Test
    void theNoticeIsRenewedDuringALongRestart() {
        Reply _ =
                sender.repeatDuring(
                        0,
                        () -> {
                            for (int round = 0; round < 2; round++) {
                                now.addAndGet(RestartNotices.VALIDITY.toNanos());
                                await().until(() ->
                                        voter.postpones(VOTE) && sender.postpones(VOTE));
                            }
                            return Reply.done(0, "");
                        });
    }

    @Test
    void aNodeOfAnEarlierReleaseIsDistinguishedFromOneThatDoesNotAnswer() {
        running.put(2, _ -> Reply.failed(0, "node 2 does not answer"));
        assertThat(sender.begin(0)).isTrue();
        running.put(2, _ -> ThreeNodes.NOT_UNDERSTOOD);
        assertThat(sender.begin(0)).isFalse();
    }
}
