package org.pgwatchdog.replication.step;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.rules.Report;

/// Waits for a request as long as the reports of the servers show that it makes progress. Thread-safe.
///
/// The node that executes a step detects a stall, and replies with an error. The limit here is for a reply that never arrives. A
/// node that has failed or runs an earlier release reports no steps, so the limit then acts as a fixed timeout.
///
/// @param backends all backends, because a request to the leader may wait for any of them
/// @param reports requests a new report from a backend
public record LongRequests(Collection<Integer> backends, IntFunction<Report> reports) {
    /// How often the reports are requested within the limit. A busy server may miss some of these requests.
    private static final int CHECKS = 10;

    /// The steps for which a request can wait. A base backup, for example, is no reason to wait for a switchover.
    private static final List<LongStep.Kind> AWAITED =
            List.of(
                    LongStep.Kind.CHECKPOINT,
                    LongStep.Kind.SHUTDOWN,
                    LongStep.Kind.START,
                    LongStep.Kind.CRASH_RECOVERY,
                    LongStep.Kind.REPLAY,
                    LongStep.Kind.PROMOTION);

    /// Sends a request to another node.
    ///
    /// @param transport waits for the reply, as `Cluster.send` does
    public Optional<Reply> send(Order order, Supplier<Optional<Reply>> transport) {
        if (!order.kind().isLong()) {
            return transport.get();
        }
        Duration limit = order.kind().limit();
        Task<Optional<Reply>> sent = Task.start("long-request", transport);
        Optional<Optional<Reply>> reply = await(order, sent, limit);
        sent.interrupt();
        String failure =
                "the other node has neither replied nor reported progress for "
                        + limit.toSeconds()
                        + " s";
        return reply.orElseGet(() -> Optional.of(Reply.failed(order.backend(), failure)));
    }

    /// Waits for the task that executes a request.
    ///
    /// @return empty if there was neither a result nor progress within the limit, or if this thread is interrupted
    public <T> Optional<T> await(Order order, Task<T> task, Duration limit) {
        if (!order.kind().isLong()) {
            return task.await(limit);
        }
        TimeLimit idle = new TimeLimit(limit);
        while (task.outlasts(limit.dividedBy(CHECKS))) {
            if (progresses(order)) {
                idle = new TimeLimit(limit);
            } else if (idle.spent()) {
                break;
            }
        }
        return task.await(Duration.ZERO);
    }

    private boolean progresses(Order order) {
        Collection<Integer> concerned =
                order.kind().isForLeader() ? backends : List.of(order.backend());
        return concerned.stream()
                .flatMap(id -> reports.apply(id).details().measurements().steps().stream())
                .anyMatch(LongRequests::isProgress);
    }

    private static boolean isProgress(StepProgress step) {
        return !step.isStalled() && AWAITED.stream().anyMatch(step::is);
    }
}
