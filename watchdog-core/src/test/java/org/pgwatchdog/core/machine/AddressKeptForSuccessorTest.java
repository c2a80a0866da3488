package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.SoloNode.has;
import static org.pgwatchdog.core.SoloNode.sentTo;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PauseMark;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogState;

/// A hand-over in which the successor has the virtual IP before the old leader drops it (ADR 8).
final class AddressKeptForSuccessorTest {
    private static final Duration LEASE = Duration.ofSeconds(2);

    @Test
    void theLeaderGivesUpItsLeaseAndKeepsTheAddress() {
        SoloNode node = leader();
        List<Effect> gone = handOver(node);
        assertThat(has(gone, Effect.Deescalate.class)).isFalse();
        assertThat(has(gone, Effect.YieldVip.class)).as("announces it no more").isTrue();
        assertThat(node.state()).isEqualTo(WatchdogState.JOINING);
        assertThat(node.snapshot().leaseRemaining()).isEmpty();
        LeaseStanding said = LeaseTest.lastInfo(gone);
        assertThat(said.grants()).isEqualTo(2);
        assertThat(said.hasAddress()).isTrue();
        assertThat(said.released()).as("the promises to it last").isZero();
    }

    @Test
    void itDropsTheAddressSoonAfterTheSuccessorHasIt() {
        SoloNode node = leader();
        handOver(node);
        successorSays(node, 2, false);
        assertThat(has(node.pass(Duration.ofMillis(200)), Effect.Deescalate.class)).isFalse();
        successorSays(node, 2, true);
        assertThat(has(node.pass(Duration.ofMillis(90)), Effect.Deescalate.class)).isFalse();
        assertThat(has(node.pass(Duration.ofMillis(20)), Effect.Deescalate.class)).isTrue();
        List<Effect> dropped =
                node.happen(new Event.DeescalationEnded(node.ticket(), true, "down"));
        assertThat(LeaseTest.lastInfo(dropped).released()).isEqualTo(1);
        assertThat(LeaseTest.lastInfo(dropped).hasAddress()).isFalse();
    }

    @Test
    void withoutASuccessorsWordItDropsTheAddressBeforeItsLeaseWouldHaveEnded() {
        SoloNode node = leader();
        handOver(node);
        assertThat(has(node.pass(LEASE.dividedBy(2)), Effect.Deescalate.class)).isTrue();
    }

    @Test
    void itDropsTheAddressAtOnceIfTheSuccessorOrItsOwnPoolIsGone() {
        SoloNode left = leader();
        handOver(left);
        assertThat(has(left.hear(2, 90, PeerMessageType.GOING_DOWN), Effect.Deescalate.class))
                .isTrue();

        SoloNode dead = leader();
        handOver(dead);
        List<Effect> effects = dead.happen(new Event.LocalPgpoolReported(false, "gone"));
        assertThat(has(effects, Effect.Deescalate.class)).isTrue();
    }

    @Test
    void aCleanStopEndsWhenTheSuccessorHasTheAddress() {
        SoloNode node = leader();
        node.happen(new Event.ShutdownRequested("SIGTERM"));
        LeaseTest.hearAsked(node, follower(2, 0, true));
        List<Effect> gone = ready(node, 0, true);
        assertThat(node.state()).isEqualTo(WatchdogState.SHUTDOWN);
        assertThat(has(gone, Effect.Halt.class)).isFalse();
        assertThat(sentTo(0, node.hear(0, 91, PeerMessageType.DECLARE_COORDINATOR))).contains("G");
        successorSays(node, 0, true);
        node.pass(Duration.ofMillis(110));
        List<Effect> dropped =
                node.happen(new Event.DeescalationEnded(node.ticket(), true, "down"));
        assertThat(dropped.getLast()).isInstanceOf(Effect.Halt.class);
    }

    @Test
    void whereOneNodeCannotTheAddressGoesFirst() {
        SoloNode node = leader();
        node.happen(new Event.SwitchoverRequested(1, Optional.of(NodeId.of(2))));
        node.hearInfo(
                node.idOf(0, PeerMessageType.IAM_COORDINATOR),
                Configs.leasedInfo(0, WatchdogState.STANDBY, Configs.promised(1, 1)));
        assertThat(has(ready(node, 2, true), Effect.Deescalate.class)).isTrue();
    }

    /// The successor has learned of its vote before the leader has.
    @Test
    void theAddressGoesFirstIfTheSuccessorIsNoVoterYet() {
        SoloNode node = leader();
        long term = Event.MembersChanged.TERMS + 1;
        List<NodeId> voters = List.of(NodeId.of(0), NodeId.of(1));
        node.happen(new Event.MembersChanged(1, Configs.addresses(3), voters, voters));
        node.pass(Duration.ofMillis(100));
        LeaseTest.hearAsked(node, follower(0, term, 0, true));
        node.happen(new Event.SwitchoverRequested(1, Optional.of(NodeId.of(2))));
        LeaseTest.hearAsked(node, follower(0, term, 0, true));

        List<Effect> effects = LeaseTest.hearAsked(node, follower(2, term, term, false));

        assertThat(has(effects, Effect.YieldVip.class)).as("SAFETY").isFalse();
        assertThat(has(effects, Effect.Deescalate.class)).isTrue();
    }

    @Test
    void aVoterSupportsTheSuccessorAtOnceAndNotesThatItsDeathFreesNobody() {
        SoloNode node = VoterTest.follower();
        node.hear(0, 50, VoterTest.beacon(0, 5));
        node.hearInfo(51, parting(0, WatchdogState.LEADER, 6, 2, 4));
        List<Effect> voted = node.hear(2, 52, new PeerMessage.Candidacy(6, LEASE));
        assertThat(sentTo(2, voted)).contains("G");
        assertThat(voted)
                .contains(
                        new Effect.PersistVote(
                                VoteRecord.NONE.voted(6, NodeId.of(2), LEASE).lingering(true)));
    }

    @Test
    void aVoterSupportsNobodyElseUntilTheAddressIsGone() {
        SoloNode node = new SoloNode(Configs.leased(1, 4, 1));
        node.meet(Configs.leasedInfo(3, WatchdogState.STANDBY, Configs.promised(5, 0)));
        node.follow(
                Configs.leasedInfo(0, WatchdogState.LEADER, Configs.leading(0, 5)),
                Configs.leasedInfo(2, WatchdogState.STANDBY, Configs.promised(5, 0)));
        node.hear(0, 50, VoterTest.beacon(0, 5));
        node.hearInfo(51, parting(0, WatchdogState.JOINING, 6, 2, 4));
        assertThat(sentTo(3, node.hear(3, 52, new PeerMessage.Candidacy(7, LEASE))))
                .doesNotContain("G");
        assertThat(sentTo(3, node.hearInfo(53, parting(0, WatchdogState.JOINING, 6, 2, 5))))
                .contains("G");
    }

    @Test
    void aVoterThatHasLostItsVotesSupportsTheSuccessorToo() {
        SoloNode node = VoterTest.forgetful();
        node.hear(2, 50, VoterTest.beacon(2, 5));
        node.hearInfo(51, parting(2, WatchdogState.LEADER, 6, 0, 4));
        assertThat(sentTo(0, node.hear(0, 52, new PeerMessage.Candidacy(6, LEASE)))).contains("G");
    }

    @Test
    void aVoterThatStartsAgainSupportsTheSuccessorAlone() {
        VoteRecord vote = VoteRecord.NONE.voted(6, NodeId.of(2), LEASE).lingering(true);
        SoloNode node = new SoloNode(Configs.leased(1, 3, 1), new VoterMemory.Remembered(vote));
        node.meet(Configs.leasedInfo(0, WatchdogState.JOINING, LeaseStanding.IDLE));
        LeaseStanding over = new LeaseStanding(vote, 0, false, LEASE, 6, PauseMark.NEVER, 0, 0);
        node.meet(Configs.leasedInfo(2, WatchdogState.JOINING, over));
        assertThat(sentTo(0, node.hear(0, 52, new PeerMessage.Candidacy(7, LEASE))))
                .as("node 2 has given back what it had, the leader before it perhaps not")
                .doesNotContain("G");
        assertThat(sentTo(2, node.hear(2, 53, new PeerMessage.Candidacy(8, LEASE)))).contains("G");
    }

    @Test
    void theSuccessorLeadsAndSaysThatItHasTheAddress() {
        SoloNode node = VoterTest.follower();
        node.hear(0, 50, VoterTest.beacon(0, 5));
        node.hearInfo(51, parting(0, WatchdogState.LEADER, 6, 1, 4));
        assertThat(node.state()).isEqualTo(WatchdogState.LEADER);
        node.hear(2, node.idOf(2, PeerMessageType.STAND_FOR_COORDINATOR), PeerMessageType.ACCEPT);
        node.hear(2, node.idOf(2, PeerMessageType.DECLARE_COORDINATOR), PeerMessageType.ACCEPT);
        node.joins(Configs.leasedInfo(2, WatchdogState.STANDBY, Configs.promised(6, 1)));
        List<Effect> raised = node.happen(new Event.EscalationEnded(node.ticket(), true, "up"));
        assertThat(LeaseTest.lastInfo(raised).hasAddress()).isTrue();
        assertThat(sentTo(0, raised)).contains("I");
    }

    /// All nodes can have the address beside another.
    private static SoloNode leader() {
        SoloNode node = LeaseTest.leader();
        node.happen(new Event.AddressMayOverlap(true));
        node.hearInfo(80, follower(0, 0, true));
        node.hearInfo(81, follower(2, 0, true));
        return node;
    }

    private static List<Effect> handOver(SoloNode node) {
        node.happen(new Event.SwitchoverRequested(1, Optional.of(NodeId.of(2))));
        LeaseTest.hearAsked(node, follower(0, 0, true));
        return ready(node, 2, true);
    }

    private static List<Effect> ready(SoloNode node, int successor, boolean overlaps) {
        return LeaseTest.hearAsked(node, follower(successor, 1, overlaps));
    }

    private static NodeInfo follower(int id, long readyFor, boolean overlaps) {
        return follower(id, 1, readyFor, overlaps);
    }

    private static NodeInfo follower(int id, long term, long readyFor, boolean overlaps) {
        LeaseStanding promised = Configs.promised(term, 1);
        return Configs.leasedInfo(
                id,
                WatchdogState.STANDBY,
                new LeaseStanding(
                        promised.record(),
                        0,
                        false,
                        promised.asks(),
                        0,
                        promised.pause(),
                        0,
                        readyFor,
                        false,
                        overlaps,
                        false));
    }

    private static void successorSays(SoloNode node, int id, boolean hasAddress) {
        LeaseStanding leading = Configs.leading(id, 2);
        node.hearInfo(
                95,
                Configs.leasedInfo(
                        id,
                        WatchdogState.LEADER,
                        new LeaseStanding(
                                leading.record(),
                                2,
                                true,
                                LEASE,
                                0,
                                PauseMark.NEVER,
                                0,
                                0,
                                false,
                                true,
                                hasAddress)));
    }

    /// What a leader says that has voted for `successor` in `term` and still has the address, unless `released` is the
    /// term in which it led.
    private static NodeInfo parting(
            int id, WatchdogState state, long term, int successor, long released) {
        return Configs.leasedInfo(
                id,
                state,
                new LeaseStanding(
                        VoteRecord.NONE.voted(term, NodeId.of(successor), LEASE),
                        0,
                        false,
                        LEASE,
                        released,
                        PauseMark.NEVER,
                        term,
                        0,
                        false,
                        true,
                        released < term - 1),
                Optional.of(NodeId.of(successor)));
    }
}
