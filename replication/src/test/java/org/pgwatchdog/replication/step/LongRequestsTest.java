package org.pgwatchdog.replication.step;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;

/// Requests that take three times their limit, while backend 1 reports a step.
class LongRequestsTest {
    private static Optional<String> await(Order order, String step, long idleMillis) {
        var progress = new StepProgress(step, 0, 0, idleMillis, StepProgress.UNKNOWN, idleMillis);
        Report busy =
                Report.unknown(1)
                        .with(Details.NONE.with(Details.NONE.measurements().with(progress)));
        var reply = new CompletableFuture<String>();
        var checks = new AtomicInteger();
        var requests =
                new LongRequests(
                        List.of(1, 0),
                        id -> {
                            if (checks.incrementAndGet() == 30) {
                                reply.complete("done");
                            }
                            return id == 1 ? busy : Report.unknown(id);
                        });
        try {
            return requests.await(order, Task.start("request", reply::join), Duration.ofMillis(50));
        } finally {
            reply.complete("late");
        }
    }

    @Test
    void progressExtendsTheLimit() {
        assertThat(await(Order.checkpoint(1), "checkpoint", 0)).contains("done");
        assertThat(await(Order.of(Order.Kind.SWITCH_OVER, -1), "shutdown", 0)).contains("done");
    }

    @Test
    void aNodeThatReportsNoStepsHasTheFixedLimit() {
        assertThat(await(Order.checkpoint(0), "checkpoint", 0)).isEmpty();
    }

    @Test
    void stalledAndUnrelatedStepsDoNotCount() {
        assertThat(await(Order.checkpoint(1), "checkpoint", 60_000)).isEmpty();
        assertThat(await(Order.of(Order.Kind.SWITCH_OVER, -1), "base-backup", 0)).isEmpty();
        assertThat(await(Order.of(Order.Kind.CUT_OFF, 1), "checkpoint", 0)).isEmpty();
    }
}
