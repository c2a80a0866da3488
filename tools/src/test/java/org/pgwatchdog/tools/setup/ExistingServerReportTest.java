package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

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
        assertThat(ComparisonReport.of(comparison(WARNING), true)).contains("  warning: no rule");
        assertThat(ComparisonReport.of(comparison(ERROR), false)).contains("  error: no directory");
        assertThat(ComparisonReport.of(comparison(), true))
                .containsExactly("this host does not differ from the primary on pg1");
    }

    @Test
    void restartIsAnnouncedWithOnlyTheSettingsThatNeedIt() {
        Lack reload = new Lack(Place.SETTING, "wal_keep_size = '1GB'", "for a standby");
        Lack restart = new Lack(Place.SETTING_AT_START, "wal_log_hints = on", "for pg_rewind");

        assertThat(new PrimaryRestart(List.of(reload)).report())
                .containsExactly("the primary on this host needs no restart");
        assertThat(String.join("\n", new PrimaryRestart(List.of(reload, restart)).report()))
                .contains("must be restarted", "wal_log_hints = on   # for pg_rewind")
                .doesNotContain("wal_keep_size");
    }

    private static HostComparison comparison(HostFinding... differences) {
        return new HostComparison(
                new ReplicationPlan.Member(0, "pg1", 5432, "backend0"), List.of(differences));
    }
}
