package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.fitness.Suitability;

/// What the findings about standbys mean for the successor and for the synchronous set. Backend 0 is the primary, and backend 1
/// has the most WAL.
final class UnfitStandbyTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "a", 1, "b", 2, "c");
    private static final ClusterView VIEW = Reports.view(0, 0, 1, 2);
    private static final FailoverLimits LIMITS =
            new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON);
    private static final long END = 1L << 32;

    private Report primary = Reports.primary(0, 1, END);
    private Report first = Reports.streaming(1, 1, END, 0);
    private Report second = Reports.streaming(2, 1, END - 10, 0);

    private static Evidence found(FindingKind kind, Integer... backends) {
        List<Evidence.Host> hosts =
                Stream.of(0, 1, 2)
                        .map(id ->
                                new Evidence.Host(
                                        id,
                                        Set.of(id),
                                        true,
                                        List.of(backends).contains(id)
                                                ? List.of(kind.onBackend(id, "the cause", ""))
                                                : List.of(),
                                        ""))
                        .toList();
        return new Evidence(VIEW, hosts, 0, 2, true);
    }

    private Forecast rehearse(Evidence evidence, Integer... synchronous) {
        List<Report> reports = Stream.of(primary, first, second).map(evidence::mark).toList();
        return Rehearsal.forecast(
                NAMES,
                LIMITS,
                VIEW,
                reports,
                new ClusterRecord(1, 0, 1, Set.of(synchronous), Set.of()));
    }

    private static String setting(Evidence evidence, Integer... streaming) {
        var own =
                new Confirmations(
                        1,
                        END,
                        "ANY 1 (b, c)",
                        false,
                        Stream.of(streaming)
                                .map(id -> new Confirmations.Sender(id, true, true, END))
                                .toList());
        var rules = new SynchronousSet(0, LIMITS, NAMES, Duration.ZERO, own);
        rules.stored(new ClusterRecord(1, 0, 1, Set.of(1, 2), Set.of()));
        rules.evidenceIs(evidence);
        return ((SynchronousSet.Step.Configure) rules.next(Duration.ZERO, VIEW, own))
                .setting()
                .replace("\"", "");
    }

    @ParameterizedTest
    @EnumSource
    void eachKindHasTheEffectsThatItStates(FindingKind kind) {
        Evidence evidence = found(kind, 1);

        assertThat(rehearse(evidence, 2).successor())
                .isEqualTo(kind.asPrimary() == Suitability.FIT ? 1 : 2);
        assertThat(setting(evidence, 1, 2))
                .isEqualTo(
                        kind.asSynchronousStandby() == Suitability.UNFIT
                                ? "ANY 1 (c)"
                                : "ANY 1 (b, c)");
        if (kind.asPrimary() == Suitability.UNFIT) {
            assertThat(evidence.objectionToSwitchover(1)).map(Trouble::cause).contains("the cause");
        }
    }

    @Test
    void anUnfitStandbyIsBetterThanNoneButIsNotPredictedToServe() {
        Evidence evidence = found(FindingKind.PRIMARY_ADDRESS_UNASSIGNABLE, 1, 2);
        Forecast decision = rehearse(evidence, 1, 2);

        assertThat(decision.successor()).isEqualTo(1);
        assertThat(evidence.applyTo(decision).obstacle()).isEqualTo("the cause");
    }

    @Test
    void onlyAnUnfitStandbyLosesAgainstOneWithALongReplay() {
        second = Reports.replaying(1 << 30, 16 << 20, 0, second);

        assertThat(rehearse(found(FindingKind.PRIMARY_ADDRESS_UNASSIGNABLE, 1), 1, 2).successor())
                .isEqualTo(2);
        assertThat(rehearse(found(FindingKind.SETTINGS_DIFFER, 1), 1, 2).successor()).isEqualTo(1);
    }

    @Test
    void anUnfitStandbyIsPromotedIfTheOtherCannotGetItsCommits() {
        second = Reports.flagged(Details.Flag.REPLAY_PAUSED, second);

        assertThat(rehearse(found(FindingKind.PRIMARY_ADDRESS_UNASSIGNABLE, 1), 1, 2).successor())
                .isEqualTo(1);
    }

    @Test
    void aDifferenceInTheReportsCountsToo() {
        primary = primary.with(walLevel("logical"));
        first = first.with(walLevel("replica"));

        assertThat(rehearse(Evidence.NONE, 1, 2).successor()).isEqualTo(2);
    }

    private static Details walLevel(String value) {
        return new Details(List.of(), 0, List.of(), Map.of("wal_level", value), List.of());
    }

    @Test
    void aFullDiskPreventsTheFailoverUntilItsStandbyHasLeftTheRecord() {
        Evidence evidence = found(FindingKind.DISK_FULL, 2);

        assertThat(rehearse(evidence, 1, 2).obstacle())
                .contains("only on the synchronous standby backend 2", "disk is full");
        assertThat(evidence.applyTo(rehearse(evidence, 1)).isReady()).isTrue();
    }

    /// Backend 2 is detached but about to connect. The host of backend 1 is off, which the cluster does not know yet.
    @Test
    void inStrictModeNoStandbyIsRemovedWhileNoneIsConnected() {
        var own = new Confirmations(1, END, "ANY 1 (b, c)", false, List.of());
        var rules =
                new SynchronousSet(
                        0,
                        new FailoverLimits(-1, Duration.ZERO, SynchronousMode.STRICT),
                        NAMES,
                        Duration.ZERO,
                        own);
        rules.stored(new ClusterRecord(1, 0, 1, Set.of(1, 2), Set.of()));

        assertThat(rules.next(Duration.ZERO, Reports.view(0, 0, 1), own))
                .isEqualTo(new SynchronousSet.Step.Configure("ANY 1 (\"b\", \"c\")"));
    }

    @Test
    void anUnfitStandbyConfirmsCommitsIfTooFewOthersDo() {
        assertThat(setting(found(FindingKind.DISK_FULL, 1, 2), 1, 2)).isEqualTo("ANY 1 (b, c)");
        assertThat(setting(found(FindingKind.DISK_FULL, 1), 1)).isEqualTo("ANY 1 (b, c)");
    }
}
