package org.pgwatchdog.core.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;

/// Backend N runs on the host of node N.
final class PrimaryPlacementTest {
    private final PrimaryPlacement placement = new PrimaryPlacement();
    private Duration now = Duration.ofHours(1);
    private boolean suitable = true;
    private boolean writable = true;
    private boolean clients;
    private int priority = 1;

    private final PrimaryPlacement.Hosts hosts =
            new PrimaryPlacement.Hosts() {
                @Override
                public Set<NodeId> nodesBeside(int backend) {
                    return Set.of(NodeId.of(backend));
                }

                @Override
                public boolean isSuitable(NodeId node, int backend) {
                    return suitable;
                }

                @Override
                public boolean runsAsPrimary(int backend) {
                    return writable;
                }

                @Override
                public boolean hasClients() {
                    return clients;
                }
            };

    @Test
    void aPrimaryThatStaysIsFollowed() {
        assertThat(after(0, led(0, 1))).isEmpty();
        assertThat(after(9, led(0, 1))).isEmpty();
        assertThat(after(2, led(0, 1))).contains(NodeId.of(1));
        assertThat(after(2, led(0, 1))).as("it is under way").isEmpty();
        assertThat(after(60, led(0, 1))).as("it was refused").contains(NodeId.of(1));
    }

    @Test
    void anotherPrimaryIsFollowedAtOnceByALeaderThatHasJustMoved() {
        after(0, led(0, 1));
        assertThat(after(11, led(0, 1))).contains(NodeId.of(1));
        after(2, led(0, 2));
        assertThat(after(11, led(0, 2))).contains(NodeId.of(2));
    }

    @Test
    void aLeaderBesideThePrimaryStays() {
        assertThat(after(0, led(0, 0))).isEmpty();
        assertThat(after(60, led(0, 0))).isEmpty();
    }

    @Test
    void aStandbyMovesNobodyButKnowsThePrimary() {
        assertThat(after(0, snapshot(1, 2, false, 0))).isEmpty();
        assertThat(after(60, snapshot(1, 2, false, 0))).isEmpty();
        assertThat(after(2, led(0, 2))).as("it has just become leader").contains(NodeId.of(2));
    }

    @Test
    void aPausedClusterStaysAsItIs() {
        after(0, led(0, 1));
        assertThat(after(60, snapshot(0, 1, true, 0))).isEmpty();
        assertThat(after(2, led(0, 1))).contains(NodeId.of(1));
    }

    @Test
    void aPrimaryThatIsDownOrUnknownIsNotFollowed() {
        after(0, led(0, 1));
        assertThat(after(60, led(0, BackendStatuses.PRIMARY_NONE))).isEmpty();
    }

    @Test
    void aFlappingPrimaryIsFollowedOnce() {
        after(0, led(0, 0));
        after(60, led(0, 1));
        assertThat(after(11, led(0, 1))).as("the first change").contains(NodeId.of(1));
        after(60, led(0, 0));
        after(11, led(0, 0));
        after(1, led(0, 1));
        assertThat(after(120, led(0, 1))).isEmpty();
        assertThat(after(200, led(0, 1))).as("it has calmed down").contains(NodeId.of(1));
    }

    @Test
    void theLeaderMovesOnceBeforeItsPoolAttachesThePrimary() {
        assertThat(placement.beforeAttachment(now, led(0, 1), 2, hosts))
                .as("an outdated change")
                .isEmpty();
        assertThat(placement.beforeAttachment(now, snapshot(0, 1, true, 0), 1, hosts))
                .as("paused")
                .isEmpty();
        assertThat(placement.beforeAttachment(now, led(0, 1), 1, hosts)).contains(NodeId.of(1));
        assertThat(placement.beforeAttachment(now, led(0, 1), 1, hosts))
                .as("a repeated change")
                .isEmpty();
    }

    @Test
    void eachSwitchoverGetsOneAttempt() {
        assertThat(placement.beforeSwitchover(now, led(0, 0), 1, hosts)).contains(NodeId.of(1));
        assertThat(placement.beforeAttachment(now, led(0, 1), 1, hosts))
                .as("it was refused")
                .isEmpty();
        assertThat(placement.beforeSwitchover(now, led(0, 1), 0, hosts))
                .as("to the leader's host")
                .isEmpty();
        assertThat(placement.beforeSwitchover(now, led(0, 0), 1, hosts)).contains(NodeId.of(1));
    }

    @Test
    void fitnessComesFirst() {
        suitable = false;
        assertThat(placement.beforeAttachment(now, led(0, 1), 1, hosts)).isEmpty();
        suitable = true;
        priority = 0;
        assertThat(placement.beforeAttachment(now, led(0, 1), 1, hosts)).isEmpty();
        assertThat(placement.beforeSwitchover(now, led(0, 1), 2, hosts)).isEmpty();
    }

    @Test
    void theFirstLeaderMovesWhenThePrimaryRunsAndNoClientIsConnected() {
        assertThat(atStart(beforeElection())).isEmpty();
        writable = false;
        assertThat(atStart(led(0, 1))).isEmpty();
        writable = true;
        clients = true;
        assertThat(atStart(led(0, 1))).isEmpty();
        clients = false;
        assertThat(atStart(led(0, 1))).contains(NodeId.of(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"clients", "restart", "follower", "together", "time"})
    void theStartEndsForGood(String reason) {
        if (!reason.equals("restart")) {
            atStart(beforeElection());
        }
        clients = reason.equals("clients");
        now = now.plus(reason.equals("time") ? PrimaryPlacement.START_MAX : Duration.ZERO);
        ClusterSnapshot cluster =
                switch (reason) {
                    case "follower" -> snapshot(1, 1, false, 0);
                    case "together" -> led(0, 0);
                    default -> led(0, 1);
                };
        for (int round = 0; round < 3; round++) {
            assertThat(atStart(cluster)).isEmpty();
        }
        clients = false;
        assertThat(placement.isStarting()).isFalse();
        assertThat(atStart(led(0, 1))).isEmpty();
    }

    @Test
    void everyNodeKnowsWhetherTheRolesAreApart() {
        assertThat(PrimaryPlacement.separatedNode(snapshot(1, 2, false, 0), hosts::nodesBeside))
                .contains(NodeId.of(2));
        assertThat(PrimaryPlacement.separatedNode(snapshot(1, 1, false, 0), hosts::nodesBeside))
                .isEmpty();
        assertThat(
                        PrimaryPlacement.separatedNode(
                                led(0, BackendStatuses.PRIMARY_NONE), hosts::nodesBeside))
                .isEmpty();
    }

    private Optional<NodeId> atStart(ClusterSnapshot cluster) {
        return placement.atStart(now, cluster, hosts);
    }

    private ClusterSnapshot beforeElection() {
        return new ClusterSnapshot(
                NodeId.of(0),
                Optional.empty(),
                0,
                QuorumStatus.NO_LEADER,
                0,
                2,
                2,
                false,
                VipPhase.IDLE,
                List.of(node(0, -1)),
                Optional.empty(),
                false);
    }

    private Optional<NodeId> after(int seconds, ClusterSnapshot cluster) {
        now = now.plusSeconds(seconds);
        return placement.successor(now, cluster, backend -> Set.of(NodeId.of(backend)));
    }

    private ClusterSnapshot led(int leader, int primary) {
        return snapshot(leader, primary, false, leader);
    }

    private ClusterSnapshot snapshot(int leader, int primary, boolean paused, int local) {
        return new ClusterSnapshot(
                NodeId.of(local),
                Optional.of(NodeId.of(leader)),
                1,
                QuorumStatus.EXIST,
                2,
                2,
                2,
                leader == local,
                leader == local ? VipPhase.ESCALATED : VipPhase.IDLE,
                List.of(
                        node(local, leader),
                        node((local + 1) % 3, leader),
                        node((local + 2) % 3, leader)),
                Optional.of(
                        new BackendStatuses(
                                List.of(BackendState.UP, BackendState.UP, BackendState.UP),
                                primary)),
                paused);
    }

    private NodeSnapshot node(int id, int leader) {
        boolean leads = id == leader;
        return new NodeSnapshot(
                new NodeAddress(NodeId.of(id), "h" + id, 9000, 9999),
                leads ? WatchdogState.LEADER : WatchdogState.STANDBY,
                Duration.ZERO,
                MembershipStatus.MEMBER,
                "h" + id,
                "",
                priority,
                Optional.empty(),
                Optional.empty(),
                NodeSnapshot.Kind.PGWATCHDOG,
                "4.3",
                true,
                true,
                !leads);
    }
}
