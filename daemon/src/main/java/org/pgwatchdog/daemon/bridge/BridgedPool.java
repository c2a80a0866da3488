package org.pgwatchdog.daemon.bridge;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.access.ClientHold;
import org.pgwatchdog.bridge.access.PcpPool;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.engine.BackendChange;
import org.pgwatchdog.bridge.engine.BridgeEngine;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.EngineSettings;
import org.pgwatchdog.bridge.engine.HookCall;
import org.pgwatchdog.bridge.engine.PoolNotice;
import org.pgwatchdog.bridge.health.BackendReplication;
import org.pgwatchdog.bridge.health.SlownessEvidence;
import org.pgwatchdog.bridge.pcp.PcpAccepted;
import org.pgwatchdog.bridge.pcp.PcpDesk;
import org.pgwatchdog.bridge.pcp.PcpServer;
import org.pgwatchdog.bridge.pool.HookAccess;
import org.pgwatchdog.bridge.pool.PoolAccess;
import org.pgwatchdog.bridge.pool.PoolBridge;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.message.IpcRequest;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolRole;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.failover.HostFailureDetector;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.replication.SlowServers;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.wire.pcp.PcpNode;

/// The local pgpool of a node with an active bridge. It passes the core's effects to the bridge. The methods of
/// [LocalPool] are called on the core's thread and never block.
public final class BridgedPool implements LocalPool, HostFailureDetector.Listener, AutoCloseable {
    /// How long clients wait for the successor of a dead primary, instead of being refused.
    private static final Duration FAILOVER_HOLD = Duration.ofSeconds(2);

    /// The number of no IPC client, so that the core's reply is discarded.
    private static final long NO_CLIENT = -1;

    private final BackendStatusCache ledger = new BackendStatusCache(InstantSource.system());
    private final BridgeParts parts;
    private final PoolAccess pool;
    private final ClientHold clients;
    private final PoolBridge bridge;
    private final DatabaseDriver databases;
    private final PoolOrders orders;
    private final Optional<PcpServer> pcpServer;
    private final Predicate<Event> core;
    private final boolean looks;
    private final boolean primaryOnly;
    private final HostFailureDetector hostFailures;
    private volatile Optional<ManagedReplication> replication = Optional.empty();
    private volatile Runnable primarySilent = () -> {};

    /// What the bridge needs from its node.
    ///
    /// @param core gives the core an event; false if the core refuses it
    /// @param snapshot returns the core's snapshot
    /// @param clock the core's clock
    /// @param commandsRan is told when the operator's commands for an event have run
    public record Node(
            Predicate<Event> core,
            Consumer<DatabaseEventId> commandsRan,
            Supplier<CompletableFuture<ClusterSnapshot>> snapshot,
            Supplier<MonotonicTime> clock,
            NoticeLog notices,
            Orders orders) {}

    /// Commands of other nodes for this daemon.
    public interface Orders {
        ControlAnswer reload();

        void stop(String reason);
    }

    public BridgedPool(WatchdogSettings settings, DatabaseDriver.Secrets secrets, Node node) {
        this.parts = new BridgeParts(settings, secrets);
        this.clients = parts.clientHold();
        this.pool = parts.pool(clients);
        this.core = node.core();
        this.looks = parts.reachesPool();
        this.primaryOnly = settings.poolUsesPrimaryOnly();
        this.databases =
                new DatabaseDriver(
                        settings,
                        secrets,
                        ledger,
                        new BackendWarnings(node.notices()),
                        BuiltInPeers.of(settings, node.snapshot()));
        this.bridge =
                new PoolBridge(
                        engine(settings, parts.engine()),
                        new PoolBridge.Accesses(pool, databases, parts.hooks()),
                        settings.replication().managed()
                                ? Optional.of(this::prepare)
                                : Optional.empty(),
                        new CoreLink(node, ledger, this::withdrawDuringRestart),
                        node.clock(),
                        settings.bridge().pollInterval());
        this.orders = new PoolOrders(parts.pcp(), node.notices(), node.orders());
        this.hostFailures = new HostFailureDetector(settings, node.snapshot(), this);
        this.pcpServer =
                settings.bridge()
                        .pcpListen()
                        .map(at ->
                                new PcpServer(
                                        new InetSocketAddress(at.host(), at.port()),
                                        settings.bridge().pcpConf(),
                                        new PcpService(
                                                parts::current,
                                                bridge,
                                                ledger,
                                                databases,
                                                new PoolNodes(parts.pcp()),
                                                node.snapshot(),
                                                this::objectionToSwitchover,
                                                command -> onAllNodes(command, settings)),
                                        () -> toolsOf(pool)));
    }

    /// As with the built-in watchdog, the other nodes do not confirm the command.
    private CompletionStage<PcpDesk.Reply<PcpAccepted>> onAllNodes(
            ClusterCommand command, WatchdogSettings settings) {
        boolean isSent =
                settings.peers().protocol() == WatchdogSettings.Protocol.V4
                        && core.test(
                                new Event.IpcRequested(NO_CLIENT, new IpcRequest.Command(command)));
        return isSent
                ? orders.runForClient(command)
                : CompletableFuture.completedFuture(
                        new PcpDesk.Reply.Declined<>(
                                "the command cannot be sent to the other nodes",
                                "this node is stopping or overloaded, or uses watchdog_protocol = '3'"));
    }

    private BridgeEngine engine(WatchdogSettings settings, EngineSettings forEngine) {
        var stored = new StoredBackendStatus(settings.control().stateDirectory());
        if (!settings.replication().managed()) {
            stored.discard();
            return new BridgeEngine(forEngine);
        }
        ledger.storeWith(stored::store);
        return settings.poolUsesPrimaryOnly()
                ? BridgeEngine.withPrimaryOnly(forEngine, stored.detached())
                : BridgeEngine.withManagedReplication(forEngine, stored.detached());
    }

    /// The vote is withdrawn and not delayed, because a failure during the restart says nothing about the time after it.
    private boolean withdrawDuringRestart(FailoverRequest request) {
        boolean postponed = replication.filter(it -> it.postpones(request)).isPresent();
        if (postponed) {
            bridge.offer(new BridgeEvent.BackendAnswers(request.backendIds().getFirst()));
        }
        return postponed;
    }

    private Optional<Trouble> objectionToSwitchover(int successor) {
        return replication.flatMap(managed -> managed.objectionToSwitchover(successor));
    }

    private HookAccess.Ending prepare(BackendChange change) {
        return replication.orElseThrow().prepare(change);
    }

    /// With `manage_replication`, this must be called before [#start]. The caller starts and closes the replication.
    public void useReplication(ManagedReplication managed) {
        replication = Optional.of(managed);
        ledger.onChange(managed::changed);
    }

    /// Applies a change of the members. Returns at once.
    public void changeMembers(WatchdogSettings next, Members members) {
        parts.use(next.bridge());
        hostFailures.use(next);
        bridge.offer(
                new BridgeEvent.MembersChanged(
                        members.ids(one -> !one.is(Member.Stage.REMOTE)), members.nextId()));
        databases.use(next.bridge());
    }

    /// Carries out changes of the backend status.
    public PoolBridge bridge() {
        return bridge;
    }

    /// Makes new clients of the local Pgpool-II wait.
    public ClientHold clients() {
        return clients;
    }

    /// The packet layout for the PCP tools of this host, which are installed with the local pgpool. That of 4.3 if
    /// pgpool cannot be asked.
    private static PcpNode.Layout toolsOf(PoolAccess pool) {
        return pool instanceof PcpPool asked ? asked.layout() : PcpNode.Layout.V4_3;
    }

    /// Opens the port for PCP tools.
    ///
    /// @throws IOException with one line that names the obstacle
    public void open() throws IOException {
        if (pcpServer.isPresent()) {
            pcpServer.get().start();
        }
    }

    /// Starts to monitor pgpool and the backends; returns at once.
    public void start() {
        clients.start();
        bridge.start(looks);
        databases.start(
                bridge::offer,
                () -> toolsOf(pool).tellsReasons(),
                replication.map(managed -> new Slowness(managed.slowServers())));
    }

    /// A slow standby is detached as before if Pgpool-II uses it, because it delays the login of every client.
    private final class Slowness implements SlownessEvidence {
        private final SlowServers servers;

        Slowness(SlowServers servers) {
            this.servers = servers;
        }

        @Override
        public void expectQuestion(int backend) {
            if (isTolerated(backend)) {
                servers.expectQuestion();
            }
        }

        @Override
        public boolean isOnlySlow(int backend) {
            return isTolerated(backend) && servers.isOnlySlow(backend);
        }

        @Override
        public boolean isMakingProgress(int backend) {
            return ledger.isPrimary(backend) && servers.isMakingProgress(backend);
        }

        private boolean isTolerated(int backend) {
            return primaryOnly || ledger.isPrimary(backend);
        }
    }

    /// Completes when the bridge's thread responds.
    public CompletableFuture<?> pulse() {
        return bridge.pulse();
    }

    /// Handles a report of the local pgpool's hook (`pgwatchdog notify`).
    public CompletionStage<PoolBridge.Answer> notice(PoolNotice notice) {
        if (notice.kind() != HookCall.Kind.FAILOVER || !ledger.isPrimary(notice.node())) {
            return bridge.notice(notice);
        }
        // Each client that comes meanwhile may cost pgpool a process, which it replaces only a
        // second later.
        clients.hold(FAILOVER_HOLD);
        return bridge.notice(notice)
                .whenComplete((_, _) -> Task.run("client-hold", clients::releaseAfterChange));
    }

    /// PostgreSQL of a backend does not run any more, though nobody has stopped it.
    public void serverDied(int backend, String reason) {
        bridge.offer(new BridgeEvent.ServerDied(backend, reason));
        if (ledger.isPrimary(backend)) {
            clients.hold(FAILOVER_HOLD);
        }
        replication.ifPresent(ManagedReplication::changed);
    }

    /// The host of a backend is gone: neither its watchdog nor PostgreSQL answers.
    @Override
    public void hostSilent(int backend) {
        if (ledger.isPrimary(backend)) {
            primarySilent.run();
        }
        bridge.offer(new BridgeEvent.HostSilent(backend));
    }

    @Override
    public void refused(int backend) {
        serverDied(backend, "PostgreSQL refuses connections");
    }

    /// Has a listener called when the primary's host is found silent, before this node votes against the primary.
    public void onPrimarySilent(Runnable listener) {
        primarySilent = listener;
    }

    /// Finds backends whose host is gone. The caller starts and closes it.
    public HostFailureDetector hostFailures() {
        return hostFailures;
    }

    /// How many bytes of the primary's log a backend has not replayed, from the last replication check.
    public OptionalLong lagBytes(int backend) {
        return databases
                .replicationOf(backend)
                .map(BackendReplication::delayBytes)
                .orElseGet(OptionalLong::empty);
    }

    public BackendStatusCache ledger() {
        return ledger;
    }

    @Override
    public void roleChanged(PoolRole role, Optional<BackendStatuses> known) {
        known.ifPresent(ledger::note);
        bridge.offer(new BridgeEvent.RoleChanged(role, known));
    }

    @Override
    public void sync(BackendStatuses statuses) {
        ledger.note(statuses);
        bridge.offer(new BridgeEvent.BookHeard(statuses));
    }

    @Override
    public void failoverAnswered(long ticket, FailoverResult result) {
        bridge.offer(new BridgeEvent.Answered(ticket, result));
    }

    @Override
    public void runFailover(FailoverOperation operation, Optional<Duration> resume) {
        bridge.offer(new BridgeEvent.RunFailover(operation, resume));
    }

    @Override
    public void followFailover(FailoverOperation operation) {
        bridge.offer(new BridgeEvent.FollowFailover(operation));
    }

    @Override
    public void reviewFailover(int primary) {
        Task.run(
                "failover-review",
                () -> {
                    Optional<String> objection =
                            replication.flatMap(managed -> review(managed.slowServers(), primary));
                    boolean _ =
                            core.test(new Event.FailoverReviewed(primary, objection.orElse("")));
                });
    }

    /// Nodes of earlier releases vote against a recovering primary after a fixed time.
    private Optional<String> review(SlowServers servers, int primary) {
        return databases.isStartingOrStopping(primary) && servers.isMakingProgress(primary)
                ? Optional.of("its crash recovery or shutdown is making progress")
                : servers.review(primary, databases.rejectsAllLogins(primary));
    }

    @Override
    public void resubmitQuarantined() {
        // The leader asks all nodes what they know of a backend that may have failed.
        hostFailures.lookEverywhere();
        bridge.offer(new BridgeEvent.ResubmitQuarantined());
    }

    @Override
    public void restoreQuarantined() {
        bridge.offer(new BridgeEvent.RestoreQuarantined());
    }

    @Override
    public void run(NodeId from, ClusterCommand command) {
        orders.run(from, command);
    }

    @Override
    public void close() {
        pcpServer.ifPresent(PcpServer::close);
        databases.close();
        bridge.close();
        clients.close();
    }
}
