package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.loop.CoreAnswers;

/// Delays the end of `systemctl start` and `systemctl restart` until the node has joined its cluster.
///
/// Configuration management continues with the next host as soon as that command returns. If this node had not joined by
/// then, the next restart would cost the quorum, make the leader hand over the virtual IP, or keep the primary suspended.
///
/// @param lacksPermit whether a primary on this host is waiting for the leader's permit to accept writes
record JoinWait(Supplier<CompletableFuture<ClusterSnapshot>> cluster, BooleanSupplier lacksPermit) {
    /// The longest wait. The boot of a host may depend on it.
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /// The longest wait of a node that reaches no other node, such as the first node of a new cluster.
    private static final Duration LIMIT_ALONE = Duration.ofSeconds(2);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /// Also returns if the core does not answer, as happens when the node is stopped.
    void await() {
        long begun = System.nanoTime();
        boolean _ = Waits.until(LIMIT, PAUSE, () -> poll(begun));
    }

    private boolean poll(long begun) {
        return CoreAnswers.await(cluster.get())
                .map(now -> isOver(now, Duration.ofNanos(System.nanoTime() - begun)))
                .orElse(true);
    }

    boolean isOver(ClusterSnapshot now, Duration waited) {
        List<NodeSnapshot> peers =
                now.nodes().stream().skip(1).filter(NodeSnapshot::reachable).toList();
        if (peers.isEmpty() && waited.compareTo(LIMIT_ALONE) >= 0) {
            return true;
        }
        return now.quorum().permitsEscalation()
                && !lacksPermit.getAsBoolean()
                && switch (now.localNode().state()) {
                    case STANDBY -> true;
                    // A restart of the leader makes all other nodes join again.
                    case LEADER ->
                            peers.stream().allMatch(peer -> peer.state() == WatchdogState.STANDBY);
                    default -> false;
                };
    }
}
