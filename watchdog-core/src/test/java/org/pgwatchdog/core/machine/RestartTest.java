package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.SoloNode.has;
import static org.pgwatchdog.core.SoloNode.sentTo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PauseMark;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogState;

/// A restart of the leader's process, in which the virtual IP stays where it is.
final class RestartTest {
    /// What a leader asks for that is restarted: the time to come back, and that until the kernel has dropped the address.
    private static final Duration ASKED = CoreLimits.RESTART_PROMISE.plusMillis(2100);

    private static final Duration REST = Duration.ofSeconds(4);
    private static final VoteRecord LED = VoteRecord.NONE.voted(1, NodeId.of(1), Duration.ZERO);

    @Test
    void theAddressStaysOnceAllHavePromisedToWait() {
        SoloNode node = LeaseTest.leader();
        List<Effect> asked = node.happen(new Event.RestartRequested("upgrade"));
        assertThat(beaconIn(asked).asks()).isEqualTo(ASKED);
        assertThat(beaconIn(asked).lingers()).isTrue();
        assertThat(has(LeaseTest.hearAsked(node, waiting(0)), Effect.LeaveVip.class)).isFalse();
        List<Effect> left = LeaseTest.hearAsked(node, waiting(2));
        assertThat(left).contains(new Effect.LeaveVip(node.now().plus(Duration.ofMillis(4900)), 1));
        assertThat(has(left, Effect.Halt.class)).as("before the driver has answered").isFalse();
        List<Effect> last = node.happen(new Event.VipLeft(true, "noted"));
        assertThat(last.getLast()).isInstanceOf(Effect.Halt.class);
        assertThat(has(last, Effect.Deescalate.class)).isFalse();
        assertThat(sentTo(0, last)).as("no good-bye").isEmpty();
    }

    @Test
    void ifOneDoesNotAnswerTheLeaderHandsOver() {
        SoloNode node = LeaseTest.leader();
        node.happen(new Event.RestartRequested("upgrade"));
        LeaseTest.hearAsked(node, waiting(0));
        List<Effect> late = node.pass(CoreLimits.RESTART_PATIENCE.plusMillis(1));
        assertThat(has(late, Effect.LeaveVip.class)).isFalse();
        assertThat(successorNamedIn(late)).isPresent();
    }

    @Test
    void anAnswerWithTheUsualShortPromiseDoesNotLetTheAddressStay() {
        SoloNode node = LeaseTest.leader();
        node.happen(new Event.RestartRequested("upgrade"));
        LeaseTest.hearAsked(node, waiting(0));

        assertThat(has(LeaseTest.answerBeacon(node, 2, 1), Effect.LeaveVip.class))
                .as("SAFETY")
                .isFalse();
    }

    @Test
    void ifOneIsAwayTheLeaderHandsOver() {
        SoloNode node = LeaseTest.leader();
        node.hear(0, 60, PeerMessageType.GOING_DOWN);
        List<Effect> effects = node.happen(new Event.RestartRequested("upgrade"));
        assertThat(successorNamedIn(effects)).contains(NodeId.of(2));
    }

    @Test
    void ifTheDriverCannotLeaveTheAddressTheLeaderHandsOver() {
        SoloNode node = LeaseTest.leader();
        node.happen(new Event.RestartRequested("upgrade"));
        LeaseTest.hearAsked(node, waiting(0));
        LeaseTest.hearAsked(node, waiting(2));
        List<Effect> failed = node.happen(new Event.VipLeft(false, "disk full"));
        assertThat(has(failed, Effect.Halt.class)).isFalse();
        assertThat(successorNamedIn(failed)).isPresent();
    }

    @Test
    void aStopInTheMidstOfItHandsOver() {
        SoloNode node = LeaseTest.leader();
        node.happen(new Event.RestartRequested("upgrade"));
        assertThat(successorNamedIn(node.happen(new Event.ShutdownRequested("stop")))).isPresent();
    }

    @Test
    void amongNativesTheLeaderStopsAsEver() {
        SoloNode node = SoloNode.leaderOfNatives(Configs.leased(1, 3, 9));
        List<Effect> effects = node.happen(new Event.RestartRequested("upgrade"));
        assertThat(has(effects, Effect.Deescalate.class)).isTrue();
        assertThat(node.state()).isEqualTo(WatchdogState.SHUTDOWN);
    }

    @Test
    void aStandbyEndsAsEver() {
        SoloNode node = VoterTest.follower();
        assertThat(node.happen(new Event.RestartRequested("upgrade")).getLast())
                .isInstanceOf(Effect.Halt.class);
    }

    @Test
    void theNextProcessLeadsAgainAndRunsNoEscalationCommand() {
        SoloNode node = resumed();
        List<Effect> effects = new ArrayList<>(node.pass(Duration.ofMillis(150)));
        assertThat(node.state()).isEqualTo(WatchdogState.STANDING_FOR_LEADER);
        for (PeerMessageType question :
                List.of(
                        PeerMessageType.STAND_FOR_COORDINATOR,
                        PeerMessageType.DECLARE_COORDINATOR)) {
            effects.addAll(node.hear(2, node.idOf(2, question), PeerMessageType.ACCEPT));
        }
        assertThat(node.state()).isEqualTo(WatchdogState.LEADER);
        effects.addAll(node.joins(waiting(2)));
        assertThat(has(effects, Effect.ReassertVip.class)).isTrue();
        assertThat(has(effects, Effect.Escalate.class)).isFalse();
        assertThat(has(effects, Effect.Deescalate.class)).isFalse();
        List<Effect> raised = node.happen(new Event.EscalationEnded(node.ticket(), true, "up"));
        assertThat(beaconIn(raised).lingers()).as("it is guarded again").isFalse();
    }

    @Test
    void untilThenTheNextProcessSupportsNobodyElseAndHasReleasedNothing() {
        SoloNode node = resumed();
        List<Effect> asked = node.hear(2, 52, new PeerMessage.Candidacy(7, REST));
        assertThat(sentTo(2, asked)).doesNotContain("G");
        assertThat(LeaseTest.lastInfo(node.hear(2, 53, PeerMessageType.REQUEST_INFO)).released())
                .isZero();
    }

    @Test
    void ifItDoesNotLeadInTimeItDropsTheAddress() {
        SoloNode node = new SoloNode(Configs.leased(1, 3, 1), memory(), new Event.Resumed(REST));
        assertThat(has(node.pass(REST.minusMillis(1)), Effect.Deescalate.class)).isFalse();
        assertThat(has(node.pass(Duration.ofMillis(2)), Effect.Deescalate.class)).isTrue();
        node.happen(new Event.DeescalationEnded(node.ticket(), true, "down"));
        node.meet(Configs.leasedInfo(2, WatchdogState.JOINING, LeaseStanding.IDLE));
        assertThat(LeaseTest.lastInfo(node.hear(2, 53, PeerMessageType.REQUEST_INFO)).released())
                .isEqualTo(1);
    }

    @Test
    void ifItIsStoppedItDropsTheAddressFirst() {
        SoloNode node = resumed();
        List<Effect> effects = node.happen(new Event.ShutdownRequested("stop"));
        assertThat(has(effects, Effect.Deescalate.class)).isTrue();
        assertThat(has(effects, Effect.Halt.class)).isFalse();
    }

    private static SoloNode resumed() {
        SoloNode node = new SoloNode(Configs.leased(1, 3, 1), memory(), new Event.Resumed(REST));
        node.meet(Configs.leasedInfo(0, WatchdogState.INITIALIZING, waits()));
        node.meet(Configs.leasedInfo(2, WatchdogState.INITIALIZING, waits()));
        for (int id : List.of(0, 2)) {
            node.hearInfo(
                    node.idOf(id, PeerMessageType.REQUEST_INFO),
                    Configs.leasedInfo(id, WatchdogState.INITIALIZING, waits()));
        }
        return node;
    }

    private static VoterMemory memory() {
        return new VoterMemory.Remembered(LED);
    }

    private static NodeInfo waiting(int id) {
        return Configs.leasedInfo(id, WatchdogState.STANDBY, waits());
    }

    private static LeaseStanding waits() {
        VoteRecord promised = VoteRecord.NONE.promised(1, NodeId.of(1), ASKED);
        return new LeaseStanding(
                promised, 0, false, Duration.ofSeconds(2), 0, PauseMark.NEVER, 0, 0);
    }

    private static LeaseStanding beaconIn(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send(_, _, PeerMessage.IAmLeader beacon)) {
                return beacon.extension().flatMap(PeerExtension::lease).orElseThrow();
            }
        }
        throw new AssertionError("no beacon among " + effects);
    }

    private static Optional<NodeId> successorNamedIn(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send(_, _, PeerMessage.NodeInformation(var info))) {
                return info.extension().flatMap(PeerExtension::successor);
            }
        }
        return Optional.empty();
    }
}
