package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.SoloNode.has;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.PauseMark;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// Node 0 leads in term 5 and freezes. Node 1 takes over, and node 0 runs its de-escalation afterwards.
final class LateDeescalationTest {
    @Test
    void withoutDelegateIpTheLeaderRaisesTheAddressAgainOnce() {
        SoloNode node = successor("");
        raised(node);

        assertThat(raisesAgain(formerLeaderReleases(node, 4))).as("not finished yet").isFalse();
        assertThat(raisesAgain(formerLeaderReleases(node, 5))).isTrue();
        assertThat(raisesAgain(raised(node))).isFalse();
        assertThat(raisesAgain(formerLeaderReleases(node, 5))).isFalse();
    }

    @Test
    void aRunningEscalationEndsFirst() {
        SoloNode node = successor("");

        assertThat(raisesAgain(formerLeaderReleases(node, 5))).isFalse();
        assertThat(raisesAgain(raised(node))).isTrue();
    }

    @Test
    void withDelegateIpNothingIsRepeated() {
        SoloNode node = successor("10.0.0.100");
        raised(node);

        assertThat(raisesAgain(formerLeaderReleases(node, 5))).isFalse();
    }

    private static boolean raisesAgain(List<Effect> effects) {
        return has(effects, Effect.ReassertVip.class);
    }

    private static List<Effect> raised(SoloNode node) {
        return node.happen(new Event.EscalationEnded(node.ticket(), true, "up"));
    }

    private static List<Effect> formerLeaderReleases(SoloNode node, long term) {
        LeaseStanding promised = Configs.promised(6, 1);
        var standing =
                new LeaseStanding(
                        promised.record(), 0, false, promised.asks(), term, PauseMark.NEVER, 0, 0);
        return node.hearInfo(90, Configs.leasedInfo(0, WatchdogState.JOINING, standing));
    }

    /// Returns node 1 while its escalation runs.
    private static SoloNode successor(String delegateIp) {
        SoloNode node = new SoloNode(withDelegateIp(Configs.leased(1, 3, 9), delegateIp));
        node.follow(
                Configs.leasedInfo(0, WatchdogState.LEADER, Configs.leading(0, 5)),
                Configs.leasedInfo(2, WatchdogState.STANDBY, Configs.promised(5, 0)));
        for (int i = 0; i < 200 && node.state() != WatchdogState.STANDING_FOR_LEADER; i++) {
            node.pass(Duration.ofMillis(100));
            node.hearInfo(80, Configs.leasedInfo(2, WatchdogState.JOINING, Configs.promised(5, 0)));
        }
        node.hear(2, node.idOf(2, PeerMessageType.STAND_FOR_COORDINATOR), PeerMessageType.ACCEPT);
        node.hear(2, node.idOf(2, PeerMessageType.DECLARE_COORDINATOR), PeerMessageType.ACCEPT);
        node.joins(Configs.leasedInfo(2, WatchdogState.STANDBY, Configs.promised(6, 1)));
        assertThat(node.state()).isEqualTo(WatchdogState.LEADER);
        return node;
    }

    private static WatchdogConfig withDelegateIp(WatchdogConfig config, String delegateIp) {
        return new WatchdogConfig(
                config.localId(),
                config.nodes(),
                config.priority(),
                config.mayLead(),
                delegateIp,
                config.nodeName(),
                config.pgpoolVersion(),
                config.halfVotes(),
                config.membership(),
                config.failover(),
                config.poolConfig(),
                config.escalationPatience(),
                config.lease());
    }
}
