package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.SoloNode.has;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.message.PrimaryPermit;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.message.Standing;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// A standby that guards backend 1, the primary, and follows node 0.
final class PrimaryGuardTest {
    private static final List<PrimaryRole> PRIMARY = List.of(new PrimaryRole(1, 4));
    private static final Duration REST = Duration.ofMillis(1500);

    private SoloNode node;

    @BeforeEach
    void follow() {
        node = new SoloNode(Configs.leased(1, 3, 1));
        node.follow(
                Configs.leasedInfo(0, WatchdogState.LEADER, Configs.leading(0, 5)),
                Configs.leasedInfo(2, WatchdogState.STANDBY, Configs.promised(5, 0)));
        node.happen(new Event.DatabasesGuarded(List.of(1), PRIMARY, List.of()));
    }

    @Test
    void thePermitCountsFromTheAnswerThatTheLeaderRefersTo() {
        hear(70, Optional.empty());
        MonotonicTime answered = node.now();
        node.pass(Duration.ofMillis(500));
        List<Effect> effects = hear(71, Optional.of(permit(70, REST, List.of(1), List.of())));
        assertThat(effects)
                .contains(
                        new Effect.PermitPrimary(
                                List.of(1), answered.plus(Duration.ofMillis(1470))));
    }

    @Test
    void theExpiryOfAnotherNodesPermitIsKnownOnlyIfItHasReportedALimitedOne() {
        reportOfNode2(false);
        assertThat(expiryOfNode2()).isEmpty();
        reportOfNode2(true);
        assertThat(node.snapshot().node(2).orElseThrow().unsupportedFor())
                .as("SAFETY: it may still have a lease that it has granted itself")
                .isEmpty();
        assertThat(expiryOfNode2()).isPresent();
    }

    @Test
    void aReportFromBeforeTheEndOfMaintenanceModeDoesNotCount() {
        node.happen(new Event.DatabasesGuarded(List.of(), List.of(), List.of()));
        reportOfNode2(true);
        node.happen(new Event.DatabasesGuarded(List.of(1), PRIMARY, List.of()));
        assertThat(expiryOfNode2()).isEmpty();
    }

    @Test
    void aReportFromBeforeAnUnlimitedPermitDoesNotCount() {
        reportOfNode2(true);
        List<Effect> answer = hear(70, PeerExtension.BOOK_MARKS, Optional.empty());
        assertThat(answer.stream().flatMap(effect -> said(effect).stream()))
                .extracting(GuardedDatabases::limited)
                .containsExactly(false);
        assertThat(expiryOfNode2()).isEmpty();
    }

    @Test
    void theTimeWithoutALeaseDoesNotCountTowardTheWaitForTheRecord() {
        SoloNode leader = leaderWithoutPrimary(false, true);
        var standby = new GuardedDatabases(List.of(2), List.of(), List.of());
        assertThat(allowedDuring(leader, 2, running(1, 4), standby)).isEmpty();

        leader.pass(Duration.ofSeconds(11));

        assertThat(allowedDuring(leader, 16, running(1, 4), standby)).as("SAFETY").isEmpty();
        assertThat(allowedDuring(leader, 16, running(1, 4), standby)).contains(1);
    }

    private void reportOfNode2(boolean limited) {
        var databases = new GuardedDatabases(List.of(2), List.of(), List.of(), limited);
        node.hear(
                2,
                90,
                new PeerMessage.NodeInformation(guarding(2, WatchdogState.STANDBY, databases)));
    }

    private Optional<Duration> expiryOfNode2() {
        node.pass(Duration.ofSeconds(30));
        return node.snapshot().node(2).orElseThrow().unsupportedFor();
    }

    @Test
    void aPermitForAnAnswerThatIsNotKnownIsNone() {
        assertThat(
                        has(
                                hear(71, Optional.of(permit(3, REST, List.of(1), List.of()))),
                                Effect.PermitPrimary.class))
                .isFalse();
    }

    @Test
    void aLeaderOfAnEarlierReleasePermitsNothingAndForbidsNothing() {
        assertThat(hear(70, PeerExtension.BOOK_MARKS, Optional.empty()))
                .contains(new Effect.PermitPrimary(List.of(1), MonotonicTime.NEVER));
    }

    @Test
    void aReplacedPrimaryIsEndedOnceAndTheLeaderHearsOfIt() {
        PrimaryPermit order = permit(0, Duration.ZERO, List.of(), List.of(1));
        assertThat(hear(70, Optional.of(order))).contains(new Effect.EndPrimary(1, false));
        assertThat(has(hear(71, Optional.of(order)), Effect.EndPrimary.class))
                .as("under way already")
                .isFalse();
        List<Effect> told = node.happen(new Event.DatabasesGuarded(List.of(1), List.of(), PRIMARY));
        node.happen(new Event.PrimaryEnded(1, true, "stopped"));
        assertThat(told.stream().flatMap(effect -> said(effect).stream()))
                .containsExactly(new GuardedDatabases(List.of(1), List.of(), PRIMARY, true));
        assertThat(has(hear(72, Optional.of(order)), Effect.EndPrimary.class)).as("done").isFalse();
    }

    @Test
    void anEndThatFailedIsTriedAgain() {
        PrimaryPermit order = permit(0, Duration.ZERO, List.of(), List.of(1));
        hear(70, Optional.of(order));
        node.happen(new Event.PrimaryEnded(1, false, "not permitted"));
        assertThat(hear(71, Optional.of(order))).contains(new Effect.EndPrimary(1, false));
    }

    @Test
    void theFirstOrderToResumeIsCarriedOutAtOnceAndLaterOnesAfterAPause() {
        node.happen(new Event.DatabasesGuarded(List.of(1), List.of(), PRIMARY));
        var order =
                Optional.of(
                        new PrimaryPermit(
                                0, Duration.ZERO, List.of(1), List.of(), false, List.of(1)));
        assertThat(node.now().since(MonotonicTime.ZERO))
                .as("age of the process")
                .isLessThan(Duration.ofSeconds(10));
        assertThat(hear(70, order)).contains(new Effect.ResumePrimary(1));
        assertThat(has(hear(71, order), Effect.ResumePrimary.class)).isFalse();
    }

    /// Its own database was the primary before that one, and died on the same timeline.
    @Test
    void aLeaderEndsNoPrimaryWhoseHostIsStillJoiningIt() {
        SoloNode leader =
                SoloNode.leaderOf(
                        Configs.leased(0, 3, 9),
                        List.of(
                                Configs.leasedInfo(
                                        1, WatchdogState.STANDBY, Configs.promised(1, 0))));
        leader.happen(
                new Event.DatabasesGuarded(List.of(0), List.of(), List.of(new PrimaryRole(0, 4))));
        GuardedDatabases there =
                new GuardedDatabases(List.of(2), List.of(new PrimaryRole(2, 4)), List.of());
        leader.meet(guarding(2, WatchdogState.INITIALIZING, there));
        leader.joins(guarding(2, WatchdogState.INITIALIZING, there));

        List<PrimaryPermit> permits =
                leader.pass(Duration.ofSeconds(2)).stream()
                        .flatMap(effect -> permitFor(2, effect).stream())
                        .toList();

        assertThat(permits).isNotEmpty();
        assertThat(permits).allMatch(permit -> permit.ending().isEmpty());
    }

    /// Backend 1 was restarted as an ordinary standby while the cluster had no primary, so its host does not report it as held.
    @Test
    void aHolderThatHasBecomeAStandbyMakesWayAfterItsPermitHasEnded() {
        GuardedDatabases standby = new GuardedDatabases(List.of(1), List.of(), List.of());
        SoloNode leader =
                SoloNode.leaderOf(
                        Configs.leased(0, 3, 9),
                        List.of(
                                Configs.leasedInfo(
                                        1, WatchdogState.STANDBY, Configs.promised(1, 0)),
                                Configs.leasedInfo(
                                        2, WatchdogState.STANDBY, Configs.promised(1, 0))));
        leader.happen(
                new Event.BackendsReported(
                        new BackendStatuses(
                                List.of(BackendState.UP, BackendState.DOWN, BackendState.UP), -1),
                        List.of()));
        GuardedDatabases first = new GuardedDatabases(List.of(1), PRIMARY, List.of());
        GuardedDatabases waiting = new GuardedDatabases(List.of(2), List.of(), List.of());
        assertThat(allowedDuring(leader, 12, first, waiting)).containsOnly(1);

        GuardedDatabases promoted =
                new GuardedDatabases(List.of(2), List.of(new PrimaryRole(2, 5)), List.of());

        assertThat(allowedDuring(leader, 2, standby, promoted)).doesNotContain(2);
        assertThat(allowedDuring(leader, 8, standby, promoted)).containsOnly(2);
    }

    @Test
    void aLeaderResumesNoPrimaryIfTheClusterRecordDecides() {
        assertThat(resumedAfterAPowerFailure(false)).containsOnly(1);
        assertThat(resumedAfterAPowerFailure(true)).isEmpty();
    }

    @Test
    void aLeaderPermitsOnlyTheRecordedPrimaryWhateverTheTimelinesAre() {
        SoloNode leader = leaderWithoutPrimary(false, true);
        assertThat(permitsDuring(leader, 12, running(1, 4), running(2, 5)))
                .as("SAFETY: before the record is read")
                .isNotEmpty()
                .allMatch(permit -> permit.rest().isZero());
        leader.happen(new Event.PrimaryRecorded(leader.snapshot().term(), 7, 1, List.of(2)));
        List<PrimaryPermit> permits =
                permitsDuring(leader, 4, running(1, 4), running(2, 5)).toList();
        assertThat(permits).flatMap(PrimaryPermit::allowed).containsOnly(1);
        assertThat(permits).flatMap(PrimaryPermit::ending).containsOnly(2);
    }

    @Test
    void aRecordedSuccessorWaitsForThePermitOfARunningPrimary() {
        SoloNode leader = leaderWithoutPrimary(false, true);
        GuardedDatabases standby = new GuardedDatabases(List.of(2), List.of(), List.of());
        assertThat(allowedDuring(leader, 12, running(1, 4), standby)).isEmpty();
        leader.happen(new Event.PrimaryRecorded(0, 6, 1, List.of()));
        assertThat(allowedDuring(leader, 2, running(1, 4), standby))
                .as("SAFETY: that write may precede the election")
                .isEmpty();
        leader.happen(new Event.PrimaryRecorded(leader.snapshot().term(), 7, 1, List.of()));
        assertThat(allowedDuring(leader, 2, running(1, 4), standby)).containsOnly(1);
        leader.happen(new Event.PrimaryRecorded(0, 8, 2, List.of()));
        leader.happen(new Event.PrimaryRecorded(leader.snapshot().term(), 7, 1, List.of()));
        assertThat(allowedDuring(leader, 2, running(1, 4), standby)).as("SAFETY").isEmpty();
        assertThat(allowedDuring(leader, 6, running(1, 4), standby)).containsOnly(2);
    }

    @Test
    void aRecordedSuccessorAlsoWaitsForThePermitOfTheLeadersOwnPrimary() {
        SoloNode leader = leaderWithoutPrimary(false, true);
        leader.happen(
                new Event.DatabasesGuarded(List.of(0), List.of(new PrimaryRole(0, 4)), List.of()));
        var first = new GuardedDatabases(List.of(1), List.of(), List.of());
        var second = new GuardedDatabases(List.of(2), List.of(), List.of());
        assertThat(allowedDuring(leader, 12, first, second)).isEmpty();
        leader.happen(new Event.PrimaryRecorded(leader.snapshot().term(), 7, 0, List.of()));
        assertThat(effectsDuring(leader, 2, first, second))
                .anyMatch(effect ->
                        effect instanceof Effect.PermitPrimary(var backends, _)
                                && backends.contains(0));

        leader.happen(new Event.PrimaryRecorded(0, 8, 2, List.of()));

        assertThat(allowedDuring(leader, 2, first, second)).as("SAFETY").isEmpty();
        assertThat(allowedDuring(leader, 6, first, second)).containsOnly(2);
    }

    @Test
    void aLeaderEndsItsOwnPrimaryIfTheRecordRejectsIt() {
        SoloNode leader = leaderWithoutPrimary(false, true);
        leader.happen(
                new Event.DatabasesGuarded(List.of(0), List.of(new PrimaryRole(0, 4)), List.of()));
        assertThat(effectsDuring(leader, 12, running(1, 5)))
                .doesNotHaveAnyElementsOfTypes(Effect.EndPrimary.class);

        assertThat(
                        leader.happen(
                                new Event.PrimaryRecorded(
                                        leader.snapshot().term(), 7, 1, List.of(0))))
                .contains(new Effect.EndPrimary(0, false));
    }

    @Test
    void theFirstReleaseWithPermitsGrantsNoneByItsSilence() {
        assertThat(hear(70, PeerExtension.PERMITS, Optional.empty()))
                .as("SAFETY")
                .doesNotHaveAnyElementsOfTypes(Effect.PermitPrimary.class);
    }

    @Test
    void aLeaderAsksForTheRecordUntilItKnowsTheResultOfAFailoversWrite() {
        SoloNode leader = leaderWithoutPrimary(false, true);
        GuardedDatabases standby = new GuardedDatabases(List.of(2), List.of(), List.of());
        assertThat(allowedDuring(leader, 12, running(1, 4), standby)).isEmpty();
        var unchanged = new Event.PrimaryRecorded(leader.snapshot().term(), 7, 1, List.of());
        leader.happen(unchanged);
        leader.happen(new Event.PrimaryRecorded(0, 7, Event.PrimaryRecorded.CHANGING, List.of()));

        for (int answers = 0; answers < 2; answers++) {
            leader.happen(unchanged);
            assertThat(effectsDuring(leader, 6, running(1, 4), standby))
                    .as("SAFETY: the write can still take effect")
                    .hasAtLeastOneElementOfType(Effect.ReadRecord.class);
        }

        assertThat(allowedDuring(leader, 3, running(1, 4), standby)).containsOnly(1);
        assertThat(allowedDuring(leader, 4, running(1, 4), standby))
                .as("SAFETY: the record cannot be read")
                .isEmpty();

        leader.happen(new Event.PrimaryRecorded(leader.snapshot().term(), 8, 1, List.of()));
        assertThat(allowedDuring(leader, 2, running(1, 4), standby)).containsOnly(1);
        assertThat(effectsDuring(leader, 6, running(1, 4), standby))
                .doesNotHaveAnyElementsOfTypes(Effect.ReadRecord.class);
    }

    @Test
    void aLeaderThatCannotReadTheRecordPermitsTheRunningPrimaryInTheEnd() {
        SoloNode leader = leaderWithoutPrimary(false, true);
        GuardedDatabases standby = new GuardedDatabases(List.of(2), List.of(), List.of());
        assertThat(allowedDuring(leader, 18, running(1, 4), standby)).isEmpty();
        assertThat(allowedDuring(leader, 6, running(1, 4), standby)).containsOnly(1);
    }

    static GuardedDatabases running(int backend, int timeline) {
        return new GuardedDatabases(
                List.of(backend), List.of(new PrimaryRole(backend, timeline)), List.of());
    }

    private static SoloNode leaderWithoutPrimary(boolean hasBridge, boolean promotesByRecord) {
        var failover =
                new WatchdogConfig.Failover(
                        true,
                        true,
                        false,
                        hasBridge,
                        false,
                        WatchdogConfig.Failover.VOTE_LIFETIME_MIN,
                        promotesByRecord);
        SoloNode leader =
                SoloNode.leaderOf(
                        Configs.bridged(0, 3, failover).withLease(Configs.leased(0, 3, 9).lease()),
                        List.of(
                                Configs.leasedInfo(
                                        1, WatchdogState.STANDBY, Configs.promised(1, 0)),
                                Configs.leasedInfo(
                                        2, WatchdogState.STANDBY, Configs.promised(1, 0))));
        leader.happen(
                new Event.BackendsReported(
                        new BackendStatuses(
                                List.of(BackendState.UP, BackendState.UP, BackendState.UP), -1),
                        List.of()));
        if (!hasBridge) {
            leader.happen(Event.PrimaryRecorded.UNREAD);
        }
        return leader;
    }

    private static List<Integer> resumedAfterAPowerFailure(boolean promotesByRecord) {
        SoloNode leader = leaderWithoutPrimary(true, promotesByRecord);
        GuardedDatabases held = new GuardedDatabases(List.of(1), List.of(), PRIMARY);
        GuardedDatabases standby = new GuardedDatabases(List.of(2), List.of(), List.of());
        return permitsDuring(leader, 20, held, standby)
                .flatMap(permit -> permit.resuming().stream())
                .toList();
    }

    private static List<Integer> allowedDuring(
            SoloNode leader, int beacons, GuardedDatabases... databases) {
        return permitsDuring(leader, beacons, databases)
                .flatMap(permit -> permit.allowed().stream())
                .toList();
    }

    /// The permits that the leader grants while nodes 1 and 2 answer this many beacons.
    private static Stream<PrimaryPermit> permitsDuring(
            SoloNode leader, int beacons, GuardedDatabases... databases) {
        return effectsDuring(leader, beacons, databases).stream()
                .flatMap(effect ->
                        Stream.concat(
                                permitFor(1, effect).stream(), permitFor(2, effect).stream()));
    }

    private static List<Effect> effectsDuring(
            SoloNode leader, int beacons, GuardedDatabases... databases) {
        List<Effect> effects = new ArrayList<>();
        for (int beacon = 0; beacon < beacons; beacon++) {
            for (int id = 1; id <= databases.length; id++) {
                effects.addAll(
                        leader.hearInfo(
                                leader.idOf(id, PeerMessageType.IAM_COORDINATOR),
                                guarding(id, WatchdogState.STANDBY, databases[id - 1])));
            }
            effects.addAll(leader.pass(Duration.ofMillis(500)));
        }
        return effects;
    }

    static NodeInfo guarding(int id, WatchdogState state, GuardedDatabases databases) {
        return guarding(id, state, databases, Configs.promised(1, 0));
    }

    static NodeInfo guarding(
            int id, WatchdogState state, GuardedDatabases databases, LeaseStanding lease) {
        NodeInfo info = Configs.leasedInfo(id, state, lease);
        PeerExtension said = info.extension().orElseThrow();
        return new NodeInfo(
                info.pgpoolVersion(),
                info.dataVersionMajor(),
                2,
                state,
                info.wdPort(),
                info.pgpoolPort(),
                info.priority(),
                info.nodeId(),
                info.nodeName(),
                info.hostName(),
                "",
                info.standing(),
                Optional.empty(),
                Optional.of(
                        new PeerExtension(
                                said.level(),
                                said.term(),
                                said.successor(),
                                said.lease(),
                                said.age(),
                                Optional.of(databases),
                                Optional.empty())));
    }

    static Optional<PrimaryPermit> permitFor(int node, Effect effect) {
        return effect instanceof Effect.Send(var to, _, PeerMessage.IAmLeader(_, _, var extension))
                        && to.value() == node
                ? extension.flatMap(PeerExtension::permit)
                : Optional.empty();
    }

    @Test
    void oneOfTwoNodesGoesOnAlone() {
        SoloNode lonely = new SoloNode(Configs.leased(0, 2, 1));
        assertThat(lonely.happen(new Event.DatabasesGuarded(List.of(0), List.of(), List.of())))
                .contains(new Effect.PermitPrimary(List.of(0), MonotonicTime.NEVER));
    }

    private static Optional<GuardedDatabases> said(Effect effect) {
        return effect instanceof Effect.Send(_, _, PeerMessage.NodeInformation(var info))
                ? info.extension().flatMap(PeerExtension::databases)
                : Optional.empty();
    }

    private static PrimaryPermit permit(
            int answered, Duration rest, List<Integer> allowed, List<Integer> ending) {
        return new PrimaryPermit(answered, rest, allowed, ending, false, List.of());
    }

    private List<Effect> hear(int id, Optional<PrimaryPermit> permit) {
        return hear(id, PeerExtension.LEVEL, permit);
    }

    private List<Effect> hear(int id, int level, Optional<PrimaryPermit> permit) {
        return node.hear(
                0,
                id,
                new PeerMessage.IAmLeader(
                        WatchdogState.LEADER,
                        new Standing(9, 5, QuorumStatus.EXIST, 2, true),
                        Optional.of(
                                new PeerExtension(
                                        level,
                                        5,
                                        Optional.empty(),
                                        Optional.of(Configs.leading(0, 5)),
                                        Optional.empty(),
                                        Optional.empty(),
                                        permit))));
    }
}
