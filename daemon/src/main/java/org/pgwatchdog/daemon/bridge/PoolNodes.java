package org.pgwatchdog.daemon.bridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.wire.pcp.PcpNode;

/// Adds to the cluster's view of the backends what only the local pgpool knows: whether it has connected to a backend, and
/// in relay mode the results of its checks. Thread-safe, never blocks.
final class PoolNodes {
    /// Pgpool probes a backend for the answer, for ten seconds if its host is dead. Such a backend stays as it is.
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    private final Optional<PcpClient> pool;

    /// @param pool empty if there is no pgpool to ask
    PoolNodes(Optional<PcpClient> pool) {
        this.pool = pool.map(client -> client.withLimit(ANSWER_MAX));
    }

    /// @param nodes all backends, in the order of their ids
    CompletableFuture<List<PcpNode>> complete(List<PcpNode> nodes) {
        List<CompletableFuture<PcpNode>> asked = new ArrayList<>();
        for (PcpNode node : nodes) {
            int id = asked.size();
            asked.add(Task.start("pool-node", () -> ask(id, node)).result());
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> asked.stream().map(CompletableFuture::join).toList());
    }

    private PcpNode ask(int id, PcpNode own) {
        return !own.host().isEmpty()
                        && pool.isPresent()
                        && pool.get().node(id) instanceof PcpOutcome.Done<PcpNode>(PcpNode pools)
                ? merged(own, pools)
                : own;
    }

    /// Whether a backend is attached, and its role, are the cluster's. So are the results of checks that pgwatchdog makes.
    static PcpNode merged(PcpNode own, PcpNode pools) {
        PcpNode checked = own.pgStatus().equals(PcpService.UNKNOWN) ? pools : own;
        return new PcpNode(
                own.host(),
                own.port(),
                own.isAttached() && pools.isAttached() ? pools.status() : own.status(),
                own.quarantined(),
                checked.pgStatus(),
                own.weight(),
                own.role(),
                checked.pgRole(),
                checked.delayByTime(),
                checked.standbyDelay(),
                checked.replicationState(),
                checked.replicationSyncState(),
                own.statusChangedSeconds());
    }
}
