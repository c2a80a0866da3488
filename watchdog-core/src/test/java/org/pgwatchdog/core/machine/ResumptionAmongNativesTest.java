package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.model.BackendState.DOWN;
import static org.pgwatchdog.core.model.BackendState.UP;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.message.Standing;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;

/// A node that follows a built-in watchdog, and has held back backend 1, the primary, after a boot.
final class ResumptionAmongNativesTest {
    private static final Effect RESUME = new Effect.ResumePrimary(1);

    private final SoloNode node = new SoloNode(Configs.leased(1, 3, 1));

    private QuorumStatus quorum = QuorumStatus.EXIST;

    @BeforeEach
    void follow() {
        node.happen(
                new Event.DatabasesGuarded(List.of(1), List.of(), List.of(new PrimaryRole(1, 4))));
        node.follow(
                Configs.nativeInfo(0, WatchdogState.LEADER),
                Configs.nativeInfo(2, WatchdogState.STANDBY));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, BackendStatuses.PRIMARY_UNDETERMINED})
    void thePrimaryResumesWhenTheLeaderHasTwiceNamedNoOther(int primary) {
        assertThat(rounds(1, UP, primary)).doesNotContain(RESUME);
        assertThat(rounds(1, UP, primary)).contains(RESUME);
    }

    /// A leader that has given up its search does not notice a promotion by hand.
    @ParameterizedTest
    @ValueSource(ints = {0, BackendStatuses.PRIMARY_NONE})
    void notIfAnotherServerMayBeThePrimary(int primary) {
        assertThat(rounds(4, UP, primary)).as("SAFETY").doesNotContain(RESUME);
    }

    @Test
    void notIfItIsDetached() {
        assertThat(rounds(4, DOWN, 1)).as("SAFETY").doesNotContain(RESUME);
    }

    @Test
    void notWhileTheLeaderCarriesOutAFailover() {
        rounds(1, UP, 1);
        node.hear(0, 80, new PeerMessage.FailoverStart(Optional.empty()));
        assertThat(rounds(4, UP, 1)).as("SAFETY").doesNotContain(RESUME);
    }

    @Test
    void whileANodeIsAbsentOnlyIfTheLeaderNamesIt() {
        node.hear(2, 80, PeerMessageType.GOING_DOWN);
        assertThat(rounds(4, UP, BackendStatuses.PRIMARY_UNDETERMINED))
                .as("SAFETY")
                .doesNotContain(RESUME);
        assertThat(rounds(2, UP, 1)).contains(RESUME);
    }

    @Test
    void notIfTheLeaderHasNoQuorum() {
        quorum = QuorumStatus.ABSENT;
        assertThat(rounds(4, UP, 1)).as("SAFETY").doesNotContain(RESUME);
    }

    @Test
    void notIfAnotherNodeHoldsBackALaterPrimary() {
        var later = new GuardedDatabases(List.of(0), List.of(), List.of(new PrimaryRole(0, 5)));
        node.hearInfo(80, PrimaryGuardTest.guarding(2, WatchdogState.STANDBY, later));
        assertThat(rounds(4, UP, 1)).as("SAFETY").doesNotContain(RESUME);
    }

    /// In each round, the leader sends a beacon and answers the last question about its backends.
    private List<Effect> rounds(int count, BackendState held, int primary) {
        var beacon =
                new PeerMessage.IAmLeader(
                        WatchdogState.LEADER,
                        new Standing(9, 5, quorum, 2, true),
                        Optional.empty());
        var status =
                new PeerMessage.BackendStatusData(
                        new BackendStatuses(List.of(UP, held), primary),
                        "leader",
                        Optional.empty());
        List<Effect> effects = new ArrayList<>();
        for (int round = 0; round < count; round++) {
            effects.addAll(node.hear(0, 70 + round, beacon));
            effects.addAll(node.hear(0, node.idOf(0, PeerMessageType.GET_LEADER_DATA), status));
            effects.addAll(node.pass(Duration.ofSeconds(10)));
        }
        return effects;
    }
}
