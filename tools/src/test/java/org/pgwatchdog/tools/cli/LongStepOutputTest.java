package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.tools.client.Status.Step;

class LongStepOutputTest {
    private static final long GB = 1L << 30;

    private final StringWriter text = new StringWriter();
    private final LongStepOutput output = new LongStepOutput(new PrintWriter(text)::println, 2);

    @Test
    void printsALongStepEveryHalfMinuteUntilTheCommandEnds() {
        output.show(0, List.of(new Step("checkpoint", 0, null, 9_000, null, 0)));
        output.show(0, List.of(new Step("checkpoint", GB, null, 12_000, null, 0)));
        output.show(0, List.of(new Step("checkpoint", GB, null, 15_000, null, 3_000)));
        output.show(0, List.of(new Step("checkpoint", GB, null, 42_000, null, 30_000)));
        output.close();
        output.show(0, List.of(new Step("checkpoint", GB, null, 99_000, null, 0)));

        assertThat(text.toString().lines())
                .containsExactly(
                        "backend 0: checkpoint running for 12 s, 1024 MB so far",
                        "backend 0: checkpoint running for 42 s, 1024 MB so far, no progress for 30 s");
    }

    @Test
    void leavesOutTheBaseBackupThatTheCommandPrintsItself() {
        List<Step> backup =
                List.of(new Step("base-backup", 500 * GB, 2000 * GB, 3_000_000, 9_000_000L, 0));
        output.show(1, backup);
        output.show(2, backup);

        assertThat(text.toString().lines())
                .containsExactly(
                        "backend 1: base backup running for 50 min, 500 GB of 2000 GB (25%), about 2 h 30 min left");
    }
}
