package org.pgwatchdog.daemon.failover;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;

/// Postpones the failover of a primary that is being restarted on purpose. Thread-safe.
///
/// The primary's node repeats a notice during the restart, and a node does not vote against that primary while its last notice is
/// valid. Nothing has to be undone after an interruption: if the host loses power, the notices expire, and the nodes vote as usual.
final class RestartNotices {
    static final Duration VALIDITY = Duration.ofSeconds(3);
    private static final Duration RENEWAL = Duration.ofMillis(300);

    private final Nodes nodes;
    private final LongSupplier nanoTime;
    private volatile Notice last = new Notice(-1, 0);

    private record Notice(int backend, long receivedAt) {}

    RestartNotices(Nodes nodes, LongSupplier nanoTime) {
        this.nodes = nodes;
        this.nanoTime = nanoTime;
    }

    /// Answers [Order.Kind#EXPECT_RESTART].
    Reply receive(int backend) {
        last = new Notice(backend, nanoTime.getAsLong());
        return Reply.done(backend, "");
    }

    /// Whether this request is a vote against a primary that is being restarted. An operator's request is not a vote.
    boolean postpones(FailoverRequest request) {
        Notice notice = last;
        return request.kind() == FailoverKind.DEGENERATE
                && !request.has(FailoverRequest.CONFIRMED)
                && request.backendIds().equals(List.of(notice.backend()))
                && nanoTime.getAsLong() - notice.receivedAt() < VALIDITY.toNanos();
    }

    /// Sends the first notice to all nodes. Blocks.
    ///
    /// @return false if a node of an earlier release does not understand it
    boolean begin(int backend) {
        Reply _ = receive(backend);
        return nodes.askOthers(Order.of(Order.Kind.EXPECT_RESTART, backend)).stream()
                .noneMatch(OrderJson::isNotUnderstood);
    }

    /// Repeats the notice while the step runs. Each node has its own thread, so that a lost node delays no other.
    Reply repeatDuring(int backend, Supplier<Reply> step) {
        List<PeriodicWatch> senders =
                nodes.nodes().stream()
                        .map(id ->
                                new PeriodicWatch(
                                        "restart-notice", () -> send(id, backend), RENEWAL))
                        .toList();
        senders.forEach(PeriodicWatch::start);
        try {
            return step.get();
        } finally {
            senders.forEach(PeriodicWatch::close);
        }
    }

    private void send(NodeId id, int backend) {
        if (nodes.isLocal(id)) {
            Reply _ = receive(backend);
        } else if (nodes.isReachable(id)) {
            Optional<Reply> _ = nodes.ask(id, Order.of(Order.Kind.EXPECT_RESTART, backend));
        }
    }
}
