package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.Prerequisites.Place;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.inspection.HostComparison;
import org.pgwatchdog.replication.rules.HostFinding;

/// When `setup` stops because of a difference, and what it says about a restart of the primary.
final class ExistingServerReportTest {
    private static final HostFinding ERROR =
            FindingKind.STANDBY_WOULD_FAIL.onHost("no directory", "create it");
    private static final HostFinding WARNING = FindingKind.HOST_DIFFERS.onHost("no rule", "add it");

    @Test
    void errorStopsABaseBackupAndListsAllDifferences() {
        assertThatExceptionOfType(SetupRefusal.class)
                .isThrownBy(() -> ComparisonReport.of(comparison(WARNING, ERROR), true))
                .satisfies(refusal ->
                        assertThat(refusal.lines())
                                .containsSequence(
                                        "  error: no directory",
                                        "    to do: create it",
                                        "  warning: no rule",
                                        "    to do: add it"));
    }

    @Test
    void nothingElseStopsSetup() throws SetupRefusal {
        assertThat(ComparisonReport.of(comparison(WARNING), true).lines())
                .contains("  warning: no rule");
        assertThat(ComparisonReport.of(comparison(ERROR), false).lines())
                .contains("  error: no directory");
        assertThat(ComparisonReport.of(comparison(), true).lines())
                .containsExactly("this host does not differ from the primary on pg1");
    }

    @Test
    void restartIsAnnouncedWithOnlyTheSettingsThatNeedIt() {
        Lack reload = new Lack(Place.SETTING, "wal_keep_size = '1GB'", "for a standby");
        Lack restart = new Lack(Place.SETTING_AT_START, "wal_log_hints = on", "for pg_rewind");

        assertThat(new PrimaryRestart(List.of(reload)).report().lines())
                .containsExactly("the primary on this host needs no restart");
        assertThat(String.join("\n", new PrimaryRestart(List.of(reload, restart)).report().lines()))
                .contains("must be restarted", "wal_log_hints = on   # for pg_rewind")
                .doesNotContain("wal_keep_size");
    }

    @Test
    void warningsArePrintedLastWithTheirExplanations() {
        Lack lack = new Lack(Place.SETTING_AT_START, "wal_log_hints = on", "for pg_rewind");
        SetupReport report = new PrimaryRestart(List.of(lack)).report();
        report.addAll(ComparisonReport.notCompared("no response"));
        List<String> remarks = new ArrayList<>(report.lines());
        report.add("  a detail");
        report.note("a note");
        report.add("warning: the name of a file");

        assertThat(report.details()).containsExactly("  a detail", "warning: the name of a file");
        remarks.addFirst("note: a note");
        assertThat(report.remarks()).isEqualTo(remarks);
    }

    @Test
    void aLongListOfDifferencesIsRepeatedInPartWithItsErrorsFirst() throws SetupRefusal {
        var differences = new HostFinding[21];
        Arrays.fill(differences, WARNING);
        differences[20] = ERROR;

        SetupReport report = ComparisonReport.of(comparison(differences), false);

        assertThat(report.details()).hasSize(43).isEqualTo(report.lines());
        assertThat(report.remarks())
                .hasSize(6)
                .startsWith("error: no directory")
                .endsWith("warning: 16 more differences are listed above");
    }

    private static HostComparison comparison(HostFinding... differences) {
        return new HostComparison(
                new ReplicationPlan.Member(0, "pg1", 5432, "backend0"), List.of(differences));
    }
}
