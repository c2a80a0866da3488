package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.view;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Succession.Step;
import org.pgwatchdog.replication.rules.Succession.Wish;

/// Backend 0 was the primary, and is lost.
final class FailoverPriorityRulesTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "s0", 1, "s1", 2, "s2");
    private static final Wish AUTOMATIC = new Wish(0, -1, false, primary(0, 1, 100));
    private static final Report NEVER = flagged(Flag.NEVER_PROMOTED, cutOff(1, 1, 100));

    private static FailoverLimits ranks(Map<Integer, Integer> ranks) {
        return new FailoverLimits(-1, Duration.ZERO, SynchronousMode.OFF, ranks);
    }

    private static Step next(Wish wish, Map<Integer, Integer> ranks, Report... reports) {
        return new Succession(NAMES, wish, ranks(ranks))
                .next(Duration.ofMinutes(1), view(0, 0, 1, 2), List.of(reports));
    }

    @Test
    void theHigherPriorityWinsAndFirstGetsAllWal() {
        assertThat(next(AUTOMATIC, Map.of(2, 5), silent(0), cutOff(1, 1, 100), cutOff(2, 1, 90)))
                .isEqualTo(new Step.CatchUp(2, 1));
        assertThat(next(AUTOMATIC, Map.of(2, 5), silent(0), cutOff(1, 1, 100), cutOff(2, 1, 100)))
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void theLeadersHostWinsOnlyAmongEqualStandbys() {
        assertThat(withLeaderOnHost2(Map.of(), 100)).isEqualTo(new Step.Promote(2));
        assertThat(withLeaderOnHost2(Map.of(), 90)).isEqualTo(new Step.Promote(1));
        assertThat(withLeaderOnHost2(Map.of(1, 5), 100)).isEqualTo(new Step.Promote(1));
    }

    private static Step withLeaderOnHost2(Map<Integer, Integer> ranks, int itsLsn) {
        var succession = new Succession(NAMES, AUTOMATIC, ranks(ranks));
        succession.preferBesideLeader(id -> id == 2);
        return succession.next(
                Duration.ofMinutes(1),
                view(0, 0, 1, 2),
                List.of(silent(0), cutOff(1, 1, 100), cutOff(2, 1, itsLsn)));
    }

    @Test
    void priorityZeroIsPromotedOnlyByNameAndWithForce() {
        assertThat(
                        next(
                                AUTOMATIC,
                                Map.of(),
                                silent(0),
                                NEVER,
                                Reports.down(2, Report.State.STOPPED, 1, 90)))
                .isEqualTo(
                        new Step.Wait(
                                "backend 1 cannot be promoted: backend_failover_priority1 is 0"));
        assertThat(
                        next(
                                new Wish(0, 1, true, AUTOMATIC.lastPrimary()),
                                Map.of(),
                                silent(0),
                                NEVER,
                                silent(2)))
                .isEqualTo(new Step.Promote(1));
    }

    @Test
    void aRestartedPrimaryWithPriorityZeroKeepsItsRole() {
        assertThat(Fitness.objection(flagged(Flag.ISOLATED, NEVER), AUTOMATIC.lastPrimary()))
                .isEmpty();
    }

    @Test
    void zeroOnEitherNodeCountsAndTheDifferenceIsReported() {
        for (Report report :
                List.of(
                        Fitness.withPriority(NEVER, ranks(Map.of())),
                        Fitness.withPriority(cutOff(1, 1, 100), ranks(Map.of(1, 0))))) {
            assertThat(report.has(Flag.NEVER_PROMOTED)).isTrue();
            assertThat(report.details().warning(Trouble.Code.SETTINGS_DIFFER)).isPresent();
        }
        assertThat(Fitness.withPriority(NEVER, ranks(Map.of(1, 0)))).isEqualTo(NEVER);
    }
}
