package org.pgwatchdog.daemon.reach;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.status.ReachReport;
import org.pgwatchdog.daemon.wiring.AwsWiring;
import org.pgwatchdog.lifecheck.detect.VipSight;
import org.pgwatchdog.vip.ArpProbe;
import org.pgwatchdog.vip.aws.AwsReadings;
import org.pgwatchdog.vip.aws.RouteTables;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops all checks of what this node can reach. Thread-safe; only [#awaitRelease] blocks.
public final class Reachability implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reachability.class);

    /// How often the state of the availability zone is read. It changes rarely, and AWS limits the account's calls.
    private static final Duration ZONE_CHECK_INTERVAL = Duration.ofSeconds(30);

    /// The time limit of a read call to AWS, as a multiple of `aws_api_timeout`. Includes retries and discovery.
    private static final int API_TIMEOUTS = 2;

    private final AwsReadings readings;
    private final Duration readingLimit;
    private final OutsideWatch outside;
    private final VipWatch vip;
    private final DelegateIpWatch delegateIps;
    private final DuplicateAddressWatch duplicates;
    private final DepartedLeader departedLeader;
    private final Optional<ZoneWatch> zone;
    private final PeerVipReports peerReports;

    /// Creates the checks without starting them.
    public Reachability(WatchdogSettings settings, WatchedNode node) {
        AwsSettings aws = settings.aws();
        this.readings = AwsWiring.readings(aws);
        this.readingLimit = Durations.times(aws.apiTimeout(), API_TIMEOUTS);
        this.peerReports = node.peerReports();
        this.outside = new OutsideWatch(settings.partition(), node);
        this.delegateIps = new DelegateIpWatch(node);
        this.duplicates =
                new DuplicateAddressWatch(
                        DuplicateAddressWatch.addressOf(settings), node, ArpProbe::repliers);
        this.departedLeader =
                new DepartedLeader(
                        DuplicateAddressWatch.addressOf(settings),
                        !settings.vip().deEscalationCommand().isBlank(),
                        () -> node.snapshot().map(ClusterSnapshot::nodes).orElse(List.of()),
                        ArpProbe::isAnswered);
        List<VipEndpoint> endpoints = VipEndpoint.of(settings);
        this.vip =
                new VipWatch(
                        endpoints,
                        settings.vip().checkInterval(),
                        node,
                        this::publicAddress,
                        relevance(settings));
        this.zone =
                aws.azCheck()
                        ? Optional.of(
                                new ZoneWatch(
                                        readings,
                                        aws.availabilityZone(),
                                        readingLimit,
                                        ZONE_CHECK_INTERVAL,
                                        node.notices()))
                        : Optional.empty();
    }

    /// Starts the checks. Unreachable targets are reported and do not stop the start.
    public void start() {
        outside.start();
        vip.start();
        delegateIps.start();
        duplicates.start();
        zone.ifPresent(ZoneWatch::start);
    }

    /// Applies the settings that can change at run time.
    public void use(WatchdogSettings next) {
        outside.use(next.partition());
        vip.use(next.vip().checkInterval());
    }

    /// Waits until a built-in watchdog that is shutting down has released the virtual IP, but not longer than `limit`.
    public void awaitRelease(Duration limit) {
        departedLeader.awaitRelease(limit);
    }

    /// The current results.
    public ReachReport view() {
        Instant now = Instant.now();
        Map<NodeId, ReachReport.Peer> peers = new TreeMap<>();
        peerReports
                .peers()
                .forEach((peer, report) ->
                        peers.put(
                                peer,
                                new ReachReport.Peer(
                                        report.ok(), now.minus(report.since()), report.latency())));
        return new ReachReport(
                vip.view(),
                zone.flatMap(ZoneWatch::view),
                outside.view(),
                peers,
                duplicates.duplicates());
    }

    @Override
    public void close() {
        outside.close();
        vip.close();
        delegateIps.close();
        duplicates.close();
        zone.ifPresent(ZoneWatch::close);
        readings.close();
    }

    private BiPredicate<String, VipSight> relevance(WatchdogSettings settings) {
        String address = settings.vip().delegateIp().orElse("");
        if (address.isEmpty()
                || !settings.vip().methods().contains(WatchdogSettings.VipMethod.AWS_ROUTE_TABLE)) {
            return (_, _) -> true;
        }
        var routes =
                new RouteTables(
                        AwsWiring.routeTable(settings.aws().routeTable()),
                        InetAddress.ofLiteral(address));
        return new SubnetRoute(address, () -> readings.isRoutedFromHere(routes, readingLimit))
                ::counts;
    }

    private Optional<String> publicAddress(String allocationId) {
        return switch (readings.publicAddress(allocationId, readingLimit)) {
            case ApiResult.Done<String>(String address) -> Optional.of(address);
            case ApiResult.Failed<String>(ApiFault fault) -> {
                LOG.debug("the Elastic IP cannot be probed: {}", fault.text());
                yield Optional.empty();
            }
        };
    }
}
