package org.pgwatchdog.daemon.readiness;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.replication.EvidenceSource;
import org.pgwatchdog.replication.fitness.FailoverObstacles;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Decides when this node collects the [Evidence] of all hosts: for a status, for a switchover, and when a node announces a
/// change. Every node therefore has it before a failover begins, and an idle cluster exchanges nothing. A node without
/// `manage_replication`, such as a witness, only answers. Thread-safe.
public final class FailoverReadiness implements EvidenceSource, AutoCloseable {
    /// How often an idle node looks for a change on its host.
    private static final Duration WATCH = Duration.ofSeconds(30);

    /// How often the sources of findings are read.
    private static final Duration POLL = Duration.ofSeconds(1);

    private static final Duration IDLE_POLL = Duration.ofSeconds(5);

    /// How long a status waits for a round, counted from its beginning. No other round begins during this time.
    private static final Duration STATUS = Duration.ofMillis(700);

    private final Supplier<CompletableFuture<ClusterSnapshot>> snapshot;
    private final Optional<ManagedReplication> replication;
    private final PeerRequests peers;
    private final NoticeLog notices;
    private final NodeId local;
    private final HostInspection host;
    private final WitnessAccess witness = new WitnessAccess();
    private final boolean hasWitness;
    private final PeriodicWatch watch = new PeriodicWatch("readiness", this::watch, WATCH);
    private final PeriodicWatch poll;
    private final AtomicReference<@Nullable HostAnswer> announced = new AtomicReference<>();
    private final AtomicBoolean changed = new AtomicBoolean();
    private volatile @Nullable Collected collected;
    private volatile Optional<ClientAccess> served = Optional.empty();
    private @Nullable Running running;

    private record Collected(EvidenceRound.Scope scope, String basis, Evidence evidence) {}

    private record Running(CompletableFuture<Boolean> end, TimeLimit patience) {}

    /// @param settings returns the settings in force
    /// @param snapshot the cluster as the core sees it now
    public FailoverReadiness(
            RunOptions options,
            Supplier<WatchdogSettings> settings,
            Supplier<CompletableFuture<ClusterSnapshot>> snapshot,
            NodeCondition condition,
            Optional<ManagedReplication> replication,
            PeerRequests peers,
            NoticeLog notices) {
        this.snapshot = snapshot;
        this.replication = replication;
        this.peers = peers;
        this.notices = notices;
        this.poll = notices.activity().watch("findings", this::poll, POLL, () -> IDLE_POLL);
        this.local = settings.get().cluster().localId();
        this.host =
                new HostInspection(
                        options,
                        settings,
                        condition,
                        replication.map(ManagedReplication::servers).orElse(List.of()),
                        this::announce);
        this.hasWitness = settings.get().cluster().membership().witnessStore();
        host.contribute(witness::findings);
        ReadinessRequests.register(peers, this::answer);
    }

    /// Begins to watch. Returns at once.
    public void start() {
        watch.runIf(replication.isPresent());
        poll.runIf(replication.isPresent());
    }

    /// Adds a source of findings about this host. It is read every few seconds, by several threads, and must return at once. Each change
    /// is sent to all nodes, so a text must not contain a value that keeps changing.
    public void contribute(Supplier<List<HostFinding>> source) {
        host.contribute(() -> source.get().stream().flatMap(this::forEachBackend).toList());
    }

    /// Nodes of earlier releases would apply a finding about a promotion to every standby, unless it names a backend.
    private Stream<HostFinding> forEachBackend(HostFinding finding) {
        return finding.step() == HostFinding.Step.PROMOTE && finding.backend() == HostFinding.ANY
                ? replication.stream()
                        .flatMap(managed -> managed.localBackends().stream())
                        .map(finding::onBackend)
                : Stream.of(finding);
    }

    /// The current findings of this node, even while the cluster has no primary. Returns at once.
    public List<HostFinding> localFindings() {
        return host.findings();
    }

    private void poll() {
        if (hasWitness) {
            CoreAnswers.await(snapshot.get()).ifPresent(witness::observe);
        }
        // Until the first round, no node has an answer that could be out of date.
        if (announced.get() != null) {
            HostAnswer _ = host.publish();
        }
    }

    @Override
    public Evidence last() {
        Collected last = collected;
        return last == null ? Evidence.NONE : last.evidence();
    }

    @Override
    public Evidence recent() {
        Optional<EvidenceRound.Scope> scope = scope();
        return scope.filter(this::refresh).filter(this::isCollected).isPresent()
                ? new FailoverObstacles(last()).withPriorities(priorities())
                : last().outdated();
    }

    /// Waits briefly for a round. If it takes longer, the previous one stands in for it, unless the delay may be due to a lost node.
    ///
    /// @return whether the last evidence can be used
    private boolean refresh(EvidenceRound.Scope scope) {
        Running round = begin();
        return CoreAnswers.await(round.end(), round.patience().remaining()).isPresent()
                || CoreAnswers.await(snapshot.get())
                        .filter(cluster -> scope.hasSilentAmong(cluster.nodes()))
                        .isEmpty();
    }

    private Map<Integer, Integer> priorities() {
        return CoreAnswers.await(snapshot.get()).stream()
                .flatMap(cluster -> cluster.nodes().stream())
                .collect(Collectors.toMap(node -> node.id().value(), NodeSnapshot::priority));
    }

    @Override
    public Evidence fresh() {
        return collect(HostQuestion.Kind.RECHECK);
    }

    private boolean isCollected(EvidenceRound.Scope scope) {
        Collected last = collected;
        return last != null && last.scope().equals(scope);
    }

    /// Empty while the cluster has no primary, so that no check competes with a failover.
    private Optional<EvidenceRound.Scope> scope() {
        return replication
                .map(ManagedReplication::view)
                .filter(view -> view.primary() >= 0)
                .flatMap(view ->
                        CoreAnswers.await(snapshot.get())
                                .map(cluster -> EvidenceRound.Scope.of(view, cluster)));
    }

    private void watch() {
        scope().ifPresent(scope -> {
            if (!changed.get() && isCollected(scope)) {
                host.watch(scope.view());
                return;
            }
            Running round = begin();
            var _ = CoreAnswers.await(round.end(), WATCH);
            // A round that had begun earlier may have missed the change.
            if (changed.get() && Waits.sleep(STATUS)) {
                watch.lookNow();
            }
        });
    }

    /// Begins a round, unless one is in progress or has just ended.
    private synchronized Running begin() {
        if (running == null || (running.end().isDone() && running.patience().spent())) {
            changed.set(false);
            running =
                    new Running(
                            Task.run("readiness-round", () -> collect(HostQuestion.Kind.RESULTS))
                                    .result(),
                            new TimeLimit(STATUS));
        }
        return running;
    }

    private Evidence collect(HostQuestion.Kind kind) {
        EvidenceRound.Scope scope = scope().orElse(null);
        if (scope == null) {
            return Evidence.NONE;
        }
        EvidenceRound round = new EvidenceRound(scope, peers, served);
        String basis = round.findBasis();
        Collected before = collected;
        if (before != null && !before.basis().equals(basis)) {
            collected = new Collected(before.scope(), before.basis(), before.evidence().outdated());
        }
        Evidence evidence =
                round.collect(kind, replication.orElseThrow().nodesBeside(scope.view().primary()));
        served = round.served();
        collected = new Collected(scope, basis, evidence);
        return evidence;
    }

    /// A disk that hangs must not use up the requests that a peer may have open, because a failover needs them too.
    private Optional<HostAnswer> answer(HostQuestion question) {
        if (question.kind() == HostQuestion.Kind.CHANGED) {
            noteChange();
            return Optional.empty();
        }
        return Task.start("readiness-host", () -> host.answer(question))
                .await(question.kind().limit())
                .flatMap(Function.identity());
    }

    private void noteChange() {
        changed.set(true);
        notices.activity().noteChange();
        watch.lookNow();
    }

    private void announce(HostAnswer answer) {
        HostAnswer before = announced.getAndSet(answer);
        if (answer.equals(before)) {
            return;
        }
        answer.findings().stream()
                .filter(one -> before == null || !before.findings().contains(one))
                .map(HostFinding::trouble)
                .filter(one ->
                        one.code() == Code.CERTIFICATE_EXPIRY || one.code() == Code.ROLE_EXPIRY)
                .forEach(one -> notices.tell("REPLICATION", NoticeLevel.WARN, one.toString()));
        noteChange();
        HostQuestion notice =
                new HostQuestion(HostQuestion.Kind.CHANGED, ClusterView.OUT_OF_TOUCH, "");
        List<NodeId> others =
                CoreAnswers.await(snapshot.get()).stream()
                        .flatMap(cluster -> cluster.nodes().stream())
                        .filter(peer -> peer.kind() == NodeSnapshot.Kind.PGWATCHDOG)
                        .map(NodeSnapshot::id)
                        .filter(id -> !id.equals(local))
                        .toList();
        var _ = peers.askAll(others, ReadinessRequests.QUESTION, notice);
    }

    @Override
    public void close() {
        poll.close();
        watch.close();
    }
}
