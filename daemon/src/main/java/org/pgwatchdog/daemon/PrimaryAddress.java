package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.address.AddressState;
import org.pgwatchdog.core.address.Expiries;
import org.pgwatchdog.core.address.NodeAnswer;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.drift.DriftWatch;
import org.pgwatchdog.daemon.failover.LocalFencing;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.primary.AddressKeeper;
import org.pgwatchdog.daemon.primary.AddressRequests;
import org.pgwatchdog.daemon.primary.HolderMarker;
import org.pgwatchdog.daemon.roles.RoleNode;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.status.PrimaryAddressReport;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.vip.LeftOvers;
import org.pgwatchdog.vip.drift.MonitorKind;

/// The primary address on a running node. Connects the [AddressKeeper] with fencing, the peers, the address itself and its
/// monitors, and runs its threads. Thread-safe.
final class PrimaryAddress {
    /// How often the role and the other nodes are asked while this node waits for the address.
    private static final Duration INQUIRY_SOON = Duration.ofMillis(50);

    /// How often they are asked when that wait lasts, and how often the role is asked in maintenance mode.
    private static final Duration INQUIRY = Duration.ofMillis(250);

    /// How long a claim waits for the core. It is well below the time in which a peer expects the answer.
    private static final Duration CORE_ANSWER_MAX = Duration.ofMillis(250);

    private final String name;
    private final WatchdogSettings settings;
    private final Node node;
    private final VipWiring wiring;
    private final PrimaryAddressDriver driver;
    private final AddressKeeper keeper;
    private final DriftWatch drift;
    private final PeriodicWatch reviews;
    private final PeriodicWatch inquiries;
    private final PeriodicWatch strays;

    /// What the address needs of its node.
    ///
    /// @param settings returns the settings in force
    record Node(
            Supplier<WatchdogSettings> settings,
            Supplier<MonotonicTime> clock,
            Supplier<CompletableFuture<ClusterSnapshot>> snapshot,
            LocalFencing databases,
            ManagedReplication replication,
            AddressRequests peers,
            NoticeLog notices) {}

    /// Opens and runs nothing.
    ///
    /// @param settings the result of [WatchdogSettings#forPrimaryAddress]
    PrimaryAddress(WatchdogSettings settings, Node node) throws StartupFailure {
        this.name = node.settings().get().primaryAddressName().orElseThrow();
        this.settings = settings;
        this.node = node;
        this.wiring = VipWiring.of(settings);
        this.driver = new PrimaryAddressDriver(wiring, settings, node.clock());
        this.keeper =
                new AddressKeeper(
                        name,
                        new AddressKeeper.Node(
                                node.clock(),
                                settings.cluster().lease().orElseThrow(),
                                node.databases()::writePermission,
                                () ->
                                        node.replication()
                                                .localRole(node.databases()::isPermittedPrimary),
                                () -> node.peers().ask(peers(), true).get(),
                                this::expiries,
                                new HolderMarker(
                                        settings.control().stateDirectory(),
                                        settings.cluster().localAddress().wdPort()),
                                node.notices()),
                        driver);
        this.drift =
                new DriftWatch(
                        driver.monitored(keeper, node.settings()),
                        node.notices(),
                        "the primary address");
        this.inquiries = new PeriodicWatch("primary-role", keeper::inquire, this::untilInquiry);
        this.reviews =
                new PeriodicWatch("primary-address", this::review, keeper::patience)
                        .onItsOwnThread();
        this.strays =
                new PeriodicWatch(
                        "primary-stray",
                        this::removeStray,
                        () -> node.settings().get().vip().checkInterval());
        driver.reportTo(keeper, reviews::lookNow);
    }

    private Expiries expiries() {
        return CoreAnswers.await(node.snapshot().get(), CORE_ANSWER_MAX)
                .map(Expiries::of)
                .orElse(Expiries.UNKNOWN);
    }

    /// A node at a site that is not active has no primary, and no assignment may wait for it.
    private List<NodeId> peers() {
        return node.settings().get().cluster().remotes().stream()
                .map(NodeAddress::id)
                .filter(id -> !node.replication().isRemote(id))
                .toList();
    }

    /// Removes the address if an earlier process has left it here. Call it before this node answers its peers.
    void open() throws StartupFailure {
        wiring.requireUsable();
        LeftOvers found = wiring.vip().cleanUp(settings.vip().commandTimeout());
        if (!found.clean()) {
            throw StartupFailure.of(
                    "the primary address cannot be removed: "
                            + String.join("; ", found.problems()));
        }
        node.peers().answerFor(keeper, name);
    }

    /// Returns at once. Call it only when this node answers its peers, which must learn that it has the address.
    void start() {
        node.databases().onChange(reviews::lookNow, keeper::review);
        driver.standBy();
        reviews.start();
        inquiries.start();
        strays.start();
        drift.start();
    }

    private void review() {
        keeper.review();
        if (keeper.state() == AddressState.WAITING) {
            inquiries.lookNow();
        }
    }

    private Duration untilInquiry() {
        boolean hurry = keeper.state() == AddressState.WAITING && keeper.problem().isEmpty();
        return hurry ? INQUIRY_SOON : INQUIRY;
    }

    private void removeStray() {
        if (keeper.state() == AddressState.ABSENT) {
            driver.removeStray()
                    .ifPresent(outcome ->
                            node.notices()
                                    .tell(
                                            "PRIMARY_IP_STRAY",
                                            outcome.succeeded()
                                                    ? NoticeLevel.WARN
                                                    : NoticeLevel.ERROR,
                                            "another program has put the primary address on this host, which"
                                                    + " does not have the writable primary: "
                                                    + outcome.detail()));
        }
    }

    /// Asks all nodes for the status, and returns at once. The result blocks for at most half a second.
    Supplier<PrimaryAddressReport> report() {
        Supplier<List<NodeAnswer>> answers = node.peers().ask(peers(), false);
        var own = new NodeAnswer(settings.cluster().localId(), keeper.state(), name);
        return () -> report(own, answers.get());
    }

    private PrimaryAddressReport report(NodeAnswer own, List<NodeAnswer> answers) {
        List<NodeAnswer> all =
                Stream.concat(Stream.of(own), answers.stream())
                        .sorted(Comparator.comparingInt(one -> one.node().value()))
                        .toList();
        Optional<NodeId> holder =
                all.stream()
                        .filter(one -> one.state() == AddressState.HELD)
                        .map(NodeAnswer::node)
                        .findFirst();
        return new PrimaryAddressReport(
                name,
                wiring.method(),
                own.state() == AddressState.HELD,
                holder,
                keeper.problem(),
                all.stream()
                        .map(one ->
                                new PrimaryAddressReport.Node(
                                        one.node(), one.state().label(), one.address()))
                        .toList(),
                drift.monitors(),
                drift.readiness(),
                Optional.empty());
    }

    /// What decides whether this host can serve clients at the address.
    RoleNode.Address condition() {
        return new RoleNode.Address(
                drift, () -> keeper.state() == AddressState.HELD, this::failure);
    }

    private Optional<String> failure() {
        return switch (keeper.state()) {
            case ASSIGNING -> keeper.problem();
            case HELD ->
                    drift.monitors().stream()
                            .filter(one -> one.kind().equals(MonitorKind.ADDRESS.label()))
                            .filter(one -> !one.ok() && !wiring.vip().isHeld())
                            .findFirst()
                            .map(_ -> "it was removed, and has not been restored");
            default -> Optional.empty();
        };
    }

    /// Why this host could not take the address over, as of the last checks. Returns at once.
    List<HostFinding> takeoverFindings() {
        return drift.obstacles().stream()
                .limit(1)
                .flatMap(problem ->
                        node.replication().localBackends().stream()
                                .map(backend ->
                                        FindingKind.PRIMARY_ADDRESS_UNASSIGNABLE.onBackend(
                                                backend,
                                                "node "
                                                        + settings.cluster().localId()
                                                        + " could not assign the primary address: "
                                                        + problem.text(),
                                                "run pgwatchdog doctor on its host")))
                .toList();
    }

    /// Lets contested monitors repair again after a reload.
    void reloaded() {
        drift.pardon();
    }

    /// Releases the address for good. Idempotent.
    ///
    /// @param comesBack whether the next process is about to start, so that the connections to the address can survive
    /// @return whether the address is gone
    boolean release(boolean comesBack, Duration limit) {
        CloseAll.run(reviews::close, inquiries::close, strays::close);
        return driver.close(comesBack, limit);
    }

    /// Ends the monitors and closes the connections to AWS. Call it after [#release].
    void close() {
        CloseAll.run(drift::close, wiring.vip()::close);
    }
}
