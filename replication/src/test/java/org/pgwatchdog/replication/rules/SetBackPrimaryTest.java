package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.database.WalPosition;

/// A primary whose standbys have not reconnected may commit alone, unless it was set back.
final class SetBackPrimaryTest {
    @ParameterizedTest
    @CsvSource({
        "7000, 1, 99, true",
        "7000, 1, 100, false",
        "7000, 2, 99, false",
        "8000, 1, 99, false"
    })
    void aForkIsRecordedBeforeThePrimaryCommitsAlone(
            String systemId, long timeline, long lsn, boolean forked) {
        var own =
                new Confirmations(
                        timeline,
                        lsn,
                        "ANY 1 (b)",
                        false,
                        List.of(),
                        new Confirmations.Wal(systemId, List.of(), lsn));
        var limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON);
        var rules = new SynchronousSet(0, limits, Map.of(0, "a", 1, "b"), Duration.ZERO, own);
        rules.stored(
                new ClusterRecord(1, 0, 1, Set.of(1), Set.of())
                        .with(new WalBound("7000", new WalPosition(1, 100), 100), Set.of()));

        var step =
                (SynchronousSet.Step.Store)
                        rules.next(
                                StandbySelection.PATIENCE,
                                new ClusterView(true, false, 0, Set.of(0, 1)),
                                own);

        assertThat(step.next().standbys()).isEmpty();
        assertThat(step.next().isPrimaryForked()).isEqualTo(forked);
    }
}
