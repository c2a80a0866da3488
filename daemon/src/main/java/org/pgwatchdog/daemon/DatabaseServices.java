package org.pgwatchdog.daemon;

import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.address.WritePermission;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.availability.ClusterObserver;
import org.pgwatchdog.daemon.bridge.BridgedPool;
import org.pgwatchdog.daemon.configuration.ClusterConfiguration;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.failover.LocalFencing;
import org.pgwatchdog.daemon.failover.ManagedHosts;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.failover.ReplicationStatus;
import org.pgwatchdog.daemon.failover.RolePassword;
import org.pgwatchdog.daemon.http.DatabaseCheckPort;
import org.pgwatchdog.daemon.members.LocalMember;
import org.pgwatchdog.daemon.members.MemberRequests;
import org.pgwatchdog.daemon.parameters.ParameterReport;
import org.pgwatchdog.daemon.parameters.ParameterWatch;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.daemon.placement.PrimaryFollower;
import org.pgwatchdog.daemon.placement.SwitchoverHandover;
import org.pgwatchdog.daemon.primary.AddressRequests;
import org.pgwatchdog.daemon.readiness.FailoverReadiness;
import org.pgwatchdog.daemon.readiness.NodeCondition;
import org.pgwatchdog.daemon.record.RecordMembers;
import org.pgwatchdog.daemon.roles.RoleNode;
import org.pgwatchdog.daemon.roles.RoleWatch;
import org.pgwatchdog.daemon.servicefiles.ServiceHost;
import org.pgwatchdog.daemon.servicefiles.UnitRootRequests;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.database.StandbyStart;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.membership.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, connects, starts and closes the services with which a node manages PostgreSQL. Thread-safe.
///
/// [ManagedReplication] and [PrimaryAddress] exist only with `manage_replication`. The other services exist on every node,
/// because fencing also works with failover scripts, and a witness also stores the cluster record and answers requests.
final class DatabaseServices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseServices.class);

    private final Node node;
    private final RecordMembers records;
    private final LocalMember member;
    private final MemberRequests memberRequests;
    private final Optional<ManagedReplication> replication;
    private final LocalFencing fencing;
    private final ClusterConfiguration configuration;
    private final FailoverReadiness readiness;
    private final ParameterWatch parameters;
    private final PrimaryFollower follower;
    private final Optional<PrimaryAddress> primaryAddress;

    /// What the services need of their node.
    ///
    /// @param settings returns the settings in force
    /// @param core takes the events for the core
    /// @param snapshot returns the cluster as the core sees it now
    record Node(
            RunOptions options,
            Supplier<WatchdogSettings> settings,
            Supplier<MonotonicTime> clock,
            Consumer<Event> core,
            Supplier<CompletableFuture<ClusterSnapshot>> snapshot,
            PeerRequests peers,
            NodeCondition condition,
            Members members,
            LocalMember.Installer installer,
            LongSupplier highestTerm,
            Supplier<Duration> remainingPromise,
            Supplier<ServiceHost.Reloader> reloader,
            Supplier<CompletionStage<ControlAnswer>> switchover,
            NoticeLog notices) {}

    /// Starts nothing, and does not use the core yet.
    DatabaseServices(Node node, NodeBridge bridge, PrimaryFollower.Handover handover)
            throws StartupFailure {
        WatchdogSettings settings = node.settings().get();
        this.node = node;
        this.records = new RecordMembers(settings, node.peers());
        this.member =
                new LocalMember(
                        new LocalMember.Node(
                                node.options(),
                                node.settings(),
                                node.snapshot(),
                                node.peers(),
                                records,
                                this::acceptsWrites,
                                node.installer(),
                                node.highestTerm(),
                                node.remainingPromise(),
                                node.notices()),
                        node.members());
        this.replication =
                bridge.pool()
                        .filter(_ -> settings.replication().managed())
                        .map(this::replicationOf);
        this.memberRequests =
                new MemberRequests(member, replication.flatMap(ManagedReplication::members));
        this.fencing =
                new LocalFencing(
                        serversToFence(settings),
                        node.clock(),
                        node.core(),
                        bridge::serverDied,
                        this::isMistakenPromotion,
                        replication.map(ManagedReplication::authority));
        this.configuration =
                new ClusterConfiguration(
                        new ServiceHost(
                                node.options(),
                                node.settings(),
                                node.reloader(),
                                new UnitRootRequests(node.options().files())),
                        member::installed,
                        node.switchover(),
                        node.snapshot(),
                        replication,
                        node.peers(),
                        records.witness(),
                        node.notices());
        this.readiness =
                new FailoverReadiness(
                        node.options(),
                        node.settings(),
                        node.snapshot(),
                        node.condition(),
                        replication,
                        node.peers(),
                        node.notices());
        this.parameters =
                new ParameterWatch(
                        node.settings(),
                        configuration::forNewHost,
                        node.snapshot(),
                        replication,
                        node.peers(),
                        node.notices().activity());
        readiness.contribute(parameters::findings);
        this.primaryAddress = primaryAddressOf(new AddressRequests(node.peers()));
        primaryAddress.ifPresent(address -> readiness.contribute(address::takeoverFindings));
        this.follower = followerOf(bridge, handover);
        bridge.pool().ifPresent(this::connect);
    }

    private boolean acceptsWrites() {
        return fencing.writePermission().kind() == WritePermission.Kind.PERMITTED;
    }

    MemberRequests members() {
        return memberRequests;
    }

    private PrimaryFollower followerOf(NodeBridge bridge, PrimaryFollower.Handover handover) {
        NodeId local = node.settings().get().cluster().localId();
        return new PrimaryFollower(
                new PrimaryFollower.Node(
                        node.settings(),
                        node.snapshot(),
                        node.core(),
                        handover,
                        () -> records.local().record().base().primary(),
                        node.notices()),
                replication.map(managed ->
                        new ManagedHosts(
                                local, managed, readiness, bridge.pool().orElseThrow().clients())));
    }

    /// Adds the references to services that were created later than their users.
    private void connect(BridgedPool pool) {
        pool.onPrimarySilent(fencing::primarySilent);
        replication.ifPresent(managed -> {
            pool.useReplication(managed);
            managed.maintenance().governs(fencing);
            managed.useEvidence(readiness);
            pool.bridge().beforeChange(follower::beforePoolChange);
            managed.useHandover(new SwitchoverHandover(follower, node.peers(), pool.clients()));
            managed.beforePromotion(configuration::beforePromotion);
            readiness.contribute(configuration::findings);
        });
    }

    private ManagedReplication replicationOf(BridgedPool pool) {
        return new ManagedReplication(
                node.settings().get(),
                node.options().keyFile(),
                new ManagedReplication.Node(
                        node.settings(),
                        Optional.<MemberNode>of(member)
                                .filter(_ ->
                                        node.members().isStored()
                                                || LocalMember.obstacle(node.settings().get())
                                                        .isEmpty()),
                        node.snapshot(),
                        node.core(),
                        node.peers(),
                        records,
                        node.notices()),
                pool.bridge(),
                pool.clients());
    }

    private Optional<PrimaryAddress> primaryAddressOf(AddressRequests requests)
            throws StartupFailure {
        Optional<WatchdogSettings> own = node.settings().get().forPrimaryAddress();
        if (own.isEmpty()) {
            return Optional.empty();
        }
        var parts =
                new PrimaryAddress.Node(
                        node.settings(),
                        node.clock(),
                        node.snapshot(),
                        fencing,
                        replication.orElseThrow(),
                        requests,
                        node.notices());
        return Optional.of(new PrimaryAddress(own.get(), parts));
    }

    private static List<PrimaryFence.Server> serversToFence(WatchdogSettings settings) {
        StandbyStart.setManaged(
                settings.control().stateDirectory(), settings.replication().managed());
        if (!settings.bridge().primaryFencing() || !Daemon.hasLeases(settings)) {
            PrimaryFence.forget(settings.control().stateDirectory());
            return List.of();
        }
        List<PrimaryFence.Server> servers = new ArrayList<>();
        for (PrimaryFence.Server server : LocalServers.of(settings)) {
            // An empty directory may get its copy later.
            PrimaryFence.obstacle(server)
                    .filter(_ ->
                            !settings.replication().managed()
                                    || Files.exists(server.dataDirectory().resolve("PG_VERSION")))
                    .ifPresentOrElse(
                            why ->
                                    LOG.error(
                                            "primary_fencing does not protect backend {} in {}: {}",
                                            server.backend(),
                                            server.dataDirectory(),
                                            why),
                            () -> servers.add(server));
        }
        return servers;
    }

    /// With `manage_replication`, only pgwatchdog promotes a server.
    private boolean isMistakenPromotion(int backend) {
        return replication.filter(managed -> !managed.wasToldToPromote(backend)).isPresent();
    }

    /// Removes a primary address that an earlier process has left, and begins to fence. Call it before the core starts.
    void open() throws StartupFailure {
        if (primaryAddress.isPresent()) {
            primaryAddress.get().open();
        }
        fencing.start(node.settings().get().control().stateDirectory());
    }

    /// Starts the other services, and returns at once. Call it when the bridge runs and this node answers its peers.
    void start() {
        replication.ifPresent(ManagedReplication::start);
        configuration.start(member::checkFiles);
        parameters.start();
        readiness.start();
        primaryAddress.ifPresent(PrimaryAddress::start);
    }

    /// Creates the watch that moves the roles of this host.
    ///
    /// @param core takes an event; false if it refuses it
    RoleWatch roleWatch(
            Watches watches, EscalationRunner vip, Predicate<Event> core, ControlHandler control) {
        Map<Role, RoleNode.Address> addresses = new EnumMap<>(Role.class);
        addresses.put(
                Role.LEADER, new RoleNode.Address(watches.drift(), vip::isHeld, Optional::empty));
        primaryAddress.ifPresent(one -> addresses.put(Role.PRIMARY, one.condition()));
        readiness.contribute(() ->
                parameters.outage(
                        () -> vip.isHeld() && watches.reachability().view().isMissedByPeers()));
        return new RoleWatch(
                new RoleNode(
                        node.options(),
                        node.settings(),
                        node.snapshot(),
                        core,
                        (to, cause) -> control.handOver(Optional.of(to), cause),
                        node.peers(),
                        replication,
                        readiness,
                        node.condition().poolDown(),
                        watches.host()::termination,
                        addresses,
                        node.notices()));
    }

    ParameterReport parameters() {
        return parameters.report();
    }

    PrimaryFollower follower() {
        return follower;
    }

    LocalFencing fencing() {
        return fencing;
    }

    /// Empty without `primary_ip`.
    Optional<PrimaryAddress> primaryAddress() {
        return primaryAddress;
    }

    /// Empty without `manage_replication`.
    Optional<RolePassword> rolePassword() {
        return replication.map(ManagedReplication::password);
    }

    /// Creates the health checks for load balancers; empty without `manage_replication`.
    Optional<DatabaseCheckPort> checkPort(EventLoops loops) {
        return replication.map(managed ->
                new DatabaseCheckPort(
                        loops.operators(),
                        () -> managed.localRole(fencing::isPermittedPrimary),
                        managed::lagOf));
    }

    /// Creates the source of the availability figures; empty without `manage_replication`.
    Optional<ClusterObserver> observer(
            Function<NodeId, Optional<Duration>> heartbeatAge, Predicate<NodeId> poolDown) {
        NodeId local = node.settings().get().cluster().localId();
        return replication.map(managed ->
                new ClusterObserver(
                        () -> managed.hasWritablePrimary(this::permitOnceDecided),
                        managed::hasExaminedServers,
                        managed::nodesBeside,
                        managed.maintenance()::isOn,
                        heartbeatAge,
                        poolDown.or(id -> id.equals(local) && isPoolChangingPrimary(managed))));
    }

    /// After a restart of the daemon, the primary goes on under the permit of the previous process.
    private Optional<Boolean> permitOnceDecided(int backend) {
        return fencing.isPermittedPrimary(backend)
                .filter(_ -> fencing.writePermission().kind() != WritePermission.Kind.UNDECIDED);
    }

    /// A Pgpool-II that also uses standbys is behind while it attaches one, which interrupts no client.
    private boolean isPoolChangingPrimary(ManagedReplication managed) {
        return managed.isPoolBehind() && node.settings().get().poolUsesPrimaryOnly();
    }

    /// See [ManagedReplication#status].
    ReplicationStatus status() {
        return replication.map(ManagedReplication::status).orElse(ReplicationStatus.NONE);
    }

    /// Carries out an operator's order. Blocks.
    ControlAnswer carryOut(Order order) {
        return replication
                .map(managed -> ControlAnswer.of(OrderJson.of(managed.carryOut(order))))
                .orElseGet(() -> ControlAnswer.done("manage_replication is off"));
    }

    ClusterConfiguration configuration() {
        return configuration;
    }

    /// Call it after the primary address is released and the bridge is closed. Fencing ends last.
    @Override
    public void close() {
        CloseAll.run(
                () -> primaryAddress.ifPresent(PrimaryAddress::close),
                follower::close,
                readiness::close,
                configuration::close,
                parameters::close,
                () -> replication.ifPresent(ManagedReplication::close),
                records::close,
                fencing::close);
    }
}
