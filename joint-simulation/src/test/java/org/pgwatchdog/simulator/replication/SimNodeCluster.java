package org.pgwatchdog.simulator.replication;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.failover.Leadership;
import org.pgwatchdog.replication.EvidenceSource;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.PromotionEvent;
import org.pgwatchdog.replication.PromotionSummary;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.member.DaemonCluster;
import org.pgwatchdog.replication.member.FullMember;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.RecordCopy;

/// Connects the replication of one daemon with its core, its bridge and the other nodes, as `NodeCluster` does. Times are
/// milliseconds.
record SimNodeCluster(SimDaemon daemon) implements DaemonCluster, EvidenceSource {
    /// How long a message can wait in a TCP connection, and still arrive.
    private static final long DELAY_MAX = 30_000;

    private static final long RESET_MAX = 10_000;
    private static final long RECORD_MAX = 2000;

    /// The time after which the bridge answers a caller in any case.
    private static final long BRIDGE_MAX = 120_000;

    private World world() {
        return daemon.world;
    }

    private JointNode node() {
        return world().cluster.nodeOf(daemon);
    }

    @Override
    public ClusterView view() {
        return node().view();
    }

    @Override
    public boolean leads() {
        return node().leads();
    }

    @Override
    public boolean mayFailOver() {
        return node().isLedBy(daemon.host.id);
    }

    @Override
    public boolean hasLostLease() {
        return new Leadership(node().core.snapshot()).hasLostLease();
    }

    @Override
    public long leaseTerm() {
        return new Leadership(node().core.snapshot()).leaseTerm();
    }

    @Override
    public boolean hasDaemon(int backend) {
        return backend >= 0;
    }

    @Override
    public boolean isHostAlive(int backend) {
        return node().hasJustHeard(backend);
    }

    @Override
    public Optional<EvidenceSource> evidence() {
        return world().hasFindings ? Optional.of(this) : Optional.empty();
    }

    @Override
    public Evidence last() {
        return daemon.evidence;
    }

    @Override
    public Evidence recent() {
        return last();
    }

    @Override
    public Evidence fresh() {
        return last();
    }

    @Override
    public Optional<Reply> send(Order order) {
        return send(order, Terms.NONE);
    }

    @Override
    public Optional<Reply> send(Order order, Terms terms) {
        int id =
                order.kind().isForLeader()
                        ? node().core.state().leader().map(NodeId::value).orElse(-1)
                        : order.backend();
        if (id < 0 || id == daemon.host.id || !isConnected(world().hosts.get(id))) {
            return Optional.empty();
        }
        SimHost target = world().hosts.get(id);
        var reply = new CompletableFuture<Reply>();
        target.daemon.ifPresent(peer ->
                transmit(
                        target,
                        reply,
                        () ->
                                peer.process.start(
                                        "peer-request",
                                        () -> {
                                            Reply answer = answer(peer, order, terms);
                                            transmit(target, reply, () -> reply.complete(answer));
                                        })));
        return await(target, reply, order.kind().totalLimit().toMillis())
                .or(() ->
                        Optional.of(
                                Reply.failed(order.backend(), "node " + id + " does not answer")));
    }

    private Reply answer(SimDaemon peer, Order order, Terms terms) {
        if (order.kind().isOfFailover() && !world().cluster.nodeOf(peer).isLedBy(daemon.host.id)) {
            return Reply.failed(order.backend(), "the sender is not the leader");
        }
        return peer.replication.answer(order, terms).orElseThrow();
    }

    /// The exit of a process closes its connections. A silent host is noticed only when the core gives it up.
    boolean isConnected(SimHost target) {
        if (world().changesMembers
                && !(daemon.host.knowsOf(target.id) && target.knowsOf(daemon.host.id))) {
            return false;
        }
        return target.isWitness()
                || (daemon.host.reaches(target)
                        ? target.daemon.isPresent()
                        : node().core
                                .state()
                                .node(target.id)
                                .filter(NodeSnapshot::reachable)
                                .isPresent());
    }

    /// Delivers a message between this host and another one, in either direction, unless it is lost. TCP loses a message only with its connection, so the request then fails after some time.
    void transmit(SimHost other, CompletableFuture<?> reply, Runnable arrival) {
        if (other.equals(daemon.host) || !world().faults.losesMessage()) {
            deliver(
                    other,
                    world().latency() + (other.site.equals(daemon.host.site) ? 0 : SiteRun.LATENCY),
                    world().now() + DELAY_MAX,
                    arrival);
        } else {
            world().after(RESET_MAX, () -> reply.cancel(false));
        }
    }

    private void deliver(SimHost other, long delay, long end, Runnable arrival) {
        world().after(
                        delay,
                        () -> {
                            if (daemon.host.reaches(other)) {
                                arrival.run();
                            } else if (world().now() < end
                                    && daemon.host.powered
                                    && other.powered) {
                                deliver(other, Math.max(200, 2 * delay), end, arrival);
                            }
                        });
    }

    private <T> Optional<T> await(SimHost target, CompletableFuture<T> reply, long limit) {
        Optional<SimDaemon> peer = target.daemon;
        long end = world().now() + limit;
        CompletableFuture<Boolean> ended = reply.handle((_, _) -> true);
        while (daemon.blockFor(ended, 250).isEmpty()) {
            boolean isReset = daemon.host.reaches(target) && !peer.equals(target.daemon);
            if (world().now() >= end
                    || isReset
                    || !isConnected(target)
                    || Thread.currentThread().isInterrupted()) {
                return Optional.empty();
            }
        }
        return reply.isCancelled() ? Optional.empty() : Optional.of(reply.join());
    }

    @Override
    public List<RecordMember> recordMembers() {
        return world().hosts.stream()
                .<RecordMember>map(host -> (FullMember) request -> exchange(host, request))
                .toList();
    }

    private FullCopy exchange(SimHost target, FullCopy request) throws IOException {
        if (!isConnected(target)) {
            throw new IOException("not connected");
        }
        var reply = new CompletableFuture<FullCopy>();
        Runnable store =
                () -> {
                    FullCopy stored = target.store(request);
                    transmit(target, reply, () -> reply.complete(stored));
                };
        Optional<SimDaemon> peer = target.daemon;
        if (request.base().isBlank() || world().now() >= target.losesProposalsUntil) {
            transmit(
                    target,
                    reply,
                    target.isWitness() ? store : () -> peer.ifPresent(it -> it.after(0, store)));
        }
        return await(target, reply, RECORD_MAX).orElseThrow(() -> new IOException("no answer"));
    }

    @Override
    public Optional<MemberNode> memberNode() {
        return world().changesMembers ? Optional.of(new SimMemberNode(daemon)) : Optional.empty();
    }

    @Override
    public RecordCopy localRecord() {
        return daemon.host.copy.base();
    }

    @Override
    public FullCopy localFullRecord() {
        return daemon.host.copy;
    }

    @Override
    public Optional<String> setAttached(int backend, boolean attached) {
        Optional<String> refusal =
                askBridge(then -> node().bridge.order(backend, attached, false, then));
        if (refusal.isEmpty() && attached) {
            if (Thread.currentThread().getName().equals("keeper-" + backend)) {
                world().checker.attachedByKeeper(backend);
            } else {
                world().checker.attachedAsSuccessor(backend);
            }
        }
        return refusal;
    }

    @Override
    public Optional<String> switchOver(int successor) {
        return askBridge(then -> node().bridge.switchOver(successor, then));
    }

    private Optional<String> askBridge(Consumer<Consumer<Boolean>> request) {
        var done = new CompletableFuture<Boolean>();
        request.accept(done::complete);
        return daemon.blockFor(done, BRIDGE_MAX).orElse(false)
                ? Optional.empty()
                : Optional.of("the bridge has refused");
    }

    @Override
    public void promoted(int backend) {
        node().bridge.offer(new BridgeEvent.Promoted(backend));
    }

    @Override
    public void primaryRecorded(long version, int backend) {
        node().core.offer(new Event.PrimaryRecorded(0, version, backend, List.of()));
    }

    @Override
    public void primaryChanges(long version) {
        primaryRecorded(version, Event.PrimaryRecorded.CHANGING);
    }

    @Override
    public void recordApplies(boolean applies) {
        node().bridge.offer(new BridgeEvent.RecordApplies(applies));
    }

    @Override
    public void overruleWitnessIf(BooleanSupplier commitsAreLocal) {
        new Leadership(node().core.state())
                .overrulingWitness(commitsAreLocal)
                .ifPresent(node().core::offer);
    }

    @Override
    public boolean isChangingBackends() {
        return node().bridge.isChangingBackends();
    }

    @Override
    public boolean isReplacingPrimary() {
        return node().bridge.isReplacingPrimary();
    }

    @Override
    public boolean isResumingFailover() {
        return node().bridge.isResumingFailover();
    }

    @Override
    public boolean leaderFollowsPrimary() {
        return world().followsPrimary;
    }

    @Override
    public boolean handOverForSwitchover(int old, int successor) {
        return node().follower.handOverForSwitchover(successor);
    }

    @Override
    public boolean takeOverSwitchover(int old, int successor) {
        return node().follower.takeOverSwitchover();
    }

    @Override
    public void tell(boolean warning, String text) {
        daemon.log(text);
        daemon.warning = warning ? text : daemon.warning;
    }

    // What is not simulated (docs/development/simulator.md).

    /// Maintenance mode is never on.
    @Override
    public boolean isInMaintenance() {
        return false;
    }

    @Override
    public Reply inMaintenance(Supplier<Reply> step) {
        throw new UnsupportedOperationException("maintenance mode");
    }

    /// No operator restarts a server.
    @Override
    public boolean isRestarting() {
        return false;
    }

    @Override
    public Reply leadRestart(int backend, Supplier<Reply> step) {
        throw new UnsupportedOperationException("a planned restart");
    }

    /// A supervisor restarts a server without warning the other nodes.
    @Override
    public Reply announceRestart(int backend, Supplier<Reply> step) {
        return step.get();
    }

    /// Only the prediction of `status` asks for this.
    @Override
    public Optional<String> failoverObstacle(int primary, boolean hostLost) {
        return Optional.empty();
    }

    /// The configuration is never changed.
    @Override
    public void beforePromotion() {}

    /// A shutdown never outlasts a permit.
    @Override
    public void shutdownProgressed(int backend) {}

    /// A switchover does not wait for the simulated Pgpool-II.
    @Override
    public boolean isPoolBehind() {
        return false;
    }

    /// The story has the steps themselves.
    @Override
    public void recordEvent(PromotionEvent code, String text) {}

    @Override
    public void recordPromotion(PromotionSummary summary, boolean commitsKept, String text) {}
}
