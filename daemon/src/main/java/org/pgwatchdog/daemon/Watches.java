package org.pgwatchdog.daemon;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.drift.DriftWatch;
import org.pgwatchdog.daemon.ending.HostWatch;
import org.pgwatchdog.daemon.ending.LeaderEligibility;
import org.pgwatchdog.daemon.members.SiteWait;
import org.pgwatchdog.daemon.reach.PeerVipReports;
import org.pgwatchdog.daemon.reach.Reachability;
import org.pgwatchdog.daemon.reach.WatchedNode;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.AwsWiring;

/// The monitors of a node, besides those of its peers: whether the virtual IP leads here ([DriftWatch]), what this host
/// can reach ([Reachability]), and whether the host is about to end ([HostWatch]). Thread-safe; only [#close()] blocks.
final class Watches implements AutoCloseable {
    private final DriftWatch drift;
    private final Reachability reachability;
    private final HostWatch host;
    private final LeaderEligibility standingAside;
    private final LeaderEligibility untilSiteIsKnown;
    private final Supplier<WatchdogSettings> settings;

    /// Creates the monitors without starting them.
    ///
    /// @param settings returns the settings in force
    /// @param site returns the snapshot of the nodes that share this node's addresses
    /// @param handOver orders a switchover to that node, or to the best standby, with the given cause
    Watches(
            Supplier<WatchdogSettings> settings,
            EscalationRunner escalation,
            ProtocolStack stack,
            Supplier<CompletableFuture<ClusterSnapshot>> site,
            PeerVipReports peerReports,
            BiFunction<Optional<NodeId>, String, CompletionStage<ControlAnswer>> handOver,
            Runnable readinessListener,
            NoticeLog notices) {
        this.settings = settings;
        untilSiteIsKnown = new LeaderEligibility(stack::offer);
        standingAside = new LeaderEligibility(untilSiteIsKnown::offer);
        drift =
                new DriftWatch(
                        new MonitoredVip(escalation, stack, settings, readinessListener), notices);
        reachability =
                new Reachability(
                        settings.get(),
                        new WatchedNode(
                                standingAside::offer,
                                site,
                                escalation::isHeld,
                                peerReports,
                                notices,
                                escalation::dropStray));
        escalation.beforeTakeover(reachability::awaitRelease);
        host =
                new HostWatch(
                        AwsWiring.metadata(settings.get().aws()),
                        new HostWatch.Node(
                                stack::snapshot,
                                escalation::isHeld,
                                cause -> handOver.apply(Optional.empty(), cause),
                                standingAside,
                                settings.get().peers().protocol() == WatchdogSettings.Protocol.V4,
                                notices));
    }

    /// Starts the monitors and returns at once. Their findings are reported and never stop the start.
    void start() {
        drift.start();
        reachability.start();
        host.watch(isHostWatched(settings.get()));
    }

    /// Only with AWS methods: elsewhere requests to AWS's metadata address would be unexpected.
    private static boolean isHostWatched(WatchdogSettings now) {
        return now.aws().interruptionCheck()
                && now.vip().methods().stream().anyMatch(WatchdogSettings.VipMethod::isAws);
    }

    /// Applies a reloaded configuration.
    void use(WatchdogSettings next) {
        reachability.use(next);
        drift.pardon();
        host.watch(isHostWatched(next));
    }

    LeaderEligibility eligibility() {
        return standingAside;
    }

    HostWatch host() {
        return host;
    }

    DriftWatch drift() {
        return drift;
    }

    Reachability reachability() {
        return reachability;
    }

    /// Keeps this node from leading during that wait.
    void observe(SiteWait wait) {
        wait.applyTo(untilSiteIsKnown);
    }

    @Override
    public void close() {
        CloseAll.run(host::close, drift::close, reachability::close);
    }
}
