package org.pgwatchdog.daemon.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.PrimaryHistory;
import org.pgwatchdog.daemon.status.Takeover;

class TakeoverReportTest {
    private static final ControlRequest.Explain LAST = new ControlRequest.Explain(1, false);

    private final InstantSource wall = InstantSource.system();
    private final EventHistory history = new EventHistory(wall);
    private final Map<NodeId, TakeoverReport> others = new TreeMap<>();
    private final List<NodeId> asked = new ArrayList<>();
    private ClusterSnapshot cluster = Samples.snapshot(WatchdogState.LEADER);

    @Test
    void theStoryHasTheFactsOfAllNodesThatAnswer() {
        EventHistory other = node(1);
        other.add("PEER_LOST", NoticeLevel.WARN, "node zero is gone");
        other.add(takeover(0, 1));
        history.add(takeover(0, 1));
        ControlAnswer answer = takeoverReport().explain(LAST);
        assertThat(answer.done()).as(answer.text()).isTrue();
        assertThat(answer.text())
                .contains("node zero is gone")
                .doesNotContain("Nodes that did not answer:");
        assertThat(answer.data().getAsJsonObject().getAsJsonArray("lines")).hasSize(3);
    }

    @Test
    void aTakeoverThatThisNodeSleptThroughIsToldByTheOthers() {
        node(1).add(takeover(0, 1));
        ControlAnswer answer = takeoverReport().explain(LAST);
        assertThat(answer.done()).as(answer.text()).isTrue();
        assertThat(answer.text()).startsWith("Takeover:  node 0 ");
    }

    @Test
    void whoDoesNotAnswerIsNamedWithTheReasonAndAskedOnce() {
        history.add(takeover(0, 1));
        ControlAnswer answer = takeoverReport().explain(LAST);
        assertThat(answer.text()).contains(": not connected");
        assertThat(asked).doesNotHaveDuplicates();
    }

    @Test
    void nativesAreNotAskedAndNamedAsSuch() {
        history.add(takeover(0, 1));
        cluster = withKinds(NodeSnapshot.Kind.NATIVE);
        ControlAnswer answer = takeoverReport().explain(LAST);
        assertThat(asked).isEmpty();
        assertThat(answer.text()).contains("the built-in watchdog keeps no event history");
    }

    @Test
    void anAnswerThatCannotBeReadIsNamed() {
        history.add(takeover(0, 1));
        TakeoverReport confused =
                new TakeoverReport(
                        history,
                        () -> CompletableFuture.completedFuture(cluster),
                        (_, _) -> CompletableFuture.completedFuture(new byte[] {'x'}),
                        wall);
        assertThat(confused.explain(LAST).text()).contains("its answer is unreadable");
    }

    @Test
    void takeoversAreListedNewestFirstAndChosenByNumber() {
        history.add(takeover(0, 1));
        history.add(takeover(1, 0));
        ControlAnswer list = takeoverReport().explain(new ControlRequest.Explain(1, true));
        assertThat(list.text().lines()).hasSize(2);
        assertThat(list.text()).contains("  1  ").contains("node 1 -> node 0");
        assertThat(takeoverReport().explain(new ControlRequest.Explain(2, false)).text())
                .startsWith("Takeover:  node 0 ");
        ControlAnswer third = takeoverReport().explain(new ControlRequest.Explain(3, false));
        assertThat(third.done()).isFalse();
        assertThat(third.text()).contains("only 2 takeovers are known");
    }

    private static void promote(EventHistory on, int backend) {
        on.add("PROMOTION_STARTED", NoticeLevel.INFO, "cause " + backend);
        on.add("PROMOTION_CANDIDATE", NoticeLevel.INFO, "candidate " + backend);
        on.add("PROMOTION_LOSS", NoticeLevel.INFO, "loss " + backend);
        on.add("PROMOTION_CHOICE", NoticeLevel.INFO, "choice " + backend);
    }

    @Test
    void theLatestPromotionIsExplainedFromTheEventsOfAllNodes() {
        EventHistory other = node(1);
        history.add("FAILOVER_DECIDED", NoticeLevel.INFO, "the health check has failed");
        promote(other, 1);
        promote(other, 2);
        other.add("PRIMARY_CHANGED", NoticeLevel.INFO, "result 2");
        other.add("PROMOTION_STARTED", NoticeLevel.INFO, "an attempt without a successor");
        ControlAnswer answer = takeoverReport().explainPrimary();
        assertThat(answer.text())
                .startsWith(
                        "Result:    result 2\nCause:     cause 2\nChoice:    choice 2\nLost WAL:  loss 2\n")
                .contains("compared:\n  candidate 2\n\n", "the health check has failed")
                .containsOnlyOnce("PRIMARY_CHANGED");
        assertThat(answer.data().getAsJsonObject().get("node").getAsInt()).isEqualTo(1);
    }

    @Test
    void aPromotionWithoutARecordedEndIsNotReportedAsFinished() {
        assertThat(takeoverReport().explainPrimary().done()).isFalse();
        promote(history, 1);
        ControlAnswer answer = takeoverReport().explainPrimary();
        assertThat(answer.text()).contains("was not recorded", "may know of a later change");
        assertThat(answer.data().getAsJsonObject().get("result").isJsonNull()).isTrue();
    }

    @Test
    void onlyAPromotionAfterTheLastTakeoverIsPointedOut() {
        PrimaryHistorySyncTest.failOver(history, 0, 1);
        history.add(takeover(0, 1));
        ControlAnswer before = takeoverReport().explain(LAST);
        assertThat(before.text()).doesNotContain("--primary");
        assertThat(before.data().toString()).doesNotContain("primaryChangedSince");
        PrimaryHistorySyncTest.failOver(history, 1, 2);
        ControlAnswer answer = takeoverReport().explain(LAST);
        assertThat(answer.text())
                .contains("failover from backend 1 to backend 2")
                .endsWith("see pgwatchdog explain --primary");
        assertThat(answer.data().toString()).contains("\"primaryChangedSince\":true");
        assertThat(takeoverReport().explainPrimary().done()).isTrue();
    }

    @Test
    void onlyATakeoverDirectlyAfterAPromotionIsMarked() {
        var earlier = new EventHistory(InstantSource.offset(wall, Duration.ofSeconds(-60)));
        PrimaryHistorySyncTest.failOver(earlier, 0, 1);
        history.add(PrimaryHistory.in(earlier.entries()).getFirst());
        history.add(takeover(0, 1));
        assertThat(takeoverReport().explain(LAST).data().toString())
                .doesNotContain("primaryChanged");

        PrimaryHistorySyncTest.failOver(history, 1, 2);
        history.add(takeover(1, 2));
        assertThat(takeoverReport().explain(LAST).data().toString())
                .contains("\"primaryChangedJustBefore\":true");
    }

    @Test
    void anOlderPromotionIsNotExplainedInPlaceOfTheLatest() {
        PrimaryHistorySyncTest.failOver(history, 0, 1);
        var lost = new EventHistory(InstantSource.offset(wall, Duration.ofSeconds(1)));
        PrimaryHistorySyncTest.failOver(lost, 1, 2);
        history.add(PrimaryHistory.in(lost.entries()).getFirst());
        ControlAnswer answer = takeoverReport().explainPrimary();
        assertThat(answer.done()).isFalse();
        assertThat(answer.text())
                .contains("failover from backend 1 to backend 2", "did not answer: [1]");
    }

    @Test
    void withoutAnyTakeoverItSaysSo() {
        ControlAnswer answer = takeoverReport().explain(LAST);
        assertThat(answer.done()).isFalse();
        assertThat(answer.text()).contains("no node has recorded a takeover");
    }

    @Test
    void errorsAboutBackendsComeFromEachNodeThatAnswers() {
        EventHistory other = node(1);
        other.add(HistoryEntry.BRIDGE, NoticeLevel.ERROR, "failover_command has failed");
        other.add(HistoryEntry.BRIDGE, NoticeLevel.INFO, "backend 1 is attached");
        other.add("PEER_LOST", NoticeLevel.ERROR, "node 2 is gone");
        history.add(HistoryEntry.BRIDGE, NoticeLevel.ERROR, "no primary");

        ControlAnswer answer =
                new BackendErrors(
                                history,
                                () -> CompletableFuture.completedFuture(cluster),
                                this::ask,
                                wall)
                        .collect()
                        .join();

        assertThat(answer.data().getAsJsonArray())
                .extracting(error -> error.getAsJsonObject().get("text").getAsString())
                .containsExactlyInAnyOrder("on node 1: failover_command has failed", "no primary");
    }

    @Test
    void aCoreThatDoesNotAnswerIsNamed() {
        TakeoverReport stuck =
                new TakeoverReport(
                        history,
                        () -> CompletableFuture.failedFuture(new IllegalStateException("stuck")),
                        (_, _) -> CompletableFuture.failedFuture(new IOException("never")),
                        wall);
        assertThat(stuck.explain(LAST).text()).contains("the core does not answer");
    }

    private EventHistory node(int id) {
        EventHistory other = new EventHistory(wall);
        others.put(
                NodeId.of(id),
                new TakeoverReport(
                        other,
                        () -> CompletableFuture.completedFuture(cluster),
                        (_, _) -> CompletableFuture.failedFuture(new IOException("never")),
                        wall));
        return other;
    }

    private TakeoverReport takeoverReport() {
        return new TakeoverReport(
                history, () -> CompletableFuture.completedFuture(cluster), this::ask, wall);
    }

    private CompletableFuture<byte[]> ask(NodeId peer, byte[] question) {
        TakeoverReport other = others.get(peer);
        if (other == null) {
            asked.add(peer);
            return CompletableFuture.failedFuture(new IOException("not connected"));
        }
        return CompletableFuture.completedFuture(other.answer(question));
    }

    private ClusterSnapshot withKinds(NodeSnapshot.Kind kind) {
        return new ClusterSnapshot(
                cluster.local(),
                cluster.leader(),
                cluster.term(),
                cluster.quorum(),
                cluster.standbyCount(),
                cluster.memberRemoteCount(),
                cluster.votesRequired(),
                cluster.escalated(),
                cluster.vip(),
                cluster.nodes().stream().map(node -> of(node, kind)).toList(),
                cluster.backends(),
                cluster.paused());
    }

    private static NodeSnapshot of(NodeSnapshot node, NodeSnapshot.Kind kind) {
        return new NodeSnapshot(
                node.address(),
                node.state(),
                node.inState(),
                node.membership(),
                node.name(),
                node.delegateIp(),
                node.priority(),
                node.lostReason(),
                node.lastHeard(),
                kind,
                node.version(),
                node.lifecheckStarted(),
                node.reachable(),
                node.joined());
    }

    private Takeover takeover(int from, int to) {
        Instant now = wall.instant();
        return new Takeover(
                "lost",
                now.minusMillis(100),
                Optional.of(from),
                to,
                0,
                Duration.ofMillis(60),
                Duration.ofMillis(40),
                Optional.empty());
    }
}
