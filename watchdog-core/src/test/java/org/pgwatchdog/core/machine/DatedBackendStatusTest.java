package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.SoloNode.has;
import static org.pgwatchdog.core.SoloNode.sentTo;
import static org.pgwatchdog.core.machine.Failovers.ALL_UP;
import static org.pgwatchdog.core.machine.Failovers.PROMOTED;
import static org.pgwatchdog.core.machine.Failovers.answers;
import static org.pgwatchdog.core.machine.Failovers.detach;
import static org.pgwatchdog.core.machine.Failovers.only;
import static org.pgwatchdog.core.machine.Failovers.run;
import static org.pgwatchdog.core.machine.Failovers.runs;
import static org.pgwatchdog.core.machine.Failovers.want;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.cluster.PendingFailovers;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.BookMark;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// Safety rule S6 for the backends: among nodes with leases each word about them is dated by a term, the
/// latest counts, and nothing begins before a majority knows (docs/pgpool/bridge-reference.md).
final class DatedBackendStatusTest {
    private static final FailoverRequest ORDER = detach(0, FailoverRequest.CONFIRMED);
    private static final FailoverOperation BEGUN = Failovers.operation(0, 7, detach(0, 0));

    // The new leader.

    @Test
    void aNewLeaderDecidesNothingBeforeAMajorityHasSaidWhatItKnows() {
        SoloNode node = newLeader();
        assertThat(answers(want(node, 1, ORDER))).containsExactly("1 TRANSITION");
        say(node, 0, ALL_UP, mark(1, Optional.empty()));
        assertThat(answers(want(node, 2, ORDER))).containsExactly("2 WILL_BE_DONE");
    }

    @Test
    void whoHasJustStartedDoesNotSpeakForThoseWhoRemember() {
        SoloNode node = newLeader();
        node.hear(2, question(node, 2), PeerMessageType.ERROR);
        assertThat(answers(want(node, 1, ORDER))).containsExactly("1 TRANSITION");
        assertThat(say(node, 0, PROMOTED, mark(1, Optional.empty())))
                .contains(new Effect.SyncBackends(PROMOTED));

        SoloNode deaf = newLeader();
        deaf.hear(2, question(deaf, 2), PeerMessageType.ERROR);
        for (int beacon = 0; beacon < 5; beacon++) {
            deaf.pass(Duration.ofMillis(500));
            LeaseTest.answerBeacon(deaf, 2, 1);
        }
        assertThat(answers(want(deaf, 1, ORDER)))
                .as("nobody is waited for for ever")
                .containsExactly("1 WILL_BE_DONE");
    }

    @Test
    void aLeaderThatIsElectedAnewAsksAnew() {
        SoloNode node = settledLeader();
        node.pass(Duration.ofMillis(500));
        var votedForAnother = Configs.promised(2, 0);
        LeaseTest.hearAsked(node, Configs.leasedInfo(0, WatchdogState.STANDBY, votedForAnother));
        LeaseTest.answerBeacon(node, 0, 3);
        assertThat(node.snapshot().term()).isEqualTo(3);
        assertThat(node.state()).isEqualTo(WatchdogState.LEADER);
        assertThat(answers(want(node, 1, ORDER))).containsExactly("1 TRANSITION");
    }

    @Test
    void theQuestionIsRepeatedAsLongAsNobodyAnswers() {
        SoloNode node = newLeader();
        int first = question(node, 0);
        for (int beacon = 0; beacon < 5; beacon++) {
            node.pass(Duration.ofMillis(500));
            LeaseTest.answerBeacon(node, 0, 1);
        }
        assertThat(question(node, 0)).isNotEqualTo(first);
        node.hear(0, first, PeerMessageType.ERROR);
        assertThat(answers(want(node, 1, ORDER))).as("too old").containsExactly("1 TRANSITION");
    }

    @Test
    void theLatestWordCountsWhoeverBringsIt() {
        SoloNode node = newLeader();
        List<Effect> told = say(node, 0, PROMOTED, mark(1, Optional.empty()));
        assertThat(told).contains(new Effect.SyncBackends(PROMOTED));
        assertThat(wordTo(2, told).mark().orElseThrow().isAfter(mark(1, Optional.empty())))
                .isTrue();
        assertThat(has(say(node, 2, ALL_UP, mark(1, Optional.empty())), Effect.SyncBackends.class))
                .as("older than what this leader has written since")
                .isFalse();
    }

    @Test
    void reportThatTheBridgeMadeBeforeItGotTheNewerStatusDoesNotCount() {
        SoloNode node = newLeader();
        say(node, 0, PROMOTED, mark(1, Optional.empty()));

        assertThat(words(2, Failovers.report(node, ALL_UP)))
                .as("SAFETY: the former primary is not announced again")
                .isEmpty();

        Failovers.report(node, PROMOTED);
        assertThat(wordTo(2, Failovers.report(node, ALL_UP)).statuses()).isEqualTo(ALL_UP);
    }

    @Test
    void whatTheLatestWordCallsBegunIsFinishedUnderItsName() {
        SoloNode node = newLeader();
        assertThat(runs(say(node, 0, ALL_UP, mark(3, Optional.of(BEGUN))))).isEmpty();
        assertThat(run(agree(node, 2))).isEqualTo(BEGUN);
    }

    @Test
    void whatTheLatestWordDoesNotCallBegunHasEnded() {
        SoloNode node = newLeader();
        say(node, 2, ALL_UP, mark(4, Optional.empty()));
        assertThat(runs(say(node, 0, ALL_UP, mark(3, Optional.of(BEGUN))))).isEmpty();
        assertThat(runs(agree(node, 0))).isEmpty();
    }

    @Test
    void whatMayHaveEndedInATermThatNobodyRemembersIsOnlyDoneIfItIsWantedAgain() {
        SoloNode node = follower();
        word(node, 90, ALL_UP, mark(5, Optional.of(BEGUN)));
        succeed(node, 3);
        assertThat(runs(node.hear(2, question(node, 2), PeerMessageType.ERROR))).isEmpty();

        want(node, 1, ORDER);
        assertThat(run(agree(node, 2))).isNotEqualTo(BEGUN);

        SoloNode next = follower();
        word(next, 90, ALL_UP, mark(5, Optional.of(BEGUN)));
        succeed(next, 2);
        next.hear(2, question(next, 2), PeerMessageType.ERROR);
        assertThat(run(agree(next, 2))).as("nobody led in between").isEqualTo(BEGUN);
    }

    // Beginning.

    @Test
    void theBridgeGetsAnEventOnceAMajorityKnowsOfIt() {
        SoloNode node = settledLeader();
        List<Effect> decided = want(node, 1, ORDER);
        assertThat(runs(decided)).isEmpty();
        FailoverOperation told = wordTo(0, decided).mark().flatMap(BookMark::begun).orElseThrow();
        assertThat(run(agree(node, 0))).isEqualTo(told);
        assertThat(runs(agree(node, 2))).as("once").isEmpty();
    }

    @Test
    void aLostWordIsRepeated() {
        SoloNode node = settledLeader();
        int first = tell(want(node, 1, ORDER));
        for (int beacon = 0; beacon < 5; beacon++) {
            node.pass(Duration.ofMillis(500));
            LeaseTest.answerBeacon(node, 0, 1);
        }
        assertThat(node.idOf(0, PeerMessageType.DATA)).isNotEqualTo(first);
        assertThat(runs(agree(node, 0))).hasSize(1);
    }

    @Test
    void theNextEventWaitsForTheEndOfTheFirst() {
        SoloNode node = settledLeader();
        want(node, 1, ORDER);
        FailoverOperation first = run(agree(node, 0));
        assertThat(runs(want(node, 2, detach(1, FailoverRequest.CONFIRMED)))).isEmpty();
        assertThat(runs(agree(node, 0))).isEmpty();
        node.happen(new Event.FailoverEnded(first.id(), Optional.of(PROMOTED), "done"));
        assertThat(run(agree(node, 0)).request().backendIds()).containsExactly(1);
    }

    @Test
    void whatWasVotedForIsGivenUpIfItMustWaitTooLong() {
        SoloNode node = settledLeader();
        want(node, 1, ORDER);
        FailoverOperation first = run(agree(node, 0));
        want(node, 2, detach(1, 0));
        node.hear(0, 70, new PeerMessage.FailoverCommand(detach(1, 0)));
        Duration waited = Duration.ZERO;
        while (waited.compareTo(PendingFailovers.DECISION_AGE_MAX) <= 0) {
            waited = waited.plusMillis(500);
            node.pass(Duration.ofMillis(500));
            LeaseTest.answerBeacon(node, 0, 1);
        }
        node.happen(new Event.FailoverEnded(first.id(), Optional.of(PROMOTED), "done"));
        assertThat(runs(agree(node, 0))).isEmpty();
        want(node, 3, detach(1, 0));
        node.hear(0, 71, new PeerMessage.FailoverCommand(detach(1, 0)));
        assertThat(run(agree(node, 0)).request().backendIds()).containsExactly(1);
    }

    @Test
    void aLeaderWithoutItsLeaseBeginsNothing() {
        SoloNode node = settledLeader();
        want(node, 1, ORDER);
        int id = node.idOf(0, PeerMessageType.DATA);
        node.pass(Duration.ofMillis(2100));
        assertThat(node.snapshot().leaseRemaining()).isEmpty();
        assertThat(runs(node.hear(0, id, PeerMessageType.ACCEPT))).isEmpty();
        assertThat(answers(want(node, 2, detach(1, 0)))).containsExactly("2 TRANSITION");
    }

    @Test
    void whatAMajorityWasToldIsLeftToItsNextLeader() {
        SoloNode node = settledLeader();
        want(node, 1, ORDER);
        assertThat(runs(loseMajority(node))).isEmpty();
        assertThat(run(want(node, 2, detach(1, FailoverRequest.CONFIRMED))).request().backendIds())
                .as("an operator may still order what nobody else has heard of")
                .containsExactly(1);
    }

    @Test
    void whatAMajorityWasToldIsDoneIfItComesBackWithoutANewLeader() {
        SoloNode node = settledLeader();
        FailoverOperation told =
                wordTo(0, want(node, 1, ORDER)).mark().flatMap(BookMark::begun).orElseThrow();
        loseMajority(node);
        for (int peer : new int[] {0, 2}) {
            node.joins(Configs.leasedInfo(peer, WatchdogState.STANDBY, Configs.promised(1, 1)));
        }
        LeaseTest.answerBeacon(node, 0, 1);
        node.hear(0, question(node, 0), PeerMessageType.ERROR);
        node.hear(2, question(node, 2), PeerMessageType.ERROR);
        assertThat(run(agree(node, 0))).isEqualTo(told);
    }

    // Following.

    @Test
    void aFollowerTakesTheLeadersWordUnaskedAndSaysSo() {
        SoloNode node = follower();
        List<Effect> heard = word(node, 90, PROMOTED, mark(5, Optional.empty()));
        assertThat(heard).contains(new Effect.SyncBackends(PROMOTED));
        assertThat(sentTo(0, heard)).isEqualTo("G");
    }

    @Test
    void anOlderWordIsRefusedWhateverWayItTook() {
        SoloNode node = follower();
        word(node, 90, PROMOTED, mark(5, Optional.empty()));
        List<Effect> late = word(node, 89, ALL_UP, mark(4, Optional.of(BEGUN)));
        assertThat(has(late, Effect.SyncBackends.class)).isFalse();
        assertThat(sentTo(0, late)).isEmpty();
    }

    @Test
    void aFollowerTellsAnHeirWhatTheLastWordLeftOpen() {
        SoloNode node = follower();
        word(node, 90, ALL_UP, mark(5, Optional.of(BEGUN)));
        List<Effect> asked = node.hear(2, 91, new PeerMessage.GetBackendStatus());
        assertThat(wordTo(2, asked).mark()).contains(mark(5, Optional.of(BEGUN)));
        word(node, 92, PROMOTED, mark(6, Optional.empty()));
        asked = node.hear(2, 93, new PeerMessage.GetBackendStatus());
        assertThat(wordTo(2, asked).mark()).contains(mark(6, Optional.empty()));
    }

    // Helpers.

    private static WatchdogConfig config() {
        return Configs.bridged(1, 3, Configs.failover())
                .withLease(Optional.of(WatchdogConfig.Lease.of(Duration.ofSeconds(3))));
    }

    /// Elected in term 1, with both standbys joined and asked.
    private static SoloNode newLeader() {
        SoloNode node = LeaseTest.leader(config());
        Failovers.report(node, ALL_UP);
        return node;
    }

    private static SoloNode settledLeader() {
        SoloNode node = newLeader();
        node.hear(0, question(node, 0), PeerMessageType.ERROR);
        node.hear(2, question(node, 2), PeerMessageType.ERROR);
        return node;
    }

    /// The lease ends, and then the quorum.
    private static List<Effect> loseMajority(SoloNode node) {
        node.pass(Duration.ofMillis(2100));
        return LeaseTest.bothLose(node);
    }

    private static int question(SoloNode node, int standby) {
        return node.idOf(standby, PeerMessageType.GET_LEADER_DATA);
    }

    private static BookMark mark(long number, Optional<FailoverOperation> begun) {
        return new BookMark(1, number, NodeId.of(0), begun);
    }

    /// A standby answers the new leader's question.
    private static List<Effect> say(
            SoloNode node, int standby, BackendStatuses statuses, BookMark mark) {
        return node.hear(
                standby,
                question(node, standby),
                new PeerMessage.BackendStatusData(statuses, "n" + standby, Optional.of(mark)));
    }

    /// A standby has taken the leader's newest word.
    private static List<Effect> agree(SoloNode node, int standby) {
        return node.hear(standby, node.idOf(standby, PeerMessageType.DATA), PeerMessageType.ACCEPT);
    }

    private static int tell(List<Effect> effects) {
        return only(words(0, effects)).commandId();
    }

    private static PeerMessage.BackendStatusData wordTo(int node, List<Effect> effects) {
        return (PeerMessage.BackendStatusData) words(node, effects).getLast().message();
    }

    private static List<Effect.Send> words(int node, List<Effect> effects) {
        return Failovers.all(effects, Effect.Send.class).stream()
                .filter(send -> send.to().value() == node)
                .filter(send -> send.message() instanceof PeerMessage.BackendStatusData)
                .toList();
    }

    /// A standby of node 0, which leads in term 1.
    private static SoloNode follower() {
        SoloNode node = new SoloNode(config());
        node.follow(
                Configs.leasedInfo(0, WatchdogState.LEADER, Configs.leading(0, 1)),
                Configs.leasedInfo(2, WatchdogState.STANDBY, Configs.promised(1, 0)));
        node.pass(Machine.LATE);
        return node;
    }

    /// The leader dies, and this node is elected in that term by node 2, which joins.
    private static void succeed(SoloNode node, long term) {
        node.happen(new Event.LifecheckReported(NodeId.of(0), LifecheckStatus.DEAD, "silent"));
        node.hearInfo(
                94, Configs.leasedInfo(2, WatchdogState.JOINING, Configs.promised(term - 1, 0)));
        for (int tick = 0;
                tick < 200 && node.state() != WatchdogState.STANDING_FOR_LEADER;
                tick++) {
            node.pass(Duration.ofMillis(50));
        }
        node.hear(2, node.idOf(2, PeerMessageType.STAND_FOR_COORDINATOR), PeerMessageType.ACCEPT);
        assertThat(node.state()).isEqualTo(WatchdogState.LEADER);
        node.joins(Configs.leasedInfo(2, WatchdogState.STANDBY, Configs.promised(term, 1)));
        assertThat(node.snapshot().term()).isEqualTo(term);
    }

    private static List<Effect> word(
            SoloNode node, int id, BackendStatuses statuses, BookMark mark) {
        return node.hear(
                0, id, new PeerMessage.BackendStatusData(statuses, "n0", Optional.of(mark)));
    }
}
