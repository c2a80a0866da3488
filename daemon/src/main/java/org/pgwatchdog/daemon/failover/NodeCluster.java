package org.pgwatchdog.daemon.failover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.access.ClientHold;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.pool.PoolBridge;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.peer.PendingReply;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestFailure.Reason;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.placement.SwitchoverHandover;
import org.pgwatchdog.daemon.record.RecordMembers;
import org.pgwatchdog.daemon.restart.RestartMark;
import org.pgwatchdog.database.MaintenanceMarker;
import org.pgwatchdog.replication.EvidenceSource;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.PromotionEvent;
import org.pgwatchdog.replication.PromotionSummary;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.member.DaemonCluster;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.RecordCopy;

/// The cluster of watchdogs, as replication sees it from a running node. Thread-safe.
final class NodeCluster implements DaemonCluster, Nodes {
    private static final String CODE = "REPLICATION";

    /// How long it is believed which nodes are on a backend's host. A failover must not wait for a name server.
    private static final Duration HOSTS_AGE = Duration.ofMinutes(1);

    /// The node of a failed primary tells the leader at once that it has ended the server. A lost host has been silent for longer.
    private static final Duration HEARD = Duration.ofSeconds(1);

    /// How long clients wait for a switchover. If it takes longer they are refused, so that they can tell.
    private static final Duration SWITCHOVER_HOLD = Duration.ofSeconds(30);

    /// How long they wait for the local pgpool once the new primary is there.
    private static final Duration POOL_HOLD = Duration.ofSeconds(5);

    /// While an order with at least this time limit runs, the sender checks whether the receiver is lost.
    private static final Duration LONG_ORDER = Duration.ofMinutes(1);

    private final WatchdogSettings settings;
    private final ManagedReplication.Node node;
    private final PoolBridge bridge;
    private final ClientHold clients;
    private final ClusterObstacles obstacles;
    private final Duration heard;
    private final Maintenance maintenance;
    private final RestartNotices restarts = new RestartNotices(this, System::nanoTime);
    private final Map<Integer, Beside> beside = new ConcurrentHashMap<>();

    private final AtomicBoolean recordApplies = new AtomicBoolean();
    private volatile Optional<EvidenceSource> evidence = Optional.empty();
    private volatile Optional<SwitchoverHandover> handover = Optional.empty();
    private volatile Runnable beforePromotion = () -> {};

    private record Beside(Set<NodeId> nodes, long at) {}

    NodeCluster(
            WatchdogSettings settings,
            ManagedReplication.Node node,
            PoolBridge bridge,
            ClientHold clients) {
        this.clients = clients;
        this.heard = settings.timeoutFactor().applyTo(HEARD);
        this.obstacles = ClusterObstacles.of(settings);
        this.settings = settings;
        this.node = node;
        this.bridge = bridge;
        this.maintenance =
                new Maintenance(
                        new MaintenanceMarker(settings.control().stateDirectory()),
                        ReplicationWiring.serversOf(settings).values(),
                        this);
    }

    private Optional<Leadership> leadership() {
        return snapshot().map(Leadership::new);
    }

    private Optional<ClusterSnapshot> snapshot() {
        return CoreAnswers.await(node.snapshot().get());
    }

    @Override
    public ClusterView view() {
        return leadership().map(Leadership::view).orElse(ClusterView.OUT_OF_TOUCH);
    }

    @Override
    public boolean leads() {
        return leadership().filter(Leadership::isLocal).isPresent();
    }

    @Override
    public boolean mayFailOver() {
        return mayFailOver(settings.cluster().localId());
    }

    @Override
    public boolean hasLostLease() {
        return leadership().filter(Leadership::hasLostLease).isPresent();
    }

    @Override
    public long leaseTerm() {
        return leadership().map(Leadership::leaseTerm).orElse(0L);
    }

    /// Whether that node may carry out a failover now. A leader that was cut off or frozen may not.
    boolean mayFailOver(NodeId who) {
        return leadership().filter(now -> now.permitsFailoverBy(who)).isPresent();
    }

    @Override
    public boolean hasDaemon(int backend) {
        return node.settings().get().storesMembers()
                || snapshot()
                        .map(now ->
                                nodesBeside(backend).stream()
                                        .anyMatch(id -> Leadership.isPgwatchdog(now, id)))
                        .orElse(true);
    }

    @Override
    public boolean isHostAlive(int backend) {
        return snapshot().stream()
                .flatMap(now ->
                        nodesBeside(backend).stream().flatMap(id -> now.node(id.value()).stream()))
                .filter(one -> one.reachable() && one.kind() == NodeSnapshot.Kind.PGWATCHDOG)
                .anyMatch(one -> one.lastHeard().orElse(Duration.ZERO).compareTo(heard) < 0);
    }

    @Override
    public Optional<String> failoverObstacle(int primary, boolean hostLost) {
        Set<NodeId> lost = new TreeSet<>(hostLost ? nodesBeside(primary) : Set.of());
        // A member without a vote is as good as lost for the quorum.
        storedMembers()
                .ifPresent(all ->
                        nodes().stream()
                                .filter(id -> !all.voters().contains(id.value()))
                                .forEach(lost::add));
        return snapshot().flatMap(now -> obstacles.find(now, primary, lost));
    }

    void setBeforePromotion(Runnable step) {
        beforePromotion = step;
    }

    @Override
    public void beforePromotion() {
        beforePromotion.run();
    }

    void useEvidence(EvidenceSource source) {
        evidence = Optional.of(source);
    }

    @Override
    public Optional<EvidenceSource> evidence() {
        return evidence;
    }

    /// The nodes on the host of this backend. Only the first call waits for a name server.
    Set<NodeId> nodesBeside(int backend) {
        WatchdogSettings current = node.settings().get();
        if (current.storesMembers() && backend >= 0) {
            return Set.of(NodeId.of(backend));
        }
        if (backend < 0 || backend >= settings.bridge().backends().size()) {
            return Set.of();
        }
        Beside known = beside.get(backend);
        if (known == null) {
            return lookUp(backend, Set.of());
        }
        if (System.nanoTime() - known.at() > HOSTS_AGE.toNanos()
                && beside.replace(backend, known, new Beside(known.nodes(), System.nanoTime()))) {
            Task.run("backend-host", () -> lookUp(backend, known.nodes()));
        }
        return known.nodes();
    }

    private Set<NodeId> lookUp(int backend, Set<NodeId> before) {
        Set<NodeId> found =
                BackendHosts.nodesBeside(settings.bridge().backends().get(backend), settings);
        Set<NodeId> nodes = found.isEmpty() ? before : found;
        beside.put(backend, new Beside(nodes, System.nanoTime()));
        return nodes;
    }

    @Override
    public Optional<Reply> send(Order order) {
        return send(order, Terms.NONE);
    }

    @Override
    public Optional<Reply> send(Order order, Terms terms) {
        Optional<ClusterSnapshot> now = snapshot();
        if (now.isEmpty()) {
            return Optional.empty();
        }
        List<NodeId> nodes = new ArrayList<>(nodesBeside(order.backend()));
        if (order.kind().isForLeader()
                || (order.kind() == Order.Kind.REJOIN && !hasDaemon(order.backend()))) {
            nodes = now.get().leader().stream().toList();
        }
        Optional<Reply> unanswered = Optional.empty();
        for (NodeId id : nodes) {
            if (id.equals(now.get().local()) || !Leadership.isPgwatchdog(now.get(), id)) {
                continue;
            }
            try {
                return Optional.of(
                        await(
                                node.peers()
                                        .send(
                                                id,
                                                OrderJson.REQUEST,
                                                new OrderJson.Request(order, terms)),
                                order));
            } catch (RequestFailure e) {
                if (e.reason() == Reason.INTERRUPTED) {
                    return failed(order, e);
                }
                // If no node has accepted the order, the caller reaches the database by SQL.
                if (e.reason() != Reason.NOT_CONNECTED && e.reason() != Reason.EMPTY_REPLY) {
                    unanswered = failed(order, e);
                }
            }
        }
        return unanswered;
    }

    @Override
    public Optional<Reply> ask(NodeId id, Order order) {
        return replyTo(
                order, node.peers().send(id, OrderJson.REQUEST, new OrderJson.Request(order)));
    }

    @Override
    public List<Reply> askOthers(Order order) {
        List<NodeId> others =
                nodes().stream().filter(id -> !isLocal(id) && isReachable(id)).toList();
        return node.peers().askAll(others, OrderJson.REQUEST, new OrderJson.Request(order)).stream()
                .flatMap(pending -> replyTo(order, pending).stream())
                .toList();
    }

    private Optional<Reply> replyTo(Order order, PendingReply<Reply> pending) {
        try {
            return Optional.of(await(pending, order));
        } catch (RequestFailure e) {
            return e.reason() == Reason.EMPTY_REPLY ? Optional.empty() : failed(order, e);
        }
    }

    private static Optional<Reply> failed(Order order, RequestFailure failure) {
        return Optional.of(Reply.failed(order.backend(), String.valueOf(failure.getMessage())));
    }

    /// The reply has its own time limit, but an operator should not wait minutes for a host that has lost power.
    private Reply await(PendingReply<Reply> pending, Order order) throws RequestFailure {
        boolean isPlanned =
                !order.kind().isOfFailover()
                        && order.kind().totalLimit().compareTo(LONG_ORDER) >= 0;
        return isPlanned ? pending.awaitUnless(this::isLost) : pending.await();
    }

    private boolean isLost(NodeId id) {
        return snapshot()
                .flatMap(now -> now.node(id.value()))
                .filter(one -> !one.reachable())
                .isPresent();
    }

    @Override
    public Set<NodeId> besidePrimary() {
        return nodesBeside(view().primary());
    }

    @Override
    public List<NodeId> nodes() {
        return Stream.concat(
                        Stream.of(settings.cluster().localId()),
                        node.settings().get().cluster().remotes().stream().map(one -> one.id()))
                .toList();
    }

    private Optional<Members> storedMembers() {
        return node.member().map(MemberNode::installed).filter(Members::isStored);
    }

    @Override
    public int voters() {
        return storedMembers()
                .map(all -> Math.min(all.voters().size(), all.formerVoters().size()))
                .orElseGet(() -> nodes().size());
    }

    @Override
    public boolean mayBeAtInactiveSite() {
        // The wait ends only after the members of the active site have been installed.
        return node.member()
                .filter(own ->
                        own.awaitsOtherSite() || own.installed().is(own.id(), Member.Stage.REMOTE))
                .isPresent();
    }

    @Override
    public boolean isLocal(NodeId id) {
        return id.equals(settings.cluster().localId());
    }

    @Override
    public boolean isReachable(NodeId id) {
        return isLocal(id)
                || snapshot()
                        .flatMap(now -> now.node(id.value()))
                        .filter(one ->
                                one.reachable() && one.kind() == NodeSnapshot.Kind.PGWATCHDOG)
                        .isPresent();
    }

    Maintenance maintenance() {
        return maintenance;
    }

    @Override
    public boolean isRestarting() {
        return RestartMark.of(System.getenv()).isSet();
    }

    @Override
    public boolean isInMaintenance() {
        return maintenance.isOn();
    }

    @Override
    public Optional<String> setAttached(int backend, boolean attached) {
        FailoverRequest request =
                attached
                        ? new FailoverRequest(
                                FailoverKind.FAILBACK, FailoverRequest.CONFIRMED, List.of(backend))
                        : new FailoverRequest(
                                FailoverKind.DEGENERATE,
                                FailoverRequest.CONFIRMED
                                        | FailoverRequest.SWITCHOVER
                                        | FailoverRequest.AUTOMATIC,
                                List.of(backend));
        return refusal(bridge.order(request, "manage_replication"));
    }

    @Override
    public void promoted(int backend) {
        bridge.offer(new BridgeEvent.Promoted(backend));
    }

    @Override
    public void primaryRecorded(long version, int backend) {
        node.core().accept(new Event.PrimaryRecorded(0, version, backend, List.of()));
    }

    @Override
    public void primaryChanges(long version) {
        primaryRecorded(version, Event.PrimaryRecorded.CHANGING);
    }

    @Override
    public void recordApplies(boolean applies) {
        if (recordApplies.getAndSet(applies) != applies) {
            bridge.offer(new BridgeEvent.RecordApplies(applies));
        }
    }

    @Override
    public void overruleWitnessIf(BooleanSupplier commitsAreLocal) {
        leadership().flatMap(now -> now.overrulingWitness(commitsAreLocal)).ifPresent(node.core());
    }

    void useHandover(SwitchoverHandover given) {
        handover = Optional.of(given);
    }

    @Override
    public boolean leaderFollowsPrimary() {
        return handover.filter(SwitchoverHandover::isOn).isPresent();
    }

    @Override
    public boolean handOverForSwitchover(int old, int successor) {
        return handover.filter(one -> one.handOver(old, successor)).isPresent();
    }

    @Override
    public boolean takeOverSwitchover(int old, int successor) {
        return handover.filter(one -> one.takeOver(old, successor, nodesBeside(old))).isPresent();
    }

    @Override
    public Optional<String> switchOver(int successor) {
        // The clients may have been waiting since this node took the switchover over.
        clients.extend(SWITCHOVER_HOLD);
        clients.holdAfterLogins(SWITCHOVER_HOLD);
        Optional<String> refusal = refusal(bridge.switchOver(successor));
        clients.releaseWithin(refusal.isPresent() ? Duration.ZERO : POOL_HOLD);
        return refusal;
    }

    @Override
    public void shutdownProgressed(int backend) {
        node.core().accept(new Event.ShutdownProgressed(backend));
    }

    @Override
    public boolean isChangingBackends() {
        return bridge.isChangingBackends();
    }

    @Override
    public boolean isReplacingPrimary() {
        return bridge.isReplacingPrimary();
    }

    @Override
    public boolean isResumingFailover() {
        return bridge.isResumingFailover();
    }

    @Override
    public boolean isPoolBehind() {
        return bridge.isPoolBehind();
    }

    RestartNotices restarts() {
        return restarts;
    }

    /// Only maintenance mode keeps the nodes of an earlier release from replacing the primary.
    @Override
    public Reply leadRestart(int backend, Supplier<Reply> step) {
        return restarts.begin(backend) ? holdingClients(step) : inMaintenance(step);
    }

    @Override
    public Reply announceRestart(int backend, Supplier<Reply> step) {
        return restarts.repeatDuring(backend, step);
    }

    private Reply holdingClients(Supplier<Reply> step) {
        clients.holdAfterLogins(SWITCHOVER_HOLD);
        try {
            return step.get();
        } finally {
            clients.releaseWithin(Duration.ZERO);
        }
    }

    @Override
    public Reply inMaintenance(Supplier<Reply> step) {
        if (!nodes().stream().allMatch(this::isReachable)) {
            return Reply.failed(
                    -1,
                    "a restart of the primary without a switchover needs all nodes to be running");
        }
        Reply result = maintenance.setEverywhere(true, false);
        if (result.succeeded()) {
            result = holdingClients(step);
        }
        Reply ended = maintenance.setEverywhere(false, false);
        return result.succeeded() && !ended.succeeded()
                ? Reply.failed(-1, "maintenance mode is still on: " + ended.failure())
                : result;
    }

    /// The bridge answers within its own limit.
    private static Optional<String> refusal(CompletionStage<PoolBridge.Answer> coming) {
        PoolBridge.Answer answer = coming.toCompletableFuture().join();
        return answer.done() ? Optional.empty() : Optional.of(answer.text());
    }

    @Override
    public List<RecordMember> recordMembers() {
        return node.records().all(RecordMembers.pgwatchdogsIn(snapshot()));
    }

    @Override
    public Optional<MemberNode> memberNode() {
        return node.member();
    }

    @Override
    public RecordCopy localRecord() {
        return localFullRecord().base();
    }

    @Override
    public FullCopy localFullRecord() {
        return node.records().local();
    }

    @Override
    public void recordEvent(PromotionEvent code, String text) {
        node.notices().tell(code.name(), NoticeLevel.INFO, text);
    }

    @Override
    public void recordPromotion(PromotionSummary summary, boolean commitsKept, String text) {
        node.notices().tell(summary, commitsKept, text);
    }

    @Override
    public void tell(boolean warning, String text) {
        node.notices().tell(CODE, warning ? NoticeLevel.WARN : NoticeLevel.INFO, text);
    }
}
