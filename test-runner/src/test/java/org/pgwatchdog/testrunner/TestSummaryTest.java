package org.pgwatchdog.testrunner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestSummaryTest {
    private static final String VIOLATION = "SAFETY: no row is lost";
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
        TestSummary summary = summaryOf("too slow", "", "another class prints " + VIOLATION);

        assertThat(summary.hasFailures()).isFalse();
        assertThat(summary.text())
                .contains("1235 s  BackupIT", "Skipped tests:\n  BackupIT.isLeftOut: not root\n")
                .contains("were repeated:\n  BackupIT.isRepeated: too slow\n")
                .endsWith("\n2 passed, 0 failed, 1 skipped\n");
    }

    @Test
    void repetitionDoesNotExcuseALostRow() throws IOException {
        TestSummary summary = summaryOf(VIOLATION, "", "");

        assertThat(summary.hasFailures()).isTrue();
        assertThat(summary.text()).contains("Failed tests:\n  BackupIT.isRepeated: " + VIOLATION);
    }

    @Test
    void norAViolationThatWasFoundDuringTheCleanup() throws IOException {
        assertThat(summaryOf("too slow", "Suppressed: " + VIOLATION, "").hasFailures()).isTrue();
    }

    @Test
    void concurrentClassesShareTheCpuTimeAndRepetitionsAddToIt() throws IOException {
        String name = "org.pgwatchdog.itest.BackupIT";
        var readings = DoubleStream.of(1, 11, 31, 50, 60, 63).iterator();
        var recorder =
                new CpuTimeRecorder(Optional.of(directory.resolve("cpu")), readings::nextDouble);
        recorder.started(name);
        recorder.started("another");
        recorder.finished(name);
        recorder.finished("another");
        recorder.started(name);
        recorder.finished(name);

        assertThat(summaryOf("", "", "").text()).contains("1235 s    23 s CPU  BackupIT");
    }

    private TestSummary summaryOf(String message, String trace, String output) throws IOException {
        Files.writeString(
                directory.resolve("TEST-BackupIT.xml"), REPORT.formatted(message, trace, output));
        return new TestSummary(
                directory.resolve("cpu"), List.of(directory, directory.resolve("missing")));
    }
}
