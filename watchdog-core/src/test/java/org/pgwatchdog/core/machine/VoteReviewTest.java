package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// A leader with managed replication, on the host of the running primary, and two followers that vote against that primary.
final class VoteReviewTest {
    private static final FailoverRequest VOTE = Failovers.DETACH_PRIMARY;
    private static final FailoverRequest WITHDRAWAL =
            Failovers.detach(0, FailoverRequest.WITHDRAWN);
    private static final Effect REVIEW = new Effect.ReviewFailover(0);
    private static final WatchdogConfig.Failover MANAGED =
            new WatchdogConfig.Failover(
                    true,
                    true,
                    false,
                    true,
                    false,
                    WatchdogConfig.Failover.VOTE_LIFETIME_MIN,
                    true,
                    false,
                    true);

    private SoloNode leader;
    private int packet = 100;

    @BeforeEach
    void lead() {
        leader =
                SoloNode.leaderOf(
                        Configs.bridged(0, 3, MANAGED).withLease(Configs.leased(0, 3, 9).lease()),
                        List.of(follower(1), follower(2)));
        for (int id = 1; id <= 2; id++) {
            // The followers know no backend status yet.
            leader.hear(
                    id, leader.idOf(id, PeerMessageType.GET_LEADER_DATA), PeerMessageType.ERROR);
        }
        leader.happen(
                new Event.DatabasesGuarded(List.of(0), List.of(new PrimaryRole(0, 1)), List.of()));
        pass(8);
    }

    @Test
    void aRunningPrimaryIsTerminatedOnlyAfterTheReview() {
        assertThat(vote(1, VOTE)).doesNotContain(REVIEW);
        List<Effect> majority = vote(2, VOTE);
        assertThat(majority).contains(REVIEW);
        assertThat(begins(majority)).isFalse();
        assertThat(vote(1, VOTE)).as("during the review").doesNotContain(REVIEW);

        assertThat(begins(leader.happen(new Event.FailoverReviewed(0, "")))).isTrue();
    }

    @Test
    void afterAnObjectionTheNextVoteIsReviewedAgain() {
        vote(1, VOTE);
        vote(2, VOTE);

        assertThat(begins(leader.happen(new Event.FailoverReviewed(0, "it is only slow"))))
                .isFalse();
        assertThat(begins(pass(20))).isFalse();

        List<Effect> repeated = vote(1, VOTE);
        assertThat(repeated).contains(REVIEW);
        assertThat(Failovers.answer(repeated))
                .as("another answer would make the voter quarantine the primary")
                .isEqualTo(FailoverResult.BUILDING_CONSENSUS);
    }

    @Test
    void aWithdrawnVoteDoesNotCount() {
        vote(1, VOTE);
        vote(1, WITHDRAWAL);

        assertThat(vote(2, VOTE)).doesNotContain(REVIEW);
    }

    @Test
    void aVoteCanBeWithdrawnDuringTheReview() {
        vote(1, VOTE);
        vote(2, VOTE);
        vote(2, WITHDRAWAL);

        assertThat(begins(leader.happen(new Event.FailoverReviewed(0, "")))).isFalse();
    }

    @Test
    void aPrimaryThatDiesDuringTheReviewIsReplacedAtOnce() {
        vote(1, VOTE);
        vote(2, VOTE);

        assertThat(
                        begins(
                                leader.happen(
                                        new Event.DatabasesGuarded(
                                                List.of(0), List.of(), List.of()))))
                .isTrue();
    }

    @Test
    void aReviewThatHangsDoesNotPreventTheFailover() {
        vote(1, VOTE);
        vote(2, VOTE);

        assertThat(begins(pass(14))).isFalse();
        assertThat(begins(pass(4))).isTrue();
    }

    @Test
    void aBuiltInLeaderIsNotSentAWithdrawal() {
        SoloNode follower = SoloNode.standbyOfNative();

        assertThat(Failovers.want(follower, 7, WITHDRAWAL))
                .noneMatch(Effect.Send.class::isInstance);
    }

    @Test
    void aPrimaryThatAnOperatorReplacesKeepsItsPermitWhileItsShutdownMakesProgress() {
        // The leader would resign after a minute without these answers.
        leader.happen(new Event.DeescalationEnded(leader.ticket(), true, "down"));
        leader.happen(new Event.EscalationEnded(leader.ticket(), true, "up"));
        assertThat(begins(vote(1, Failovers.detach(0, FailoverRequest.CONFIRMED)))).isTrue();
        for (int i = 0; i < 3; i++) {
            assertThat(followFor(50))
                    .anyMatch(VoteReviewTest::permitsPrimary)
                    .noneMatch(effect ->
                            effect instanceof Effect.PermitPrimary && !permitsPrimary(effect));
            leader.happen(new Event.ShutdownProgressed(0));
        }
        assertThat(Failovers.runs(followFor(61))).hasSize(1);

        leader.happen(new Event.ShutdownProgressed(0));
        assertThat(followFor(2))
                .as("SAFETY: late progress renews no permit")
                .anyMatch(Effect.PermitPrimary.class::isInstance)
                .noneMatch(VoteReviewTest::permitsPrimary);
    }

    private List<Effect> followFor(int seconds) {
        List<Effect> effects = new ArrayList<>();
        int seen = 0;
        for (int step = 0; step < seconds * 4; step++) {
            effects.addAll(leader.pass(Duration.ofMillis(250)));
            for (; seen < effects.size(); seen++) {
                if (effects.get(seen) instanceof Effect.Send(var to, int id, var message)
                        && message.type() == PeerMessageType.IAM_COORDINATOR) {
                    effects.addAll(leader.hearInfo(id, follower(to.value())));
                } else if (effects.get(seen)
                        instanceof Effect.Send(var to, int id, PeerMessage.BackendStatusData _)) {
                    effects.addAll(leader.hear(to.value(), id, PeerMessageType.ACCEPT));
                }
            }
        }
        return effects;
    }

    private static boolean permitsPrimary(Effect effect) {
        return effect instanceof Effect.PermitPrimary(var backends, _) && backends.contains(0);
    }

    private static NodeInfo follower(int id) {
        return Configs.leasedInfo(id, WatchdogState.STANDBY, Configs.promised(1, 0));
    }

    private List<Effect> vote(int node, FailoverRequest request) {
        return Failovers.ask(leader, node, packet++, request);
    }

    private static boolean begins(List<Effect> effects) {
        return SoloNode.noticed(effects, NoticeCode.FAILOVER_STARTED);
    }

    /// Lets both followers answer this many beacons, which are half a second apart.
    private List<Effect> pass(int beacons) {
        List<Effect> effects = new ArrayList<>();
        for (int beacon = 0; beacon < beacons; beacon++) {
            for (int id = 1; id <= 2; id++) {
                effects.addAll(
                        leader.hearInfo(
                                leader.idOf(id, PeerMessageType.IAM_COORDINATOR), follower(id)));
            }
            effects.addAll(leader.pass(Duration.ofMillis(500)));
        }
        return effects;
    }
}
