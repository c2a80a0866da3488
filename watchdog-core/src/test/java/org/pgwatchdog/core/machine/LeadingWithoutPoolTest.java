package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.SoloNode.has;
import static org.pgwatchdog.core.SoloNode.noticed;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// In a cluster with a primary address, a node whose Pgpool-II is down leads if no other node can, but without the virtual IP.
final class LeadingWithoutPoolTest {
    private static final Event POOL_DOWN = new Event.LocalPgpoolReported(false, "stopped");

    @Test
    void leaderReleasesTheAddressAndStaysUntilItsPoolIsBack() {
        SoloNode node = leaderAmongNodesWithoutPool(true);

        assertThat(has(node.happen(POOL_DOWN), Effect.Deescalate.class)).isTrue();
        node.happen(new Event.DeescalationEnded(node.ticket(), true, "down"));
        assertThat(node.state()).isEqualTo(WatchdogState.LEADER);
        assertThat(has(node.hearInfo(99, standby(0, 0)), Effect.Escalate.class)).isFalse();

        assertThat(
                        has(
                                node.happen(new Event.LocalPgpoolReported(true, "started")),
                                Effect.Escalate.class))
                .isTrue();
    }

    @Test
    void leaderHandsOverAsSoonAsAStandbyHasAPool() {
        SoloNode node = leaderAmongNodesWithoutPool(true);
        node.happen(POOL_DOWN);
        node.happen(new Event.DeescalationEnded(node.ticket(), true, "down"));

        List<Effect> effects = node.hearInfo(99, standby(2, 1));

        assertThat(noticed(effects, NoticeCode.SWITCHOVER)).isTrue();
        assertThat(node.state()).isNotEqualTo(WatchdogState.LEADER);
    }

    @Test
    void withoutAPrimaryAddressTheLeaderResigns() {
        SoloNode node = leaderAmongNodesWithoutPool(false);

        node.happen(POOL_DOWN);
        node.happen(new Event.DeescalationEnded(node.ticket(), true, "down"));

        assertThat(node.state()).isNotEqualTo(WatchdogState.LEADER);
    }

    @Test
    void switchoverToANodeWithoutPoolIsRefused() {
        SoloNode node = leaderAmongNodesWithoutPool(true);

        List<Effect> effects =
                node.happen(new Event.SwitchoverRequested(1, Optional.of(NodeId.of(2))));

        assertThat(effects)
                .anyMatch(effect -> effect instanceof Effect.ControlReply reply && !reply.done());
        assertThat(noticed(effects, NoticeCode.SWITCHOVER)).isFalse();
    }

    private static SoloNode leaderAmongNodesWithoutPool(boolean hasPrimaryAddress) {
        var failover =
                new WatchdogConfig.Failover(
                        true,
                        true,
                        false,
                        false,
                        false,
                        WatchdogConfig.Failover.VOTE_LIFETIME_MIN,
                        false,
                        hasPrimaryAddress);
        SoloNode node =
                LeaseTest.leader(
                        Configs.bridged(1, 3, failover).withLease(Configs.leased(1, 3, 9).lease()));
        node.hearInfo(99, standby(0, 0));
        node.hearInfo(99, standby(2, 0));
        return node;
    }

    private static NodeInfo standby(int id, int priority) {
        NodeInfo usual = Configs.leasedInfo(id, WatchdogState.STANDBY, Configs.promised(1, 1));
        return Configs.info(
                id,
                WatchdogState.STANDBY,
                priority,
                usual.standing().orElseThrow(),
                usual.extension());
    }
}
