package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.model.WatchdogState.LEADER;
import static org.pgwatchdog.core.model.WatchdogState.LOST;
import static org.pgwatchdog.core.model.WatchdogState.STANDBY;

import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.core.model.WitnessStanding;
import org.pgwatchdog.daemon.Samples;

class ClusterObstaclesTest {
    private static final Set<NodeId> LEADERS_HOST = Set.of(NodeId.of(0));

    private ClusterObstacles obstacles = new ClusterObstacles(false, false, Set.of(), false);
    private int votesRequired = 2;
    private boolean paused;
    private Optional<WitnessStanding> store = Optional.empty();

    @Test
    void threeNodesSurviveTheLossOfOneHost() {
        assertThat(find(LEADERS_HOST, LEADER, STANDBY, STANDBY)).isEmpty();
    }

    @Test
    void aMissingNodeMattersOnlyIfAnotherOneRunsOnThePrimarysHost() {
        assertThat(find(LEADERS_HOST, LEADER, STANDBY, LOST))
                .contains(
                        "without the primary's host the cluster would have no quorum (1 of 2 required votes); start the nodes that are missing");
        assertThat(find(Set.of(), LEADER, STANDBY, LOST)).isEmpty();
        assertThat(find(Set.of(NodeId.of(2)), LEADER, STANDBY, LOST)).isEmpty();
    }

    @Test
    void twoNodesNeedAWitnessStoreThatIsReady() {
        assertThat(find(LEADERS_HOST, LEADER, STANDBY).orElseThrow()).endsWith("set witness_store");

        store = Optional.of(new WitnessStanding(false, Optional.empty(), false, false));
        assertThat(find(Set.of(NodeId.of(1)), LEADER, STANDBY).orElseThrow())
                .endsWith("is not ready");
        assertThat(find(LEADERS_HOST, LEADER, STANDBY))
                .as("left to the findings of the node that remains")
                .isEmpty();

        store = Optional.of(new WitnessStanding(true, Optional.empty(), false, false));
        assertThat(find(LEADERS_HOST, LEADER, STANDBY)).isEmpty();
    }

    @Test
    void oneOfTwoNodesIsEnoughWithHalfVotes() {
        obstacles = new ClusterObstacles(true, false, Set.of(), false);
        votesRequired = 1;

        assertThat(find(LEADERS_HOST, LEADER, STANDBY)).isEmpty();
    }

    @Test
    void oneOfTwoNodesIsEnoughIfLostNodesAreRemoved() {
        obstacles = new ClusterObstacles(false, true, Set.of(), false);

        assertThat(find(LEADERS_HOST, LEADER, STANDBY)).isEmpty();
    }

    @Test
    void aWitnessStoreIsNotRecommendedToAClusterThatStoresItsMembers() {
        assertThat(find(LEADERS_HOST, LEADER, STANDBY).orElseThrow()).contains("witness_store");
        obstacles = new ClusterObstacles(false, false, Set.of(), true);

        assertThat(find(LEADERS_HOST, LEADER, STANDBY).orElseThrow())
                .endsWith("add a node on another host");
    }

    @Test
    void aPauseMattersOnlyIfTheLeaderWouldBeLost() {
        paused = true;

        assertThat(find(LEADERS_HOST, LEADER, STANDBY, STANDBY).orElseThrow())
                .endsWith("pgwatchdog resume");
        assertThat(find(Set.of(NodeId.of(1)), LEADER, STANDBY, STANDBY)).isEmpty();
    }

    @Test
    void onlyTheFlagOfThePrimaryForbidsTheFailover() {
        obstacles = new ClusterObstacles(false, false, Set.of(0), false);
        assertThat(find(LEADERS_HOST, LEADER, STANDBY, STANDBY))
                .contains("the primary has DISALLOW_TO_FAILOVER in backend_flag0");

        obstacles = new ClusterObstacles(false, false, Set.of(1), false);
        assertThat(find(LEADERS_HOST, LEADER, STANDBY, STANDBY)).isEmpty();
    }

    /// Node 0 is the leader, and backend 0 is the primary.
    private Optional<String> find(Set<NodeId> lost, WatchdogState... states) {
        ClusterSnapshot cluster =
                new ClusterSnapshot(
                        NodeId.of(0),
                        Optional.of(NodeId.of(0)),
                        1,
                        QuorumStatus.EXIST,
                        states.length - 1,
                        states.length - 1,
                        votesRequired,
                        true,
                        ClusterSnapshot.VipPhase.ESCALATED,
                        IntStream.range(0, states.length)
                                .mapToObj(id -> Samples.node(id, states[id]))
                                .toList(),
                        Optional.empty(),
                        paused,
                        Optional.empty(),
                        Optional.empty(),
                        store);
        return obstacles.find(cluster, 0, lost);
    }
}
