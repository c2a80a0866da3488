package org.pgwatchdog.replication.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Hosts 0 to 2 are at the first site, and host 3 is at the site west. The record names backend 0 as the primary on timeline 1.
final class ForcedPlanTest {
    private static final Members MEMBERS =
            Members.configured(
                            Stream.of(0, 1, 2)
                                    .map(id ->
                                            new Member(
                                                    id,
                                                    "pg" + id,
                                                    5432,
                                                    "backend" + id,
                                                    Member.Stage.ACTIVE))
                                    .toList())
                    .adding("pg3", 5432, "backend3", "west");

    private static Report server(int backend, Report.State state, long timeline, long lsn) {
        return new Report(
                backend,
                state,
                "7",
                new WalPosition(timeline, lsn),
                Report.Server.UNKNOWN,
                Trouble.NONE);
    }

    private static Report standby(int backend, long lsn) {
        return server(backend, Report.State.STANDBY, 1, lsn);
    }

    private static ForcedPlan keeping(List<Integer> kept, Report... servers) {
        return new ForcedPlan(
                MEMBERS,
                new ClusterRecord(5, 0, 1, Set.of(1, 2), Set.of()),
                kept,
                List.of(servers),
                FailoverLimits.NONE);
    }

    private static void assertRefused(ForcedPlan plan, Objection objection, String words) {
        assertThat(plan.refusal(Set.of()).orElseThrow())
                .contains(words)
                .endsWith("--override " + objection.word());
        assertThat(plan.refusal(EnumSet.complementOf(EnumSet.of(objection)))).isPresent();
        assertThat(plan.refusal(Set.of(objection))).isEmpty();
    }

    @Test
    void theMostAdvancedStandbyContinuesIfNoOtherServerHasMore() {
        ForcedPlan plan =
                keeping(
                        List.of(1, 2),
                        Report.unknown(0),
                        standby(1, 100),
                        standby(2, 200),
                        standby(3, 200));

        assertThat(plan.refusal(Set.of())).isEmpty();
        assertThat(plan.survivor().orElseThrow().backend()).isEqualTo(2);
        assertThat(plan.keepsPrimary()).isFalse();
    }

    @Test
    void aSuspendedPrimaryKeepsItsRole() {
        ForcedPlan plan = keeping(List.of(0), Report.unknown(0), standby(3, 200));

        assertThat(plan.refusal(Set.of())).isEmpty();
        assertThat(plan.keepsPrimary()).isTrue();
        assertThat(plan.timeline()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aPrimaryThatIsNotKeptIsAnObjectionAtAnySite(int backend) {
        assertRefused(
                keeping(List.of(1), standby(1, 100), server(backend, Report.State.PRIMARY, 1, 100)),
                Objection.RUNNING_PRIMARY,
                "backend " + backend + " still answers as a primary");
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY", "AWAITS_COPY", "DAMAGED", "STOPPED", "UNKNOWN"})
    void aStandbyThatCannotBePromotedIsAnObjection(Report.State state) {
        assertRefused(
                keeping(List.of(1), Report.of(1, state)),
                Objection.NO_DATABASE,
                "no host that is kept");
    }

    @Test
    void aStandbyReplacesAKeptPrimaryWithoutData() {
        ForcedPlan plan = keeping(List.of(0, 1), Report.of(0, Report.State.EMPTY), standby(1, 100));

        assertThat(plan.refusal(Set.of())).isEmpty();
        assertThat(plan.keepsPrimary()).isFalse();
    }

    @Test
    void moreWalElsewhereIsAnObjectionThatNamesTheWayToKeepIt() {
        assertRefused(
                keeping(List.of(1), standby(1, 100), standby(3, 200)),
                Objection.NEWER_WAL,
                "force-quorum --keep pg3");
        assertRefused(
                keeping(List.of(1), standby(1, 100), standby(2, 200)),
                Objection.NEWER_WAL,
                "keep that host too");
    }

    @Test
    void aPrimaryThatHasMissedItsFailoverDoesNotReplaceTheLaterTimeline() {
        assertRefused(
                keeping(
                        List.of(0),
                        server(0, Report.State.CRASHED_PRIMARY, 1, 500),
                        server(3, Report.State.STANDBY, 2, 300)),
                Objection.NEWER_WAL,
                "backend 3 answers");
    }

    @Test
    void aHostThatIsStillLostDoesNotReplaceTheClustersTimeline() {
        Members members =
                MEMBERS.adding("pg4", 5432, "backend4", "west")
                        .forcedTo(List.of(0), "a1", 5)
                        .returned(List.of(3));
        Report later = server(4, Report.State.STANDBY, 2, 300);
        var plan =
                new ForcedPlan(
                        members,
                        new ClusterRecord(5, 0, 1, Set.of(), Set.of()),
                        List.of(3, 4),
                        List.of(
                                Report.unknown(0),
                                standby(3, 500),
                                later.with(
                                        later.details()
                                                .withHistory(List.of(new WalPosition(1, 200))))),
                        FailoverLimits.NONE);

        assertRefused(
                plan,
                Objection.NEWER_WAL,
                "backend 4 would be promoted, but it has not followed the cluster");
    }
}
