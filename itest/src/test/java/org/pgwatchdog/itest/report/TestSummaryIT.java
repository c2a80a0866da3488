package org.pgwatchdog.itest.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.itest.net.Safety;

@Tag("basic")
class TestSummaryIT {
    private static final String REPORT =
            """
            <testsuite name="org.pgwatchdog.itest.BackupIT" time="1,234.5">
              <testcase name="passes" classname="org.pgwatchdog.itest.BackupIT"/>
              <testcase name="isLeftOut" classname="org.pgwatchdog.itest.BackupIT"><skipped message="not root"/></testcase>
              <testcase name="isRepeated" classname="org.pgwatchdog.itest.BackupIT">
                <flakyFailure message="%s"><stackTrace>%s</stackTrace><system-out>%s</system-out></flakyFailure>
              </testcase>
            </testsuite>
            """;

    @TempDir Path directory;

    @Test
    void skippedAndRepeatedTestsAreNamed() throws IOException {
        TestSummary summary = summaryOf("too slow", "", "another class prints " + Safety.ROWS);

        assertThat(summary.hasFailures()).isFalse();
        assertThat(summary.text())
                .contains("1235 s  BackupIT", "Skipped tests:\n  BackupIT.isLeftOut: not root\n")
                .contains("were repeated:\n  BackupIT.isRepeated: too slow\n")
                .endsWith("\n2 passed, 0 failed, 1 skipped\n");
    }

    @Test
    void repetitionDoesNotExcuseALostRow() throws IOException {
        TestSummary summary = summaryOf(Safety.ROWS, "", "");

        assertThat(summary.hasFailures()).isTrue();
        assertThat(summary.text()).contains("Failed tests:\n  BackupIT.isRepeated: " + Safety.ROWS);
    }

    @Test
    void norAViolationThatWasFoundDuringTheCleanup() throws IOException {
        assertThat(summaryOf("too slow", "Suppressed: " + Safety.DAEMON_RUNS, "").hasFailures())
                .isTrue();
    }

    private TestSummary summaryOf(String message, String trace, String output) throws IOException {
        Files.writeString(
                directory.resolve("TEST-BackupIT.xml"), REPORT.formatted(message, trace, output));
        return new TestSummary(List.of(directory, directory.resolve("missing")));
    }
}
