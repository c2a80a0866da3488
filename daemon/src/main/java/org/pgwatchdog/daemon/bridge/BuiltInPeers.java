package org.pgwatchdog.daemon.bridge;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.peer.KnownPeers;

/// Tells whether a built-in watchdog may run `failover_command` for the same failure as this leader, before or after it. A node that
/// is lost counts too, because it may have been the previous leader, or may be the leader on the other side of a network partition.
///
/// @param migrated the peers that ran pgwatchdog when an earlier process of this node last saw them
record BuiltInPeers(Supplier<CompletableFuture<ClusterSnapshot>> snapshot, Set<NodeId> migrated) {
    /// Reads a file. The protocol of Pgpool-II 3.3 and 3.4 does not tell what a peer runs.
    static BuiltInPeers of(
            WatchdogSettings settings, Supplier<CompletableFuture<ClusterSnapshot>> snapshot) {
        if (settings.peers().protocol() != WatchdogSettings.Protocol.V4) {
            return new BuiltInPeers(snapshot, Set.of());
        }
        try (KnownPeers known =
                KnownPeers.read(
                        settings.control().stateDirectory(),
                        settings.cluster().localAddress().wdPort())) {
            return new BuiltInPeers(
                    snapshot,
                    settings.cluster().remotes().stream()
                            .filter(peer ->
                                    known.kindOf(peer)
                                            .filter(kind -> kind != KnownPeers.Kind.BUILTIN)
                                            .isPresent())
                            .map(NodeAddress::id)
                            .collect(Collectors.toUnmodifiableSet()));
        }
    }

    /// True unless every node is known to run pgwatchdog. Blocks, with a limit.
    boolean mayExist() {
        return CoreAnswers.await(snapshot.get())
                .map(cluster -> cluster.nodes().stream().anyMatch(this::mayBeBuiltIn))
                .orElse(true);
    }

    private boolean mayBeBuiltIn(NodeSnapshot node) {
        return switch (node.kind()) {
            case NATIVE -> true;
            case PGWATCHDOG -> false;
            case UNKNOWN -> !migrated.contains(node.id());
        };
    }
}
