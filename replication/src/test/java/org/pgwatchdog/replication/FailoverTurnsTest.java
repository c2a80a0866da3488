package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.time.Task;

class FailoverTurnsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Reply DONE = Reply.done(1, "");

    private final FailoverTurns turns = new FailoverTurns();

    @Test
    void theClustersFailoverRunsWhileAnotherWaitsForAnAttachment() {
        turns.take(
                true,
                () -> {
                    assertThat(
                                    turns.yieldDuring(() ->
                                            assertThat(begin(false).await(PATIENCE))
                                                    .contains(DONE)))
                            .isTrue();
                    return DONE;
                });
        assertThat(turns.isTaken()).isFalse();
    }

    @Test
    void noOtherRequestOvertakesAnOperators() {
        List<Task<Reply>> later = new ArrayList<>();
        turns.take(
                true,
                () -> {
                    later.add(begin(true));
                    assertThat(
                                    turns.yieldDuring(() ->
                                            assertThat(
                                                            later.getFirst()
                                                                    .outlasts(
                                                                            Duration.ofMillis(200)))
                                                    .isTrue()))
                            .isFalse();
                    return DONE;
                });
        assertThat(later.getFirst().await(PATIENCE)).contains(DONE);
    }

    private Task<Reply> begin(boolean mayAttach) {
        return Task.start("failover", () -> turns.take(mayAttach, () -> DONE));
    }
}
