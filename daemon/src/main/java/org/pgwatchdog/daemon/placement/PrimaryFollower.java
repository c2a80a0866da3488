package org.pgwatchdog.daemon.placement;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.status.NoticeLog;

/// Hands leadership to the node on whose host PostgreSQL's primary runs, as an operator's switchover does
/// (`leader_follows_primary`). One thread. Thread-safe; nothing blocks its caller.
public final class PrimaryFollower implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final String CODE = "LEADER_FOLLOWS_PRIMARY";

    private final Supplier<WatchdogSettings> settings;
    private final Supplier<CompletableFuture<ClusterSnapshot>> cluster;
    private final BiFunction<NodeId, String, CompletionStage<ControlAnswer>> handOver;
    private final NoticeLog notices;
    private final PrimaryPlacement placement = new PrimaryPlacement();
    private final Set<Integer> strangers = new HashSet<>();
    private final PeriodicWatch watch = new PeriodicWatch("primary-follower", this::ask, PERIOD);

    /// Looks at nothing yet.
    ///
    /// @param settings those in force
    /// @param cluster the cluster as the core sees it now
    /// @param handOver orders a switchover to a node, for the cause given
    public PrimaryFollower(
            Supplier<WatchdogSettings> settings,
            Supplier<CompletableFuture<ClusterSnapshot>> cluster,
            BiFunction<NodeId, String, CompletionStage<ControlAnswer>> handOver,
            NoticeLog notices) {
        this.settings = settings;
        this.cluster = cluster;
        this.handOver = handOver;
        this.notices = notices;
    }

    /// Begins or ends to follow, as the settings now say.
    public void use(WatchdogSettings now) {
        watch.runIf(
                now.bridge().leaderFollowsPrimary()
                        && now.peers().protocol() == WatchdogSettings.Protocol.V4);
    }

    @Override
    public void close() {
        watch.close();
    }

    private void ask() {
        CoreAnswers.await(cluster.get()).ifPresent(this::look);
    }

    private void look(ClusterSnapshot now) {
        Duration time = Duration.ofNanos(System.nanoTime());
        Optional<NodeId> next = placement.successor(time, now, this::nodesBeside);
        if (next.isEmpty()) {
            return;
        }
        int primary = placement.primary();
        String cause = "the primary, backend " + primary + ", runs on its host";
        CoreAnswers.await(handOver.apply(next.get(), cause))
                .filter(answer -> !answer.done())
                .ifPresent(refusal ->
                        notices.tell(
                                CODE,
                                NoticeLevel.WARN,
                                "leadership does not follow the primary to node "
                                        + next.get()
                                        + " yet: "
                                        + refusal.text()));
    }

    /// The nodes on the host of this backend; empty, and told once, if there are none.
    private Set<NodeId> nodesBeside(int id) {
        List<Backend> backends = settings.get().bridge().backends();
        if (id >= backends.size()) {
            return Set.of();
        }
        Backend backend = backends.get(id);
        Set<NodeId> beside = BackendHosts.nodesBeside(backend, settings.get());
        if (beside.isEmpty()
                && !BackendHosts.addressesOf(backend.host()).isEmpty()
                && strangers.add(id)) {
            notices.tell(
                    CODE,
                    NoticeLevel.WARN,
                    "the primary, backend "
                            + id
                            + " at "
                            + backend.host()
                            + ", does not run on the host of any node (hostname0 and following), so the leader does not change");
        }
        return beside;
    }
}
