package org.pgwatchdog.daemon.reach;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.vip.VipOutcome;

/// What the checks need from this node.
///
/// @param offer gives the core an event; false if the core refuses it
/// @param cluster returns the core's snapshot
/// @param holdsVip whether this node holds the virtual IP
/// @param peerReports what the nodes report to each other about the virtual IP
/// @param notices receives the notices
/// @param dropStray removes the virtual IP from this host if this node has not raised it; blocks; empty if this node holds
/// it, or is just changing it
public record WatchedNode(
        Predicate<Event> offer,
        Supplier<CompletableFuture<ClusterSnapshot>> cluster,
        BooleanSupplier holdsVip,
        PeerVipReports peerReports,
        NoticeLog notices,
        Supplier<Optional<VipOutcome>> dropStray) {
    /// How long to wait for a snapshot of the core. Without one, a check is skipped.
    private static final Duration SNAPSHOT_MAX = Duration.ofSeconds(1);

    /// The cluster as the core sees it now; empty if it does not answer in time. Blocks.
    Optional<ClusterSnapshot> snapshot() {
        return CoreAnswers.await(cluster.get(), SNAPSHOT_MAX);
    }
}
