package org.pgwatchdog.daemon.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.lifecheck.detect.Suspicion;

/// Node 0 of three, whose leader is node 1.
class SuspectsTest {
    private final EventHistory history = new EventHistory(InstantSource.system());
    private final AtomicInteger warmUps = new AtomicInteger();
    private CompletableFuture<ClusterSnapshot> cluster = CompletableFuture.completedFuture(null);
    private final Suspects suspects =
            new Suspects(() -> cluster, new NoticeLog(history), warmUps::incrementAndGet);

    @Test
    void aSuspectedLeaderIsToldAndMakesTheVirtualIpReadyHere() {
        nodes(standby(0, 1), Samples.node(1, WatchdogState.LEADER), standby(2, 1));
        suspects.changed(suspected(1));
        assertThat(warmUps).hasValue(1);
        suspects.changed(trusted(1));
        assertThat(warmUps).hasValue(1);
        assertThat(history.entries())
                .extracting(HistoryEntry::text)
                .containsExactly(
                        "node 1 \"node \"1\"\" is suspected: no heartbeat for 5.38 s, which is unusually long; the node is considered dead only after the deadtime",
                        "node 1 \"node \"1\"\" is trusted again: its heartbeats come");
    }

    @Test
    void aSuspectedStandbyIsToldAndNothingElse() {
        nodes(standby(0, 1), Samples.node(1, WatchdogState.LEADER), standby(2, 1));
        suspects.changed(suspected(2));
        assertThat(suspects.asTold(List.of(suspected(2)))).containsExactly(suspected(2));
        assertThat(codes()).containsExactly("SUSPECTED");
        assertThat(warmUps).hasValue(0);
    }

    @Test
    void onlyWhoMayComeNextMakesReady() {
        nodes(standby(0, 1), Samples.node(1, WatchdogState.LEADER), standby(2, 5));
        suspects.changed(suspected(1));
        nodes(standby(0, -1), Samples.node(1, WatchdogState.LEADER), standby(2, -1));
        suspects.changed(suspected(1));
        assertThat(warmUps).hasValue(0);
        nodes(standby(0, 5), Samples.node(1, WatchdogState.LEADER), standby(2, 1));
        suspects.changed(suspected(1));
        assertThat(warmUps).hasValue(1);
    }

    @Test
    void whoIsKnownToBeGoneIsNoSuspect() {
        for (WatchdogState gone : List.of(WatchdogState.SHUTDOWN, WatchdogState.LOST)) {
            nodes(standby(0, 1), Samples.node(1, gone), standby(2, 1));
            suspects.changed(suspected(1));
            assertThat(suspects.asTold(List.of(suspected(1)))).noneMatch(Suspicion::suspected);
            suspects.changed(trusted(1));
        }
        assertThat(codes()).isEmpty();
        assertThat(warmUps).hasValue(0);
    }

    @Test
    void withoutAnAnswerOfTheCoreNothingIsTold() {
        cluster = CompletableFuture.failedFuture(new IllegalStateException("no answer"));
        suspects.changed(suspected(1));
        assertThat(codes()).isEmpty();
    }

    private List<String> codes() {
        return history.entries().stream().map(HistoryEntry::code).toList();
    }

    private static Suspicion suspected(int id) {
        return new Suspicion(NodeId.of(id), 8, true, Duration.ofMillis(5_380));
    }

    private static Suspicion trusted(int id) {
        return new Suspicion(NodeId.of(id), 0, false, Duration.ofMillis(500));
    }

    private static NodeSnapshot standby(int id, int priority) {
        NodeSnapshot of = Samples.node(id, WatchdogState.STANDBY);
        return new NodeSnapshot(
                of.address(),
                of.state(),
                of.inState(),
                of.membership(),
                of.name(),
                of.delegateIp(),
                priority,
                of.lostReason(),
                of.lastHeard(),
                of.kind(),
                of.version(),
                of.lifecheckStarted(),
                of.reachable(),
                of.joined());
    }

    private void nodes(NodeSnapshot... nodes) {
        cluster =
                CompletableFuture.completedFuture(
                        new ClusterSnapshot(
                                NodeId.of(0),
                                Optional.of(NodeId.of(1)),
                                0,
                                QuorumStatus.EXIST,
                                1,
                                2,
                                2,
                                false,
                                ClusterSnapshot.VipPhase.IDLE,
                                List.of(nodes),
                                Optional.empty(),
                                false));
    }
}
