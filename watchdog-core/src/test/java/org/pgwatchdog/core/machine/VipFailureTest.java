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
import org.pgwatchdog.core.event.NetworkCondition;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.WatchdogState;

/// A virtual IP that cannot be raised (safety rule S9).
final class VipFailureTest {
    private static final int ATTEMPTS = 3;

    @Test
    void whoCouldNotRaiseTheAddressLetsAllOthersTryFirst() {
        SoloNode node = SoloNode.leaderOfNatives();
        int configured = announced(node);
        vanish(node);
        failAllAttempts(node, Duration.ofSeconds(1));
        node.happen(new Event.DeescalationEnded(node.ticket(), true, "down"));
        node.meet(Configs.nativeInfo(2, WatchdogState.LEADER));
        node.pass(Duration.ofSeconds(2));
        assertThat(node.state()).isEqualTo(WatchdogState.STANDBY);
        assertThat(announced(node)).isZero();

        node.pass(Duration.ofMinutes(3));
        assertThat(announced(node)).as("it may have been mended").isEqualTo(configured);
    }

    @Test
    void whoFindsOutThatItCannotRaiseTheAddressHandsOverAtOnce() {
        SoloNode node = SoloNode.leaderOfNatives();
        vanish(node);
        List<Effect> effects = node.happen(new Event.VipReadinessReported(false));
        assertThat(has(effects, Effect.Deescalate.class)).isTrue();
        node.happen(new Event.DeescalationEnded(node.ticket(), true, "down"));
        node.meet(Configs.nativeInfo(2, WatchdogState.LEADER));
        node.pass(Duration.ofSeconds(2));
        assertThat(node.state()).isEqualTo(WatchdogState.STANDBY);
    }

    @Test
    void whoHasTheAddressOrIsAloneGoesOn() {
        SoloNode holder = SoloNode.leaderOfNatives();
        assertThat(
                        has(
                                holder.happen(new Event.VipReadinessReported(false)),
                                Effect.Deescalate.class))
                .as("it has the address")
                .isFalse();
        SoloNode alone = SoloNode.leaderOf(Configs.of(0, 1, 1), List.of());
        vanish(alone);
        assertThat(
                        has(
                                alone.happen(new Event.VipReadinessReported(false)),
                                Effect.Deescalate.class))
                .as("nobody else can")
                .isFalse();
        assertThat(alone.state()).isEqualTo(WatchdogState.LEADER);
    }

    @Test
    void pausesGrowWhileNobodyCanRaiseTheAddress() {
        SoloNode node = SoloNode.leaderOf(Configs.of(0, 1, 1), List.of());
        vanish(node);
        assertThat(tells(failAllAttempts(node, Duration.ofSeconds(1)))).isFalse();
        awaitNextRound(node);
        assertThat(tells(failAllAttempts(node, Duration.ofSeconds(2)))).isTrue();
        awaitNextRound(node);
        assertThat(tells(failAllAttempts(node, Duration.ofSeconds(4)))).as("told once").isFalse();
        awaitNextRound(node);
        failAllAttempts(node, Duration.ofSeconds(8));
        awaitNextRound(node);
        failAllAttempts(node, Duration.ofSeconds(8));

        awaitNextRound(node);
        node.happen(new Event.EscalationEnded(node.ticket(), true, "up"));
        vanish(node);
        failAllAttempts(node, Duration.ofSeconds(1));
    }

    private static void vanish(SoloNode node) {
        node.happen(new Event.NetworkReported(NetworkCondition.USABLE, false, false));
    }

    /// Fails as often as the leader tries, and returns what it did at the last failure.
    ///
    /// @param pause how long it must wait before it tries again
    private static List<Effect> failAllAttempts(SoloNode node, Duration pause) {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            fail(node);
            assertThat(has(node.pass(pause.minusMillis(1)), Effect.Escalate.class)).isFalse();
            assertThat(has(node.pass(Duration.ofMillis(1)), Effect.Escalate.class)).isTrue();
        }
        return fail(node);
    }

    private static List<Effect> fail(SoloNode node) {
        return node.happen(new Event.EscalationEnded(node.ticket(), false, "not authorized"));
    }

    private static void awaitNextRound(SoloNode node) {
        assertThat(has(node.pass(Duration.ofSeconds(8)), Effect.Escalate.class)).isTrue();
    }

    private static boolean tells(List<Effect> effects) {
        return effects.stream()
                .anyMatch(
                        effect -> effect.toString().contains("no node can assign the virtual IP"));
    }

    /// The priority that the node reports when it is asked.
    private static int announced(SoloNode node) {
        for (Effect effect : node.hear(2, 90, PeerMessageType.REQUEST_INFO)) {
            if (effect instanceof Effect.Send(_, _, PeerMessage.NodeInformation(var info))) {
                return info.priority();
            }
        }
        throw new AssertionError("no answer");
    }
}
