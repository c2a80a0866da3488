package org.pgwatchdog.daemon.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Inet4Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot.Kind;
import org.pgwatchdog.core.model.WatchdogState;

/// The replies are simulated, so no frame is sent.
class DepartedLeaderTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private long probes;

    @Test
    void aTakeoverWaitsUntilTheAddressIsGone() {
        await(Kind.NATIVE, WatchdogState.SHUTDOWN, Duration.ZERO, 3, MINUTE);
        assertThat(probes).isEqualTo(4);
    }

    @Test
    void aTakeoverWaitsLongEnoughForPgwatchdogToStartOnTheFormerLeader() {
        await(Kind.NATIVE, WatchdogState.SHUTDOWN, Duration.ofSeconds(10), 3, MINUTE);

        assertThat(probes).isEqualTo(4);
    }

    @Test
    void otherTakeoversAreNotDelayed() {
        await(Kind.PGWATCHDOG, WatchdogState.SHUTDOWN, Duration.ZERO, 3, MINUTE);
        await(Kind.NATIVE, WatchdogState.LOST, Duration.ZERO, 3, MINUTE);
        await(Kind.NATIVE, WatchdogState.SHUTDOWN, DepartedLeader.RELEASE_MAX, 3, MINUTE);
        await(Kind.NATIVE, WatchdogState.SHUTDOWN, MINUTE, 3, MINUTE);
        assertThat(probes).isZero();
    }

    @Test
    void anAddressThatStaysDoesNotPreventTheTakeover() {
        Duration almostOver = DepartedLeader.RELEASE_MAX.minusMillis(50);
        await(Kind.NATIVE, WatchdogState.SHUTDOWN, almostOver, Long.MAX_VALUE, MINUTE);
        assertThat(probes).isLessThan(Long.MAX_VALUE);
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread.currentThread().interrupt();
        await(Kind.NATIVE, WatchdogState.SHUTDOWN, Duration.ZERO, 3, MINUTE);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(probes).isZero();
    }

    @Test
    void withoutAnAddressToProbeATakeoverWaitsOnlyForADeEscalationCommand() {
        Duration rest = Duration.ofMillis(300);
        Duration ago = DepartedLeader.DE_ESCALATION_MAX.minus(rest);
        Duration longWait = DepartedLeader.DE_ESCALATION_MAX.dividedBy(2);

        assertThat(waitWithoutAddress(true, Kind.NATIVE, ago)).isBetween(rest, longWait);
        assertThat(waitWithoutAddress(false, Kind.NATIVE, Duration.ZERO)).isLessThan(longWait);
        assertThat(waitWithoutAddress(true, Kind.PGWATCHDOG, Duration.ZERO)).isLessThan(longWait);
    }

    private static Duration waitWithoutAddress(boolean hasCommand, Kind kind, Duration inState) {
        NodeSnapshot node = node(kind, WatchdogState.SHUTDOWN, inState);
        long start = System.nanoTime();
        new DepartedLeader(Optional.empty(), hasCommand, () -> List.of(node), _ -> false)
                .awaitRelease(MINUTE);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static NodeSnapshot node(Kind kind, WatchdogState state, Duration inState) {
        return new NodeSnapshot(
                new NodeAddress(NodeId.of(1), "203.0.113.1", 9000, 9999),
                state,
                inState,
                MembershipStatus.MEMBER,
                "",
                "",
                1,
                Optional.empty(),
                Optional.empty(),
                kind,
                "",
                true,
                false,
                false);
    }

    private void await(
            Kind kind, WatchdogState state, Duration inState, long answers, Duration limit) {
        NodeSnapshot node = node(kind, state, inState);
        new DepartedLeader(
                        Optional.of(Inet4Address.ofLiteral("203.0.113.10")),
                        false,
                        () -> List.of(node),
                        _ -> probes++ < answers)
                .awaitRelease(limit);
    }
}
