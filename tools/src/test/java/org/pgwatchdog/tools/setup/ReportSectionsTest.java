package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.Prerequisites.Place;

class ReportSectionsTest {
    @Test
    void warningsMoveWithTheirExplanations() {
        Lack lack = new Lack(Place.SETTING_AT_START, "wal_log_hints = on", "for pg_rewind");
        List<String> warnings = new ArrayList<>(new PrimaryRestart(List.of(lack)).report());
        warnings.addAll(ComparisonReport.notCompared("no response"));
        List<String> report = new ArrayList<>(warnings);
        report.addAll(List.of("  a detail", "note: a note", "for a file:", "  a line"));

        ReportSections sections = ReportSections.of(report);

        assertThat(sections.details()).containsExactly("  a detail", "for a file:", "  a line");
        warnings.addFirst("note: a note");
        assertThat(sections.remarks()).isEqualTo(warnings);
    }

    @Test
    void aLongListOfDifferencesIsRepeatedInPartWithItsErrorsFirst() {
        List<String> report = new ArrayList<>(List.of("compared:"));
        report.addAll(Collections.nCopies(20, "  warning: a parameter differs"));
        report.addAll(List.of("  error: a library is missing", "    to do: install it"));

        ReportSections sections = ReportSections.of(report);

        assertThat(sections.details()).isEqualTo(report);
        assertThat(sections.remarks())
                .hasSize(6)
                .startsWith("error: a library is missing")
                .endsWith("warning: 16 more differences are listed above");
    }
}
