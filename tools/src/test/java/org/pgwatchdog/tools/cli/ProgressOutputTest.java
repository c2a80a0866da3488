package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.replication.Reply;

class ProgressOutputTest {
    @Test
    void printsEachTenthAndOtherwiseEveryHalfMinuteWhileTheBackupAdvances() {
        StringWriter text = new StringWriter();
        try (ProgressOutput output = new ProgressOutput(2, new PrintWriter(text)::println)) {
            output.show(null, List.of(), Duration.ZERO);
            output.show(copied(0), List.of(), Duration.ofSeconds(1));
            output.show(copied(50), List.of(), Duration.ofSeconds(2));
            output.show(
                    copied(120),
                    List.of(new StepProgress("base-backup", 120, 1000, 3_000, 22_000, 0)),
                    Duration.ofSeconds(3));
            output.show(copied(130), List.of(), Duration.ofSeconds(33));
            output.show(copied(130), List.of(), Duration.ofSeconds(99));
            output.show(copied(1000), List.of(), Duration.ofSeconds(100));
        }

        assertThat(text.toString().lines())
                .containsExactly(
                        "backend 2: copied 0 of 1000 MB (0%)",
                        "backend 2: copied 120 of 1000 MB (12%), about 22 s left",
                        "backend 2: copied 130 of 1000 MB (13%)",
                        "backend 2: copied 1000 of 1000 MB (100%)");
    }

    private static Reply.Progress copied(long megabytes) {
        return new Reply.Progress(megabytes << 20, 1000L << 20);
    }
}
