package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.fitness.FailoverObstacles;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Backend N is on node N, and backend 0 is the primary. Without evidence against it, backend 1 would be promoted.
final class EvidenceTest {
    private static final ClusterView VIEW = Reports.view(0, 0, 1, 2);
    private static final int ANY = HostFinding.ANY;

    private static Evidence.Host host(int node, HostFinding... findings) {
        return new Evidence.Host(node, Set.of(node), true, List.of(findings), "");
    }

    private static HostFinding fails(Step step, int backend) {
        return HostFinding.fails(step, backend, Code.CANNOT_SERVE, step + " fails", "repair it");
    }

    private static Evidence ledBy(int leader, Evidence.Host... hosts) {
        return new Evidence(VIEW, List.of(hosts), leader, 2, true);
    }

    private static Forecast rehearse(Evidence evidence) {
        List<Report> reports =
                Stream.of(
                                Reports.primary(0, 1, 100),
                                Reports.streaming(1, 1, 100, 0),
                                Reports.streaming(2, 1, 90, 0))
                        .map(evidence::mark)
                        .toList();
        return Rehearsal.forecast(
                Map.of(0, "a", 1, "b", 2, "c"), FailoverLimits.NONE, VIEW, reports);
    }

    private static String verdict(Evidence evidence) {
        Forecast forecast = evidence.applyTo(rehearse(evidence));
        return forecast.isReady()
                ? "ready " + forecast.successor()
                : forecast.unchecked() ? "unknown" : "impossible";
    }

    @Test
    void aSoundStandbyIsPreferredAndTheOtherGetsAWarning() {
        assertThat(verdict(ledBy(0, host(0), host(1), host(2)))).isEqualTo("ready 1");
        for (Step step : List.of(Step.PROMOTE, Step.FOLLOW, Step.SERVE)) {
            Evidence evidence = ledBy(0, host(0), host(1), host(2, fails(step, 1)));
            assertThat(verdict(evidence)).as("%s", step).isEqualTo("ready 2");
            assertThat(evidence.applyTo(rehearse(evidence)).warnings())
                    .containsExactly(new Forecast.Warning(1, fails(step, 1).trouble()));
            assertThat(evidence.objectionToSwitchover(2)).isEmpty();
        }
    }

    @Test
    void noFailureStopsARealFailoverButEachStopsThePrediction() {
        for (Step step : Step.values()) {
            Evidence evidence =
                    ledBy(
                            0,
                            host(0),
                            host(1, fails(step, 1), fails(step, 2)),
                            host(2, fails(step, 1), fails(step, 2)));
            assertThat(verdict(evidence))
                    .as("%s", step)
                    .isEqualTo(step == Step.BOOT ? "ready 1" : "impossible");
            assertThat(rehearse(evidence).successor()).isEqualTo(1);
            assertThat(evidence.objectionToSwitchover(1).isEmpty())
                    .as("%s", step)
                    .isEqualTo(step == Step.LEAD || step == Step.BOOT);
        }
    }

    @Test
    void thePrimarysHostCountsOnlyForASwitchover() {
        Evidence evidence = ledBy(0, host(0, fails(Step.FOLLOW, 1)), host(1), host(2));
        assertThat(verdict(evidence)).isEqualTo("ready 1");
        assertThat(evidence.objectionToSwitchover(1)).isPresent();
    }

    @Test
    void oneNodeMustLeadAndAMajorityMustStore() {
        assertThat(verdict(ledBy(0, host(0), host(1), host(2, fails(Step.LEAD, ANY)))))
                .isEqualTo("ready 1");
        assertThat(verdict(ledBy(0, host(0), host(1), host(2, fails(Step.STORE, ANY)))))
                .isEqualTo("impossible");
    }

    @Test
    void aWitnessThatChecksNoBackendCannotVoteForAFailover() {
        HostFinding abstains = FindingKind.WITNESS_ABSTAINS.onHost("it checks nothing", "");
        var witness = new Evidence.Host(2, Set.of(), false, List.of(abstains), "");
        var evidence =
                new Evidence(Reports.view(0, 0, 1), List.of(host(0), host(1), witness), 0, 2, true);

        assertThat(new FailoverObstacles(evidence).toFailover(1).orElseThrow().trouble().cause())
                .isEqualTo("too few nodes could vote for a failover: it checks nothing");
        assertThat(evidence.objectionToSwitchover(1)).isEmpty();
    }

    @Test
    void theWitnessStoreCountsOnlyIfTheRemainingNodeCanUseIt() {
        HostFinding denied = FindingKind.WITNESS_UNUSABLE.onHost("access is denied", "");
        assertThat(verdict(pair(host(0), host(1)))).isEqualTo("ready 1");
        assertThat(verdict(pair(host(0), host(1, denied)))).isEqualTo("impossible");
        assertThat(verdict(pair(host(0, denied), host(1)))).isEqualTo("unknown");
        assertThat(pair(host(0, denied), host(1, denied)).objectionToSwitchover(1)).isEmpty();
    }

    private static Evidence pair(Evidence.Host... hosts) {
        return new Evidence(Reports.view(0, 0, 1), List.of(hosts), 0, 1, true);
    }

    @Test
    void anUnfitNodeThatDoesNotYieldMakesTheElectionUncertain() {
        Evidence evidence = ledBy(0, host(0), host(1), host(2, fails(Step.SERVE, ANY)));
        var obstacles = new FailoverObstacles(evidence);
        assertThat(verdict(obstacles.withPriorities(Map.of(0, 1, 1, 1, 2, 0))))
                .isEqualTo("ready 1");
        assertThat(verdict(obstacles.withPriorities(Map.of(0, 1, 1, 1, 2, 1))))
                .isEqualTo("unknown");
        assertThat(verdict(obstacles.withPriorities(Map.of(0, 1, 1, 0, 2, 0))))
                .isEqualTo("unknown");
    }

    @Test
    void aFaultyPoolMattersIfItsNodeMayLead() {
        Evidence.Host faulty = host(2, fails(Step.SERVE, ANY));
        assertThat(verdict(ledBy(0, host(0), host(1), faulty))).isEqualTo("ready 1");
        assertThat(verdict(ledBy(1, host(0), host(1), faulty))).isEqualTo("ready 1");
        assertThat(verdict(ledBy(2, host(0), host(1), faulty))).isEqualTo("impossible");
    }

    @Test
    void missingEvidenceIsUnknownAndPermitsASwitchover() {
        for (Evidence evidence :
                List.of(
                        Evidence.NONE,
                        ledBy(0, host(0), host(1), host(2)).outdated(),
                        ledBy(0, host(0), host(1)),
                        ledBy(
                                0,
                                host(0),
                                host(1, HostFinding.unchecked(Step.PROMOTE, 1, "no answer")),
                                host(2)),
                        ledBy(
                                0,
                                host(0),
                                host(1),
                                new Evidence.Host(
                                        2, Set.of(2), true, List.of(), "an earlier release")))) {
            assertThat(verdict(evidence)).isEqualTo("unknown");
            assertThat(evidence.objectionToSwitchover(1)).isEmpty();
        }
    }
}
