package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.machine.PrimaryGuardTest.guarding;
import static org.pgwatchdog.core.machine.PrimaryGuardTest.permitFor;
import static org.pgwatchdog.core.machine.PrimaryGuardTest.running;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.message.PrimaryPermit;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// When a leader lets a failover replace the primary, which is backend 1 on node 1. The test plays that node and node 2, and keeps
/// their permits as they would. Every step checks that no two backends are permitted while one of them may be the old primary.
final class ReplacedPrimaryTest {
    private static final Duration STEP = Duration.ofMillis(50);
    private static final GuardedDatabases PRIMARY = running(1, 4);
    private static final GuardedDatabases HELD =
            new GuardedDatabases(List.of(1), List.of(), PRIMARY.primaries());
    private static final GuardedDatabases STANDBY =
            new GuardedDatabases(List.of(2), List.of(), List.of());
    private static final FailoverRequest VOTE = Failovers.detach(1, 0);
    private static final FailoverRequest SWITCHOVER =
            Failovers.detach(1, FailoverRequest.CONFIRMED);

    /// What the nodes report. A node without an entry receives nothing and answers nothing.
    private final Map<Integer, GuardedDatabases> reports =
            new HashMap<>(Map.of(1, PRIMARY, 2, STANDBY));

    private final Map<List<Integer>, MonotonicTime> answeredAt = new HashMap<>();
    private final Map<Integer, MonotonicTime> permittedUntil = new HashMap<>();
    private final Map<Integer, PrimaryPermit> lastPermit = new HashMap<>();
    private SoloNode leader;
    private boolean ordered;
    private UnaryOperator<PeerExtension> extension = UnaryOperator.identity();
    private LeaseStanding promise = Configs.promised(1, 0);

    @BeforeEach
    void lead() {
        leader =
                SoloNode.leaderWithoutBook(
                        config(),
                        List.of(
                                guarding(1, WatchdogState.STANDBY, PRIMARY),
                                guarding(2, WatchdogState.STANDBY, STANDBY)));
        for (int id = 1; id <= 2; id++) {
            // The followers know no backend status yet.
            leader.hear(
                    id, leader.idOf(id, PeerMessageType.GET_LEADER_DATA), PeerMessageType.ERROR);
        }
        Failovers.report(
                leader,
                new BackendStatuses(List.of(BackendState.UP, BackendState.UP, BackendState.UP), 1));
        pass(6000);
        // The leader would resign after a minute without these answers.
        handle(leader.happen(new Event.DeescalationEnded(leader.ticket(), true, "down")));
        handle(leader.happen(new Event.EscalationEnded(leader.ticket(), true, "up")));
        assertThat(isPermitted(1)).isTrue();
    }

    private static WatchdogConfig config() {
        var backends =
                Stream.of("db0", "db1", "db2")
                        .map(host -> new PoolConfig.Backend(host, 5432))
                        .toList();
        return new WatchdogConfig(
                        NodeId.of(0),
                        Configs.addresses(3),
                        9,
                        true,
                        "10.0.0.100",
                        "n0",
                        "4.3.5",
                        false,
                        WatchdogConfig.Membership.FIXED,
                        Configs.failover(true, false, false),
                        new PoolConfig(List.of(), List.of(), backends, List.of()),
                        Duration.ofSeconds(5))
                .withLease(Configs.leased(0, 3, 9).lease());
    }

    static Stream<FailoverRequest> replacingRequests() {
        return Stream.of(
                VOTE, Failovers.promote(2, 0), Failovers.detach(2, FailoverRequest.PROMOTE));
    }

    @ParameterizedTest
    @MethodSource("replacingRequests")
    void aSilentPrimaryIsReplacedWhenItsPermitHasExpired(FailoverRequest request) {
        reports.remove(1);
        ask(request);

        awaitsOnlyThePermit();
    }

    @Test
    void aNodeThatMissesTheEndOfAPauseHasNoPermitWhenItsPrimaryIsReplaced() {
        pause(true);
        pass(3000);
        reports.remove(1);
        pause(false);
        pass(3000);
        ask(VOTE);
        pass(2000);

        assertThat(ordered).isTrue();
        assertThat(isPermitted(1)).as("SAFETY: the old primary may still accept writes").isFalse();
    }

    @Test
    void aPauseDoesNotDelayTheReplacementOfASilentPrimary() {
        pause(true);
        pass(10_000);
        assertThat(isPermitted(1)).isTrue();
        reports.remove(1);
        ask(VOTE);

        awaitsOnlyThePermit();
    }

    @Test
    void theLossOfAStandbyNeitherWaitsNorEndsThePermit() {
        ask(Failovers.detach(2, 0));
        assertThat(ordered).isTrue();

        pass(4000);
        assertThat(isPermitted(1)).isTrue();
        assertThat(lastPermit.get(1).ending()).isEmpty();
    }

    @Test
    void theLossOfItsNodeDoesNotShortenThePermit() {
        reports.remove(1);
        handle(
                leader.happen(
                        new Event.LifecheckReported(NodeId.of(1), LifecheckStatus.DEAD, "silent")));
        ask(VOTE);

        awaitsOnlyThePermit();
    }

    @Test
    void aPrimaryThatItsNodeCannotStopIsReplacedWhenItsPermitHasExpired() {
        ask(VOTE);

        awaitsOnlyThePermit();
        assertThat(lastPermit.get(1).ending()).containsExactly(1);
        assertThat(lastPermit.get(1).orderly()).isFalse();
    }

    @Test
    void theReportThatItIsHeldBackEndsTheWait() {
        ask(VOTE);
        pass(100);
        assertThat(lastPermit.get(1).ending()).containsExactly(1);
        assertThat(ordered).as("SAFETY").isFalse();

        stopPrimary();

        assertThat(ordered).isTrue();
        pass(100);
        assertThat(isPermitted(2)).isTrue();
    }

    /// The server may have been promoted again, and the report of that may have been lost.
    @Test
    void aReportFromBeforeTheFailoverDoesNotEndTheWait() {
        reports.put(1, HELD);
        handle(leader.hearInfo(30, guarding(1, WatchdogState.STANDBY, HELD)));
        reports.remove(1);
        ask(VOTE);

        awaitsOnlyThePermit();
    }

    @Test
    void inASwitchoverOnlyTheOldPrimaryIsPermittedUntilItHasShutDown() {
        ask(SWITCHOVER);
        pass(30_000);
        assertThat(ordered).as("SAFETY").isFalse();
        assertThat(isPermitted(1)).isTrue();
        assertThat(lastPermit.get(1).orderly()).isTrue();

        stopPrimary();

        assertThat(ordered).isTrue();
    }

    @Test
    void aSwitchoverDoesNotAwaitTheShutdownOnAHostThatHasGoneSilent() {
        ask(SWITCHOVER);
        pass(1000);
        reports.remove(1);

        pass(5000);
        assertThat(ordered).isFalse();
        pass(4000);
        assertThat(ordered).isTrue();
    }

    @Test
    void aServerThatNoLongerRunsGetsNoTimeForACleanShutdown() {
        reports.put(1, new GuardedDatabases(List.of(1), List.of(), List.of()));
        pass(1000);
        ask(SWITCHOVER);

        awaitsOnlyThePermit();
    }

    /// Another leader has replaced backend 1 meanwhile, and node 1 does not know it.
    @Test
    void aLeaderThatWasFrozenDoesNotRenewTheFormerHoldersPermit() {
        leader.oversleep(Duration.ofSeconds(10));
        MonotonicTime before = permittedUntil.get(1);
        promise = Configs.promised(2, 2);
        reports.put(2, running(2, 5));
        handle(leader.hearInfo(30, info(2)));

        pass(10_000);

        assertThat(permittedUntil.get(1)).as("SAFETY").isEqualTo(before);
        assertThat(isPermitted(2)).isTrue();
    }

    /// Node 1 has led while this leader was frozen, and is now lost. It may have renewed its own permit until just before the election.
    @ParameterizedTest
    @CsvSource({
        "5, 0, 60000, 0",
        "5, 1200, 60000, 1200",
        // The last process of node 2 may have promised anything.
        "5, 0, 500, 1500",
        // That release reports nothing.
        "4, 0, 60000, 2000"
    })
    void aNewLeaderWaitsForAsLongAsAMajorityMayHaveSupportedAnEarlierPermit(
            int level, long reported, long age, long expected) {
        leader.oversleep(Duration.ofSeconds(10));
        promise = Configs.promised(2, 1);
        reports.remove(1);
        reports.put(2, running(2, 5));
        extension =
                said ->
                        new PeerExtension(
                                level,
                                said.term(),
                                said.successor(),
                                said.lease(),
                                Optional.of(Duration.ofMillis(age)),
                                said.databases(),
                                said.permit(),
                                Optional.of(Duration.ofMillis(reported))
                                        .filter(Duration::isPositive));
        handle(
                leader.happen(
                        new Event.LifecheckReported(NodeId.of(1), LifecheckStatus.DEAD, "silent")));
        handle(leader.hearInfo(30, info(2)));
        for (int step = 0; step < 100 && leader.snapshot().leaseRemaining().isEmpty(); step++) {
            pass(STEP.toMillis());
        }
        MonotonicTime elected = leader.now();

        for (int step = 0; step < 100 && !isPermitted(2); step++) {
            pass(STEP.toMillis());
        }

        long waited = leader.now().since(elected).toMillis() + STEP.toMillis();
        assertThat(waited).as("SAFETY").isGreaterThanOrEqualTo(expected);
        assertThat(waited).as("at most until the next beacon").isLessThan(expected + 600);
    }

    private NodeInfo info(int node) {
        NodeInfo info = guarding(node, WatchdogState.STANDBY, reports.get(node), promise);
        return Configs.info(
                node,
                info.state(),
                info.priority(),
                info.standing().orElseThrow(),
                info.extension().map(extension));
    }

    private void awaitsOnlyThePermit() {
        for (int step = 0; isPermitted(1); step++) {
            assertThat(ordered).as("SAFETY: the old primary may still accept writes").isFalse();
            assertThat(step).as("the permit is not renewed").isLessThan(50);
            pass(STEP.toMillis());
        }
        pass(1000);
        assertThat(ordered).isTrue();
    }

    private void stopPrimary() {
        reports.put(1, HELD);
        permittedUntil.remove(1);
        handle(leader.hearInfo(30, guarding(1, WatchdogState.STANDBY, HELD)));
    }

    private void pause(boolean paused) {
        handle(leader.happen(new Event.PauseRequested(1, paused)));
    }

    private void ask(FailoverRequest request) {
        handle(Failovers.ask(leader, 2, 100, request));
    }

    private boolean isPermitted(int backend) {
        return leader.now().isBefore(permittedUntil.getOrDefault(backend, MonotonicTime.ZERO));
    }

    private void pass(long millis) {
        for (long step = 0; step < millis / STEP.toMillis(); step++) {
            handle(leader.pass(STEP));
            assertThat(isPermitted(1) && isPermitted(2)).as("SAFETY: two permits").isFalse();
        }
    }

    private void handle(List<Effect> effects) {
        ordered |= !Failovers.runs(effects).isEmpty();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send(var to, int id, var message)
                    && reports.containsKey(to.value())) {
                int node = to.value();
                permitFor(node, effect).ifPresent(permit -> receive(node, permit));
                answer(node, id, message);
            }
        }
    }

    private void receive(int node, PrimaryPermit permit) {
        lastPermit.put(node, permit);
        MonotonicTime answered = answeredAt.get(List.of(node, permit.answered()));
        if (answered != null
                && permit.rest().isPositive()
                && permit.allowed().contains(node)
                && !reports.get(node).holds(node)) {
            permittedUntil.put(node, answered.plus(permit.rest()));
        }
    }

    private void answer(int node, int id, PeerMessage message) {
        if (message instanceof PeerMessage.IAmLeader(_, _, var said)) {
            long claim = said.flatMap(PeerExtension::lease).orElseThrow().claim();
            if (claim > promise.record().term()) {
                promise = Configs.promised(claim, 0);
            }
            answeredAt.put(List.of(node, id), leader.now());
            handle(leader.hearInfo(id, info(node)));
        } else if (message.type() == PeerMessageType.GET_LEADER_DATA) {
            handle(leader.hear(node, id, PeerMessageType.ERROR));
        } else if (message instanceof PeerMessage.BackendStatusData
                || message instanceof PeerMessage.FailoverStart) {
            handle(leader.hear(node, id, PeerMessageType.ACCEPT));
        }
    }
}
