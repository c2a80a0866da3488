package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalBound;
import org.pgwatchdog.replication.rules.WalHistory;

/// The primary is backend 0. It was promoted to timeline 3 at LSN 100 of timeline 1, and is at LSN 200.
class RebuildRulesTest {
    private static final WalHistory HISTORY = new WalHistory(List.of(new WalPosition(1, 100)), 0);
    private static final Report PRIMARY = primary("");
    private static final ClusterRecord RECORD = new ClusterRecord(1, 0, 3, Set.of(2), Set.of());

    @ParameterizedTest
    @CsvSource({
        "7, 1, 100, true",
        "7, 3, 200, true",
        "7, 1, 101, false",
        "7, 3, 201, false",
        "7, 2, 150, false",
        "7, 4, 150, false",
        "8, 1, 50, false",
        "'', 0, 0, false"
    })
    void onlyTheHistoryOfThePrimaryMayBeDiscardedOrRestored(
            String systemId, int timeline, long lsn, boolean contained) {
        Report files = files(systemId, timeline, lsn);

        assertThat(RebuildRules.uniqueCommits(RECORD, files, PRIMARY).isEmpty())
                .isEqualTo(contained);
        assertThat(RebuildRules.mismatch(files, PRIMARY, HISTORY).isEmpty()).isEqualTo(contained);
    }

    @Test
    void backupOfAnotherTimelineWithTheSameNumberIsRefused() {
        assertThat(RebuildRules.mismatch(files("7", 3, 90), PRIMARY, HISTORY)).isPresent();
    }

    @Test
    void allWalOfAForkedServerIsSaved() {
        ClusterRecord forked = RECORD.with(WalBound.NONE, Set.of(1));

        assertThat(RebuildRules.uniqueCommits(forked, files("7", 1, 90), PRIMARY)).isPresent();
        assertThat(RebuildRules.divergence(forked, files("7", 1, 90), PRIMARY, HISTORY))
                .isEqualTo(new WalPosition(1, 0));
        assertThat(RebuildRules.divergence(RECORD, files("7", 1, 120), PRIMARY, HISTORY))
                .isEqualTo(new WalPosition(1, 100));
    }

    @Test
    void serverIsReleasedOnlyIfTheRecordDoesNotRelyOnIt() {
        assertThat(RebuildRules.isReleased(RECORD, 1, 0)).isTrue();
        assertThat(RebuildRules.isReleased(ClusterRecord.NONE, 1, 0)).isTrue();
        assertThat(
                        List.of(
                                ClusterRecord.UNKNOWN,
                                RECORD.writtenBy(0, 3, Set.of(1, 2)),
                                RECORD.writtenBy(1, 3, Set.of()),
                                new ClusterRecord(1, 0, 3, Set.of(), Set.of(1))))
                .noneMatch(record -> RebuildRules.isReleased(record, 1, 0));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ON | ANY 1 (b) | false",
                "STRICT | ANY 1 (b) | true",
                "STRICT | ANY 2 (b, c) | false",
                "OFF | ANY 2 (b, c) | true",
                "OFF | * | false",
                "OFF | d | false"
            })
    void lastSynchronousStandbyIsNotStopped(SynchronousMode mode, String setting, boolean blocks) {
        assertThat(RebuildRules.blocksCommits(mode, primary(setting), "b", List.of("c")))
                .isEqualTo(blocks);
    }

    private static Report files(String systemId, int timeline, long lsn) {
        return RebuildRules.ofFiles(
                1, systemId, new StoredWal(new WalPosition(timeline, lsn), List.of(), false));
    }

    private static Report primary(String synchronousNames) {
        return new Report(
                0,
                Report.State.PRIMARY,
                "7",
                new WalPosition(3, 200),
                new Report.Server(15, 0, Report.Receiver.NONE, synchronousNames, List.of()),
                Trouble.NONE,
                Details.NONE.withHistory(HISTORY.ends()));
    }
}
