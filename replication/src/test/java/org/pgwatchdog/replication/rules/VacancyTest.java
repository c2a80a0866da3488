package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.view;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.observation.Vacancy;

/// When the leader promotes a standby without a vote.
final class VacancyTest {
    private static final List<Report> STANDBYS = List.of(cutOff(0, 1, 90), cutOff(1, 1, 90));
    private static final List<Report> ONE_SILENT = List.of(silent(0), cutOff(1, 1, 90));

    private static int millisUntilSettled(Vacancy vacancy) {
        return IntStream.iterate(0, millis -> millis + 50)
                .filter(millis -> vacancy.hasSettled(Duration.ofMillis(millis)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aSilentPrimaryIsLeftToTheVoteIfThatIsPossible() {
        assertThat(Vacancy.exists(view(0, 0, 1), silent(0), false, true)).isFalse();
        assertThat(Vacancy.exists(view(0, 0, 1), silent(0), true, true)).isTrue();
        assertThat(Vacancy.exists(view(0, 0, 1), cutOff(0, 1, 90), false, true)).isTrue();
        assertThat(Vacancy.exists(view(0, 0, 1), primary(0, 1, 90), false, true)).isFalse();
    }

    @Test
    void fencingGetsTimeToResumeAPrimaryUnlessTheRecordDecides() {
        assertThat(
                        millisUntilSettled(
                                new Vacancy(
                                        view(0, 0, 1),
                                        STANDBYS,
                                        List.of(),
                                        -1,
                                        false,
                                        false,
                                        false)))
                .isEqualTo(6000);
        assertThat(
                        millisUntilSettled(
                                new Vacancy(
                                        view(0, 0, 1), STANDBYS, List.of(), 0, false, true, true)))
                .isEqualTo(3000);
    }

    @Test
    void thereIsNoWaitAfterAllHostsHaveBooted() {
        assertThat(
                        millisUntilSettled(
                                new Vacancy(
                                        view(0, 0, 1), STANDBYS, List.of(), 0, false, true, false)))
                .isZero();
        assertThat(
                        millisUntilSettled(
                                new Vacancy(
                                        view(0, 0, 1),
                                        ONE_SILENT,
                                        List.of(),
                                        0,
                                        false,
                                        true,
                                        false)))
                .isEqualTo(3000);
    }

    @Test
    void aMissingHostIsAwaitedOnlyUntilItsBackendIsDetached() {
        assertThat(
                        millisUntilSettled(
                                new Vacancy(
                                        view(-1, 0, 1),
                                        ONE_SILENT,
                                        List.of(0),
                                        0,
                                        false,
                                        true,
                                        true)))
                .isEqualTo(3000);
        assertThat(
                        millisUntilSettled(
                                new Vacancy(
                                        view(-1, 1), ONE_SILENT, List.of(0), 0, false, true, true)))
                .isZero();
    }

    @Test
    void aWrongBackendStatusIsCorrectedSoon() {
        List<Report> reports = List.of(cutOff(0, 1, 90), primary(1, 2, 95));

        assertThat(
                        millisUntilSettled(
                                new Vacancy(
                                        view(0, 0, 1), reports, List.of(), 1, true, true, true)))
                .isEqualTo(250);
    }
}
