package org.pgwatchdog.daemon.bridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.health.BackendHealth;
import org.pgwatchdog.bridge.health.BackendReplication;
import org.pgwatchdog.bridge.pcp.PcpAccepted;
import org.pgwatchdog.bridge.pcp.PcpDesk;
import org.pgwatchdog.bridge.pool.PoolBridge;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.wire.pcp.PcpNode;

/// Shows the cluster's backend status to the stock PCP tools and carries out their commands. Thread-safe.
///
/// @param ledger with `databases` and `pool`, the data of the backends that the core does not have
/// @param objection returns why a backend should not become the primary; blocks
/// @param allNodes carries out a command on all nodes
record PcpService(
        Supplier<BridgeSettings> settings,
        PoolBridge bridge,
        BackendStatusCache ledger,
        DatabaseDriver databases,
        PoolNodes pool,
        Supplier<CompletableFuture<ClusterSnapshot>> core,
        IntFunction<Optional<Trouble>> objection,
        Function<ClusterCommand, CompletionStage<Reply<PcpAccepted>>> allNodes)
        implements PcpDesk {
    private static final String WHO = "a PCP client";
    static final String UNKNOWN = "unknown";
    private static final Duration MICROSECOND = Duration.ofNanos(1_000);

    @Override
    public CompletionStage<Reply<Integer>> nodeCount() {
        return CompletableFuture.completedFuture(
                new Reply.Given<>(settings.get().backends().size()));
    }

    @Override
    public CompletionStage<Reply<ClusterSnapshot>> cluster() {
        return core.get().thenApply(Reply.Given::new);
    }

    @Override
    public CompletionStage<Reply<List<PcpNode>>> nodes() {
        return databases
                .refreshReplication()
                .thenCompose(_ -> core.get())
                .thenCompose(snapshot -> pool.complete(nodes(snapshot.backends())))
                .thenApply(Reply.Given::new);
    }

    private List<PcpNode> nodes(Optional<BackendStatuses> book) {
        double weights =
                settings.get().backends().stream()
                        .mapToDouble(BridgeSettings.Backend::weight)
                        .sum();
        List<PcpNode> nodes = new ArrayList<>();
        for (BridgeSettings.Backend backend : settings.get().backends()) {
            boolean quarantined = ledger.quarantined().contains(backend.id());
            boolean primary =
                    book.map(known -> known.primaryNodeId() == backend.id()).orElse(false);
            BackendState state =
                    quarantined ? BackendState.DOWN : stateOf(book, backend.id(), backend.isUsed());
            Optional<Duration> delay = delayByTime(backend.id());
            nodes.add(
                    new PcpNode(
                            backend.host(),
                            backend.port(),
                            state,
                            quarantined,
                            pgStatus(backend.id()),
                            weights > 0 ? backend.weight() / weights : 0,
                            roleOf(primary),
                            pgRole(backend.id()),
                            delay.isPresent(),
                            delay.map(lag -> lag.dividedBy(MICROSECOND))
                                    .orElseGet(() -> delayBytes(backend.id())),
                            replication(backend.id()).map(BackendReplication::state).orElse(""),
                            replication(backend.id()).map(BackendReplication::syncState).orElse(""),
                            ledger.since(backend.id()).getEpochSecond()));
        }
        return nodes;
    }

    private Optional<BackendReplication> replication(int id) {
        return databases.replicationOf(id);
    }

    private long delayBytes(int id) {
        return replication(id).map(one -> one.delayBytes().orElse(0)).orElse(0L);
    }

    /// The replication delay as a time, which natives of 4.4 and later report if the threshold is a time.
    private Optional<Duration> delayByTime(int id) {
        return settings.get().replication().delayThresholdByTime().isZero()
                ? Optional.empty()
                : replication(id).flatMap(BackendReplication::delay);
    }

    private String pgStatus(int id) {
        return databases
                .healthOf(id)
                .map(health -> health instanceof BackendHealth.Healthy ? "up" : "down")
                .orElse(UNKNOWN);
    }

    private String pgRole(int id) {
        return databases.healthOf(id).orElse(null) instanceof BackendHealth.Healthy(_, var role)
                ? role.name().toLowerCase(Locale.ROOT)
                : UNKNOWN;
    }

    private static BackendState stateOf(Optional<BackendStatuses> book, int id, boolean used) {
        return book.filter(known -> id < known.states().size())
                .map(known -> known.states().get(id))
                .orElse(used ? BackendState.WAITING : BackendState.UNUSED);
    }

    private PcpNode.Role roleOf(boolean primary) {
        if (settings.get().clusteringMode().hasPrimary()) {
            return primary ? PcpNode.Role.PRIMARY : PcpNode.Role.STANDBY;
        }
        return primary ? PcpNode.Role.MAIN : PcpNode.Role.REPLICA;
    }

    @Override
    public CompletionStage<Reply<PcpAccepted>> detach(int id, boolean gracefully) {
        return order(FailoverKind.DEGENERATE, id, FailoverRequest.SWITCHOVER);
    }

    @Override
    public CompletionStage<Reply<PcpAccepted>> attach(int id) {
        return order(FailoverKind.FAILBACK, id, 0);
    }

    @Override
    public CompletionStage<Reply<PcpAccepted>> promote(
            int id, boolean switchover, boolean gracefully) {
        return Task.start(
                        "pcp-promotion",
                        () -> isConfigured(id) ? objection.apply(id) : Optional.<Trouble>empty())
                .result()
                .thenCompose(found ->
                        found.isEmpty()
                                ? requestPromotion(id, switchover)
                                : CompletableFuture.completedFuture(
                                        new Reply.Declined<>(
                                                "a switchover to backend " + id + " is not safe",
                                                found.get().toString())));
    }

    @Override
    public CompletionStage<Reply<PcpAccepted>> onAllNodes(ClusterCommand command) {
        return allNodes.apply(command);
    }

    private boolean isConfigured(int id) {
        return id >= 0
                && id < settings.get().backends().size()
                && settings.get().backends().get(id).isUsed();
    }

    private CompletionStage<Reply<PcpAccepted>> requestPromotion(int id, boolean switchover) {
        return switchover
                ? order(
                        FailoverKind.DEGENERATE,
                        id,
                        FailoverRequest.SWITCHOVER | FailoverRequest.PROMOTE)
                : order(FailoverKind.PROMOTE, id, 0);
    }

    private CompletionStage<Reply<PcpAccepted>> order(FailoverKind kind, int id, int flags) {
        if (!isConfigured(id)) {
            return CompletableFuture.completedFuture(
                    new Reply.Declined<>(
                            "invalid node id", "backend " + id + " is not configured"));
        }
        FailoverRequest request =
                new FailoverRequest(kind, flags | FailoverRequest.CONFIRMED, List.of(id));
        return bridge.order(request, WHO)
                .thenApply(answer ->
                        answer.done()
                                ? new Reply.Given<>(new PcpAccepted())
                                : new Reply.Declined<>(
                                        "failed: the cluster did not complete the request",
                                        answer.text()));
    }
}
