package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.model.QuorumStatus.ABSENT;
import static org.pgwatchdog.core.model.QuorumStatus.EXIST;
import static org.pgwatchdog.core.model.QuorumStatus.NO_LEADER;
import static org.pgwatchdog.core.model.WatchdogState.DEAD;
import static org.pgwatchdog.core.model.WatchdogState.JOINING;
import static org.pgwatchdog.core.model.WatchdogState.LEADER;
import static org.pgwatchdog.core.model.WatchdogState.LOADING;
import static org.pgwatchdog.core.model.WatchdogState.STANDBY;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;

class JoinWaitTest {
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofSeconds(5);

    private boolean lacksPermit;
    private final JoinWait wait = new JoinWait(CompletableFuture::new, () -> lacksPermit);

    @Test
    void aStandbyWaitsForALeaderWithAQuorum() {
        assertThat(wait.isOver(cluster(EXIST, JOINING, LEADER, STANDBY), LONG)).isFalse();
        assertThat(wait.isOver(cluster(ABSENT, STANDBY, LEADER, DEAD), LONG)).isFalse();
        assertThat(wait.isOver(cluster(EXIST, STANDBY, LEADER, DEAD), SHORT)).isTrue();
    }

    @Test
    void theHostOfASuspendedPrimaryWaitsForThePermit() {
        lacksPermit = true;
        assertThat(wait.isOver(cluster(EXIST, STANDBY, LEADER, STANDBY), LONG)).isFalse();
    }

    @Test
    void aLeaderWaitsForAllNodesThatItReaches() {
        assertThat(wait.isOver(cluster(EXIST, LEADER, STANDBY, JOINING), LONG)).isFalse();
        assertThat(wait.isOver(cluster(EXIST, LEADER, STANDBY, DEAD), SHORT)).isTrue();
    }

    @Test
    void aNodeThatReachesNoOtherWaitsOnlyBriefly() {
        ClusterSnapshot alone = cluster(NO_LEADER, LOADING, DEAD, DEAD);
        assertThat(wait.isOver(alone, SHORT)).isFalse();
        assertThat(wait.isOver(alone, LONG)).isTrue();
    }

    @Test
    void theWaitEndsWhenTheCoreHasStopped() {
        var answers = new ArrayDeque<CompletableFuture<ClusterSnapshot>>();
        answers.add(CompletableFuture.completedFuture(cluster(EXIST, JOINING, LEADER, STANDBY)));
        answers.add(CompletableFuture.failedFuture(new IllegalStateException("stopped")));

        new JoinWait(answers::remove, () -> false).await();

        assertThat(answers).isEmpty();
    }

    /// @param states the local node's state first; a node in the state `DEAD` is not reachable
    private static ClusterSnapshot cluster(QuorumStatus quorum, WatchdogState... states) {
        int leader = List.of(states).indexOf(LEADER);
        return new ClusterSnapshot(
                NodeId.of(0),
                leader < 0 ? Optional.empty() : Optional.of(NodeId.of(leader)),
                1,
                quorum,
                1,
                states.length - 1,
                2,
                false,
                ClusterSnapshot.VipPhase.IDLE,
                IntStream.range(0, states.length).mapToObj(id -> node(id, states[id])).toList(),
                Optional.empty(),
                false);
    }

    private static NodeSnapshot node(int id, WatchdogState state) {
        return new NodeSnapshot(
                Samples.address(id, 9000 + id),
                state,
                Duration.ZERO,
                MembershipStatus.MEMBER,
                "node " + id,
                "",
                1,
                Optional.empty(),
                Optional.empty(),
                NodeSnapshot.Kind.PGWATCHDOG,
                "4.7.0",
                true,
                state != DEAD,
                false);
    }
}
