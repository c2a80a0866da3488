package org.pgwatchdog.daemon;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.ConfProblem;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.DiskReserve;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.event.NetworkCondition;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.availability.AvailabilityReport;
import org.pgwatchdog.daemon.bridge.BridgedPool;
import org.pgwatchdog.daemon.bridge.DatabaseDriver;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.ControlServer;
import org.pgwatchdog.daemon.control.ControlSocketPath;
import org.pgwatchdog.daemon.control.HookNotice;
import org.pgwatchdog.daemon.explain.ExplanationCache;
import org.pgwatchdog.daemon.hosts.ClusterHosts;
import org.pgwatchdog.daemon.http.HttpEndpoint;
import org.pgwatchdog.daemon.http.LeaderPort;
import org.pgwatchdog.daemon.key.KeyChange;
import org.pgwatchdog.daemon.key.KeyRequests;
import org.pgwatchdog.daemon.key.LocalKey;
import org.pgwatchdog.daemon.logging.LogSetup;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.loop.ProcessClock;
import org.pgwatchdog.daemon.members.LocalMember;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.daemon.members.MembersFile;
import org.pgwatchdog.daemon.parameters.ParameterReport;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestChannel;
import org.pgwatchdog.daemon.reach.ClientProbe;
import org.pgwatchdog.daemon.reach.PeerPoolReports;
import org.pgwatchdog.daemon.reach.PeerVipReports;
import org.pgwatchdog.daemon.reach.Suspects;
import org.pgwatchdog.daemon.readiness.NodeCondition;
import org.pgwatchdog.daemon.restart.RestartMark;
import org.pgwatchdog.daemon.restart.RestartNote;
import org.pgwatchdog.daemon.restart.RestartTurns;
import org.pgwatchdog.daemon.roles.LeaderChoice;
import org.pgwatchdog.daemon.roles.RoleWatch;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.status.ProcessCounters;
import org.pgwatchdog.daemon.status.SiteView;
import org.pgwatchdog.daemon.status.StatusDocument;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.daemon.wiring.OwnAddress;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.daemon.wiring.VipGuards;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.vip.InterfaceCondition;
import org.pgwatchdog.vip.InterfaceMonitor;
import org.pgwatchdog.vip.InterfaceReport;
import org.pgwatchdog.vip.VirtualIp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// One running node: the core with all its drivers.
///
/// Start (protocol v4, 17.2): remove a virtual IP that an earlier process left, open the listeners, start the core,
/// which connects to the peers, then start the life check. Stop: the core tells the peers and releases the virtual IP.
/// In every case the virtual IP is released before the process ends; the exit code tells whether that worked.
public final class Daemon {
    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    private static final String NOT_STARTED = "the start failed";

    /// Maximum duration of an orderly stop, which includes the de-escalation with its commands and the messages to the
    /// peers. After it, the virtual IP is released by force and the exit code is 1. Must stay below systemd's default
    /// of 90 s.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    /// Maximum duration of the forced release of the virtual IP.
    private static final Duration FORCED_RELEASE_TIMEOUT = Duration.ofSeconds(10);

    /// An escalation runs the operator's command, three commands for the address, and pings. Its time limit is this
    /// many times `vip_command_timeout`.
    private static final int ESCALATION_COMMANDS = 4;

    private final Supplier<MonotonicTime> clock = ProcessClock.ofThisMachine();
    private final NodeHistory nodeHistory;
    private final NoticeLog notices;
    private final ProcessCounters figures = new ProcessCounters();
    private final PeerVipReports peerReports = new PeerVipReports();
    private final PeerPoolReports pools = new PeerPoolReports();
    private final FaultDump faultDump = new FaultDump();
    private final EventLoops loops = new EventLoops();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final AtomicBoolean ending = new AtomicBoolean();
    private final VipGuards guards = VipGuards.ofThisProcess();
    private final RestartMark restart = RestartMark.of(System.getenv());
    private final RunOptions options;
    private final RestartNote restartNote;
    private final RestartTurns turns;
    private final VipWiring vip;
    private final EscalationRunner escalation;
    private final Suspects suspects;
    private final NodeReports reports;
    private final ProtocolStack stack;
    private final NodeListeners listeners;
    private final ConfigReload reload;
    private final MemberInstaller members;
    private final LocalKey localKey;
    private final PeerRequests peers;
    private final NodeBridge bridge;
    private final DatabaseServices databases;
    private final InterfaceMonitor interfaces;
    private final Watches watches;
    private final RoleWatch roles;
    private volatile WatchdogSettings settings;
    private volatile boolean stopWanted;
    private volatile boolean startFailed;
    private volatile Runnable stopListener = () -> {};

    /// Creates a node that has not opened anything yet.
    ///
    /// @throws StartupFailure if the configuration cannot work
    public Daemon(RunOptions options, WatchdogSettings configured) throws StartupFailure {
        this.options = options;
        Members stored = MembersFile.of(configured).read();
        this.settings = MemberInstaller.atStart(configured, stored);
        this.nodeHistory = new NodeHistory(settings, clock.get(), this::clusterNow, this::askPeer);
        this.notices = nodeHistory.notices();
        this.vip = VipWiring.of(settings);

        HeldLease lease = new HeldLease(settings.cluster().lease(), clock);
        this.restartNote =
                RestartNote.in(
                        settings.control().stateDirectory(),
                        settings.cluster().localAddress().wdPort());
        this.escalation =
                new EscalationRunner(
                        guarded(vip),
                        escalationLimit(settings),
                        this::offer,
                        this::retire,
                        lease,
                        Optional.of(restartNote));
        this.suspects = new Suspects(this::clusterNow, notices, escalation::warmUp);
        this.peers = new PeerRequests(settings.cluster().localId(), this::requestChannel);
        this.turns = new RestartTurns(peers, this::reachablePeers);
        var commands = new OperatorCommands();
        ControlHandler controlHandler = new ControlHandler(commands);
        this.bridge =
                new NodeBridge(
                        settings,
                        options,
                        new BridgedPool.Node(
                                this::offer,
                                this::commandsRan,
                                this::clusterNow,
                                clock,
                                notices,
                                commands),
                        controlHandler);
        this.databases =
                new DatabaseServices(
                        nodeForDatabases(stored, controlHandler),
                        bridge,
                        controlHandler::handOverIf);
        this.localKey = localKeyOf();
        KeyRequests.register(peers, localKey);
        this.stack = stackFor(controlHandler);
        this.watches = watchesOf(controlHandler);
        this.roles = databases.roleWatch(watches, escalation, this::offer, controlHandler);
        escalation.beforeTakeover(_ -> roles.queryCache().beforeTakeover());
        this.reports = reportsOf();
        this.listeners = listenersOf(controlHandler, lease);
        this.members =
                new MemberInstaller(
                        new MemberInstaller.Parts(
                                () -> this.settings,
                                this::useMembers,
                                stack,
                                bridge,
                                this::stop,
                                notices));
        this.reload = new ConfigReload(options, notices, () -> this.settings, this::take, members);
        this.interfaces =
                new InterfaceMonitor(
                        settings.vip().monitoredInterfaces(),
                        vip.local() ? vip.address() : Optional.empty(),
                        this::networkChanged);
    }

    /// The role watch does not exist yet when this is called.
    private Watches watchesOf(ControlHandler controlHandler) {
        return new Watches(
                () -> this.settings,
                escalation,
                stack,
                () ->
                        clusterNow()
                                .thenApply(now ->
                                        SiteView.of(now, databases.members().local().installed())),
                peerReports,
                controlHandler::handOver,
                () -> roles.reviewNow(),
                notices);
    }

    /// Empty without `manage_replication`.
    private Optional<AvailabilityReport> recordAvailability() {
        NodeId local = settings.cluster().localId();
        return databases
                .observer(
                        node -> stack.lifecheck().silence(node),
                        node -> !pools.isUp(node, local).orElse(true))
                .map(observer -> nodeHistory.recordAvailability(() -> settings, observer, peers));
    }

    private NodeListeners listenersOf(ControlHandler controlHandler, HeldLease lease) {
        StatusPages pages =
                new StatusPages(
                        reports::cluster,
                        reports::status,
                        reports::metrics,
                        new ExplanationCache(nodeHistory.takeoverReport()::explain),
                        nodeHistory.history()::entries,
                        recordAvailability());
        return NodeListeners.of(
                stack,
                controlServer(settings, controlHandler),
                new HttpEndpoint(loops.operators(), pages.byPath(), pages.feeds()),
                settings.control().httpListen(),
                settings.control().leaderListen().map(at -> leaderPort(at, lease)),
                settings.databaseCheckListen().flatMap(this::databaseChecks),
                notices);
    }

    /// The watches do not exist yet when this is called.
    private DatabaseServices.Node nodeForDatabases(Members stored, ControlHandler control) {
        NodeCondition condition =
                new NodeCondition(
                        () -> !pools.said().orElse(true),
                        () -> watches.eligibility().objection(),
                        () -> watches.drift().lastingProblems(),
                        new DiskReserve(settings.control().stateDirectory())::problem,
                        bridge::quarantined);
        return new DatabaseServices.Node(
                options,
                () -> this.settings,
                clock,
                this::offer,
                this::clusterNow,
                peers,
                condition,
                stored,
                next -> members.apply(next),
                () -> stack.highestTerm(),
                () -> stack.promisedUntil().since(clock.get()),
                () -> reload,
                () -> control.answer(new ControlRequest.Switchover(OptionalInt.empty())),
                notices);
    }

    private LocalKey localKeyOf() {
        return new LocalKey(
                new LocalKey.Node(
                        options.files(),
                        () -> this.settings,
                        this::reload,
                        databases.rolePassword(),
                        notices));
    }

    static Duration escalationLimit(WatchdogSettings settings) {
        return Durations.times(settings.vip().commandTimeout(), ESCALATION_COMMANDS);
    }

    static boolean hasLeases(WatchdogSettings settings) {
        return settings.peers().protocol() == WatchdogSettings.Protocol.V4
                && settings.cluster().lease().isPresent();
    }

    private LeaderPort leaderPort(Endpoint at, HeldLease lease) {
        return new LeaderPort(
                loops.operators(),
                new InetSocketAddress(at.host(), at.port()),
                () -> lease.get().isPresent() && escalation.isServing());
    }

    private Optional<NodeListeners.Checks> databaseChecks(Endpoint at) {
        return databases.checkPort(loops).map(port -> NodeListeners.Checks.of(port, at, notices));
    }

    private NodeReports reportsOf() {
        return new NodeReports(
                options,
                () -> this.settings,
                stack,
                nodeHistory,
                figures,
                bridge,
                suspects,
                pools,
                watches,
                new ClientProbe(
                        new DatabaseDriver.Secrets(options.keyFile(), options.pcpPassfile())),
                vip.method(),
                escalation,
                databases,
                roles);
    }

    /// The path of the control socket for these settings.
    public static Path controlSocketOf(WatchdogSettings settings) {
        return ControlSocketPath.of(
                settings.control().directory(), settings.cluster().localAddress().wdPort());
    }

    /// Opens the listeners and starts to take part in the cluster.
    ///
    /// @throws StartupFailure if a listener cannot be opened; the node then ends by itself, see [#await]
    public void start() throws StartupFailure {
        try {
            open();
        } catch (StartupFailure failure) {
            startFailed = true;
            if (stack.loop().isAlive()) {
                stop(NOT_STARTED);
            } else {
                end(1, NOT_STARTED);
            }
            throw failure;
        }
    }

    private void open() throws StartupFailure {
        vip.requireUsable();
        OwnAddress.require(settings);
        LocalMember member = databases.members().local();
        databases.members().register(requestChannel());
        try {
            if (member.installed().isStored()) {
                members.apply(member.installed());
            }
            listeners.open(settings);
        } catch (IOException inTheWay) {
            throw StartupFailure.of(String.valueOf(inTheWay.getMessage()));
        }
        Task<Boolean> consulted =
                Task.run(
                        "members-consult",
                        () -> databases.members().changes().ifPresent(member::consult));
        listeners.keepSockets(loops.operators());
        bridge.open();
        // Only after the listeners are open: they prove that no other daemon of this node runs,
        // which could own the virtual IP that is removed here.
        nodeHistory.open();
        restart.clear();
        databases.open();
        Duration vipStays = takeOnOrRemoveVip();
        if (vipStays.isZero()) {
            // A leader that has just restarted had the majority a moment ago.
            consulted.join();
        }
        members.requireMembership();
        watches.observe(member.siteWait());
        stack.start(vipStays);
        member.started();
        databases.fencing().coreStarted();
        databases.follower().use(settings);
        guards.whyMayLinger(vip).ifPresent(this::sayThatAddressMayLinger);
        offer(new Event.AddressMayOverlap(escalation.mayOverlap()));
        InterfaceReport network = interfaces.start();
        if (network.condition() != InterfaceCondition.USABLE) {
            networkChanged(network);
        }
        try {
            stack.lifecheck().start();
            members.started();
        } catch (IOException inTheWay) {
            throw StartupFailure.of(String.valueOf(inTheWay.getMessage()));
        }
        if (settings.peers().protocol() == WatchdogSettings.Protocol.V4) {
            // Natives after 4.7 tell it, and their pcp_watchdog_info shows it.
            offer(
                    new Event.LifecheckReported(
                            settings.cluster().localId(),
                            LifecheckStatus.STARTED,
                            "the life check runs"));
        }
        peers.start();
        bridge.start();
        databases.start();
        localKey.start();
        watches.start();
        roles.start();
        escalation.standBy();
    }

    /// Deals with the virtual IP that an earlier process has left here.
    ///
    /// @return how long it may stay here; zero if it is gone
    private Duration takeOnOrRemoveVip() throws StartupFailure {
        var inherited =
                new InheritedVip(
                        vip, restartNote, hasLeases(settings), settings.vip().commandTimeout());
        try {
            InheritedVip.Found found = inherited.find();
            nodeHistory.tell(found.removed());
            if (!found.rest().isZero()) {
                escalation.inherit();
            }
            return found.rest();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw StartupFailure.of("interrupted");
        }
    }

    /// Waits until the node has joined its cluster, with the limits of [JoinWait].
    void awaitJoin() {
        new JoinWait(this::clusterNow, databases.fencing()::lacksPermit).await();
    }

    /// Lets the next node restart.
    void startCompleted() {
        turns.joined();
    }

    /// Waits for the end of the node and returns the process's exit code.
    public int await() throws InterruptedException {
        try {
            return exitCode.get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Stops the node in order: hands leadership over, tells the peers, releases the virtual IP. If the service manager is
    /// about to start it again, the virtual IP stays here instead, where that is safe. A restart first waits for those of other nodes.
    /// Returns at once; see [#await].
    public void stop(String reason) {
        if (stopWanted) {
            return;
        }
        stopWanted = true;
        stopListener.run();
        notices.tell("STOP", NoticeLevel.INFO, "stopping: " + reason);
        if (restart.isSet() && hasLeases(settings)) {
            onOwnThread(
                    "restart-turn",
                    () -> {
                        try {
                            boolean _ = turns.take(RestartTurns.LIMIT);
                        } finally {
                            stopCore(reason);
                        }
                    });
        } else {
            stopCore(reason);
        }
    }

    private void stopCore(String reason) {
        CompletableFuture.delayedExecutor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> end(1, "the orderly stop did not end in time"));
        boolean comesBack = restart.isSet() && escalation.mayBeLeft();
        if (!offer(
                comesBack
                        ? new Event.RestartRequested(reason)
                        : new Event.ShutdownRequested(reason))) {
            end(1, "the core no longer accepts events");
        }
    }

    /// Completes when the core and the bridge respond, both of which a failover needs; the systemd watchdog uses it. It also
    /// asks for a worker thread, so that the core notices a lack of threads before a failover does.
    public CompletableFuture<?> pulse() {
        boolean _ = Task.tryRun("pulse", 1, () -> {});
        return stack.snapshot().thenCombine(bridge.pulse(), (snapshot, _) -> snapshot);
    }

    /// Sets the listener that is called when an orderly stop begins. It replaces the previous one.
    public void onStop(Runnable listener) {
        stopListener = listener;
    }

    /// Reads the configuration again and applies what can change at run time.
    public ControlAnswer reload() {
        return reload.run();
    }

    /// Reports, until the next successful reload, that the node runs with its last good configuration because of this error.
    void reportInvalidConfiguration(ConfProblem error) {
        reload.reportFallback(error);
    }

    /// Releases the virtual IP when the process ends in any other way (shutdown hook).
    public void releaseNow() {
        var _ = releaseAddresses();
    }

    /// Releases both addresses side by side, because either release may wait for a command or for AWS.
    ///
    /// @return whether they are gone
    private boolean releaseAddresses() {
        Optional<PrimaryAddress> primaryAddress = databases.primaryAddress();
        if (primaryAddress.isEmpty()) {
            return escalation.close(FORCED_RELEASE_TIMEOUT);
        }
        var primary = new CompletableFuture<Boolean>();
        boolean comesBack = restart.isSet();
        onOwnThread(
                "end-primary-address",
                () -> {
                    try {
                        primary.complete(
                                primaryAddress.get().release(comesBack, FORCED_RELEASE_TIMEOUT));
                    } finally {
                        primary.complete(false);
                    }
                });
        boolean released = escalation.close(FORCED_RELEASE_TIMEOUT);
        return primary.join() && released;
    }

    private void take(WatchdogSettings next, VipWiring wiring) {
        boolean vipChanged = !next.vip().equals(settings.vip());
        settings = next;
        LogSetup.nameHosts(ClusterHosts.of(next));
        LogSetup.useLevel(next.log().level().name());
        if (vipChanged) {
            escalation.use(guarded(wiring), escalationLimit(next));
        }
        LifecheckWiring.reload(stack.lifecheck(), next, options);
        bridge.gate().use(next);
        watches.use(next);
        databases.follower().use(next);
        databases.primaryAddress().ifPresent(PrimaryAddress::reloaded);
        stack.use(next);
    }

    private void useMembers(WatchdogSettings next) {
        settings = next;
        LogSetup.nameHosts(ClusterHosts.of(next));
        stack.use(next);
    }

    private void retire(VirtualIp former) {
        watches.drift().retire(former);
    }

    private ProtocolStack stackFor(ControlHandler controlHandler) throws StartupFailure {
        StackParts parts =
                new StackParts(
                        options,
                        clock,
                        loops.peers(),
                        new EffectRouter.Drivers(
                                escalation,
                                bridge.effects(),
                                bridge.gate(),
                                databases.fencing(),
                                controlHandler,
                                reason -> end(stopWanted ? 0 : 1, reason)),
                        nodeHistory,
                        peerReports,
                        pools,
                        suspects,
                        new EffectRouter.Watchers(notices, nodeHistory.takeovers(), figures),
                        this::fault);
        return switch (settings.peers().protocol()) {
            case V3 -> new LegacyStack(settings, parts);
            case V4 -> new ModernStack(settings, parts);
        };
    }

    private CompletableFuture<byte[]> askPeer(NodeId peer, byte[] question) {
        return stack.ask(peer, question);
    }

    private List<NodeId> reachablePeers() {
        return CoreAnswers.await(clusterNow()).map(PeerRequests::reachableIn).orElse(List.of());
    }

    private RequestChannel requestChannel() {
        return stack.requestChannel();
    }

    private CompletableFuture<ClusterSnapshot> clusterNow() {
        return stack.snapshot();
    }

    private void commandsRan(DatabaseEventId id) {
        stack.commandsRan(id);
    }

    boolean offer(Event event) {
        return stack.offer(event);
    }

    private EscalationRunner.Setup guarded(VipWiring wiring) {
        return new EscalationRunner.Setup(wiring, guards.of(wiring, this::addressMayLinger));
    }

    private void addressMayLinger(boolean lingers) {
        LOG.debug("the virtual IP may stay here when this process is killed: {}", lingers);
        offer(new Event.AddressMayLinger(lingers));
    }

    private void sayThatAddressMayLinger(String reason) {
        addressMayLinger(true);
        if (vip.local() && VipGuards.lackIp()) {
            LOG.warn(
                    "if this process is killed, its virtual IP stays until the lease ends, and another node"
                            + " waits for that: {}",
                    reason);
        } else if (guards.service().isEmpty()) {
            LOG.warn(
                    "whatever kills this process may also kill the guard of its virtual IP: {}. The address then"
                            + " stays until its lease ends, and another node waits for that"
                            + " (docs/failover/safety.md)",
                    reason);
        }
    }

    private void networkChanged(InterfaceReport report) {
        boolean vipPresent = vip.local() ? report.vipPresent() : escalation.isHeld();
        LOG.debug("network: {}", report.detail());
        NetworkCondition condition =
                switch (report.condition()) {
                    case USABLE -> NetworkCondition.USABLE;
                    case NO_MONITORED_INTERFACE -> NetworkCondition.NO_MONITORED_INTERFACE;
                    case NO_ADDRESS -> NetworkCondition.NO_ADDRESS;
                };
        offer(new Event.NetworkReported(condition, report.addressAdded(), vipPresent));
    }

    private void fault(Throwable fault) {
        onOwnThread(
                "fault",
                () -> {
                    LOG.error("the core failed; releasing the virtual IP", fault);
                    nodeHistory.history().add("FATAL_FAULT", NoticeLevel.ERROR, fault.toString());
                    try {
                        faultDump.begin(reports::dump);
                    } finally {
                        end(1, "fault: " + fault);
                    }
                });
    }

    private void end(int code, String reason) {
        if (ending.compareAndSet(false, true)) {
            onOwnThread("end", () -> shutDown(code, reason));
        }
    }

    /// Uses the calling thread if the operating system refuses a new one, because the node must end in that case, too.
    private static void onOwnThread(String name, Runnable work) {
        try {
            Thread.ofPlatform().name(name).start(work);
        } catch (OutOfMemoryError _) {
            work.run();
        }
    }

    private void shutDown(int code, String reason) {
        int result = 1;
        try {
            // StartupRetry logs the reason of repeated failures, so it is not logged again here.
            LOG.atLevel(startFailed ? Level.DEBUG : Level.INFO).log("ending: {}", reason);
            stack.loop().end();
            if (stopWanted && !restart.isSet() && !members.isRemoved()) {
                databases.fencing().release();
            }
            boolean released = releaseAddresses();
            CloseAll.run(
                    roles::close,
                    watches::close,
                    localKey::close,
                    escalation.vip()::close,
                    stack.lifecheck()::close,
                    interfaces::close,
                    bridge::close,
                    databases::close,
                    listeners::close,
                    members::close,
                    nodeHistory::close,
                    faultDump::close);
            loops.close();
            result = released ? code : 1;
        } finally {
            exitCode.complete(result);
        }
    }

    private ControlServer controlServer(WatchdogSettings all, ControlHandler controlHandler) {
        return new ControlServer(
                loops.operators(), controlSocketOf(all), all.control().group(), controlHandler);
    }

    /// Carries out the commands of operators and of pgpool's hooks. It is made before the parts that it uses.
    private final class OperatorCommands implements ControlHandler.Services, BridgedPool.Orders {
        @Override
        public CompletableFuture<String> statusJson() {
            return reports.status().thenApply(StatusDocument::toJson);
        }

        @Override
        public ClusterHosts hosts() {
            return ClusterHosts.of(settings);
        }

        @Override
        public boolean offer(Event event) {
            return stack.offer(event);
        }

        @Override
        public LeaderChoice chooseLeader(Optional<NodeId> wanted, boolean automatic) {
            return roles.choose(wanted, automatic);
        }

        @Override
        public Duration recoveryTimeout() {
            return settings.bridge().failover().recoveryTimeout();
        }

        @Override
        public Optional<String> unguardedPools() {
            return settings.bridge().clusteringMode().isReplicatedByPgpool()
                    ? CoreAnswers.await(clusterNow()).flatMap(UnguardedPools::find)
                    : Optional.empty();
        }

        @Override
        public EventHistory history() {
            return nodeHistory.history();
        }

        @Override
        public ParameterReport parameters() {
            return databases.parameters();
        }

        @Override
        public CompletionStage<ControlAnswer> backendErrors() {
            return nodeHistory.backendErrors().collect();
        }

        @Override
        public ControlAnswer explain(ControlRequest.Explain request) {
            return nodeHistory.takeoverReport().explain(request);
        }

        @Override
        public ControlAnswer explainPrimary() {
            return nodeHistory.takeoverReport().explainPrimary();
        }

        @Override
        public ControlAnswer examine(ControlRequest.Doctor request) {
            return reports.examine(request);
        }

        @Override
        public ControlAnswer database(Order order) {
            return databases.carryOut(order);
        }

        @Override
        public ControlAnswer changeKey(ControlRequest.ChangeKey request) {
            return CoreAnswers.await(clusterNow())
                    .map(now ->
                            new KeyChange(
                                            settings,
                                            now,
                                            peers,
                                            databases.members().local().expelledHosts())
                                    .run(request))
                    .orElseGet(() -> ControlAnswer.failed("the node is stopping or overloaded"));
        }

        @Override
        public MemberReply members(MemberRequest request) {
            return databases.members().answerOperator(request);
        }

        @Override
        public ControlAnswer configure(ControlRequest.Configure request) {
            return databases.configuration().run(request);
        }

        @Override
        public ControlAnswer configure(ControlRequest.Service request) {
            return databases.configuration().run(request);
        }

        @Override
        public ControlAnswer reload() {
            return reload.run();
        }

        @Override
        public ControlAnswer dump() {
            return reports.dump();
        }

        @Override
        public void stop(String reason) {
            Daemon.this.stop(reason);
        }

        @Override
        public CompletionStage<ControlAnswer> notice(HookNotice notice) {
            return bridge.notice(notice);
        }
    }
}
