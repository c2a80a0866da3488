package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.BookMark;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// The failovers that were decided and have not ended: those of this leader, and the one that an earlier leader has
/// left unfinished, as far as this node knows. Keeps a failover from being carried out twice, and lets the next
/// leader finish it.
public final class PendingFailovers {
    /// Decided failovers under way at once; the oldest is forgotten when one more comes.
    private static final int DATABASE_EVENTS_MAX = 256;

    /// A decided failover that waits longer than this for an earlier one is dropped, because its backend may have
    /// come back. A bridge that still needs it asks again after 30 s.
    public static final Duration DECISION_AGE_MAX = Duration.ofSeconds(25);

    /// How long the effect of an unfinished failover may take to show before a new leader repeats it, if the node
    /// that began it is gone.
    public static final Duration RESUME_PATIENCE = Duration.ofSeconds(2);

    /// The same if that node still runs and may still be carrying the failover out.
    public static final Duration RESUME_PATIENCE_ALIVE = Duration.ofSeconds(30);

    /// A failover that was begun longer ago is not finished by another leader: the situation has changed since.
    public static final Duration RESUME_AGE_MAX = Duration.ofMinutes(5);

    /// A follower that hears from its leader for this long, but not that the failover is in progress, treats it as ended.
    private static final Duration START_SILENCE_MAX = Duration.ofSeconds(12);

    private final ClusterState cluster;
    private final List<FailoverOperation> underWay = new ArrayList<>();
    private final List<DatabaseEventId> started = new ArrayList<>();
    private final List<DatabaseEventId> past = new ArrayList<>();
    private final List<DatabaseEventId> begunBeforeFreeze = new ArrayList<>();
    private @Nullable Unfinished unfinished;

    PendingFailovers(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// A failover that a leader has begun and not ended.
    ///
    /// @param operation the failover
    /// @param begunBy the node that last carried it out; not always the one that decided it
    /// @param since when this node heard of it
    public record Unfinished(FailoverOperation operation, NodeId begunBy, MonotonicTime since) {}

    // As leader.

    /// Gives a decided failover an id and remembers it until [#ended]. A failover that an earlier leader has left
    /// unfinished, and that this one could not finish for lack of a majority, is outdated from now on.
    public FailoverOperation begin(FailoverRequest request) {
        dropUnfinished();
        DatabaseEventId id = new DatabaseEventId(cluster.localId(), cluster.sender().freshId());
        FailoverOperation operation = new FailoverOperation(id, request);
        begin(operation);
        return operation;
    }

    /// Remembers a failover to be carried out, perhaps one that another leader began.
    public void begin(FailoverOperation operation) {
        if (underWay.size() >= DATABASE_EVENTS_MAX) {
            started.remove(underWay.removeFirst().id());
        }
        underWay.add(operation);
    }

    /// The failover in progress with this id.
    public Optional<FailoverOperation> find(DatabaseEventId id) {
        return underWay.stream().filter(operation -> operation.id().equals(id)).findFirst();
    }

    /// Records that a failover begins.
    ///
    /// @return false if it has begun already or is unknown
    public boolean started(DatabaseEventId id) {
        return !started.contains(id) && find(id).isPresent() && started.add(id);
    }

    /// The failovers that have begun and not ended, in the order of their beginning.
    public List<FailoverOperation> begun() {
        return started.isEmpty()
                ? List.of()
                : started.stream().map(this::find).flatMap(Optional::stream).toList();
    }

    /// Records that a failover has ended, whichever node carried it out.
    public void ended(DatabaseEventId id) {
        withdraw(id);
        forgetUnfinished(id);
        if (past.contains(id)) {
            return;
        }
        if (past.size() >= DATABASE_EVENTS_MAX) {
            past.removeFirst();
        }
        past.add(id);
    }

    /// Forgets a failover that was decided, but never handed to the bridge.
    public void withdraw(DatabaseEventId id) {
        underWay.removeIf(operation -> operation.id().equals(id));
        started.remove(id);
    }

    public boolean isIdle() {
        return underWay.isEmpty();
    }

    /// This node has stopped leading. The next leader, perhaps this node again, has to finish what is in progress.
    public void stepDown() {
        underWay.stream()
                .filter(operation -> !begunBeforeFreeze.contains(operation.id()))
                .findFirst()
                .ifPresent(first ->
                        unfinished = new Unfinished(first, cluster.localId(), cluster.now()));
        underWay.clear();
        started.clear();
        begunBeforeFreeze.clear();
    }

    /// This node was frozen. If another node leads by now, it knows from the others what is unfinished, and may have
    /// ended it; the result may even have been undone since. So this node passes none of its failovers on to a later
    /// leader, unless all nodes exchange [status versions][BookMark], which show how old the information is.
    public void overslept() {
        if (allExchangeVersions()) {
            return;
        }
        unfinished = null;
        begunBeforeFreeze.clear();
        underWay.forEach(operation -> begunBeforeFreeze.add(operation.id()));
    }

    /// Forgets the unfinished failover of an earlier leader: it may have ended, or the situation may have changed
    /// since.
    public void dropUnfinished() {
        unfinished = null;
    }

    /// Whether an earlier leader, or a command it started, may still be carrying out the same failover.
    public boolean mayBeInProgress(FailoverRequest request) {
        return unfinished != null
                && isSame(unfinished.operation().request(), request)
                && cluster.now().since(unfinished.since()).compareTo(RESUME_PATIENCE_ALIVE) < 0;
    }

    /// Whether the same failover is in progress.
    public boolean isUnderWay(FailoverRequest request) {
        return underWay.stream().anyMatch(operation -> isSame(operation.request(), request));
    }

    /// Whether both ask for the same. A switchover to a backend is not the same as its detachment, although the kind
    /// is.
    private static boolean isSame(FailoverRequest one, FailoverRequest other) {
        return one.kind() == other.kind()
                && one.has(FailoverRequest.PROMOTE) == other.has(FailoverRequest.PROMOTE)
                && new TreeSet<>(one.backendIds()).equals(new TreeSet<>(other.backendIds()));
    }

    /// Whether the backends are as requested, and no failover in progress is about to change them.
    public boolean isSettled(FailoverRequest request) {
        boolean moving =
                underWay.stream()
                        .flatMap(operation -> operation.request().backendIds().stream())
                        .anyMatch(request.backendIds()::contains);
        return !moving && isVoid(request);
    }

    /// Whether the backends are as requested, as far as this node knows (native `failover()`: "no backends are
    /// degenerated" and its like).
    private boolean isVoid(FailoverRequest request) {
        Optional<BackendStatuses> known = cluster.backends();
        return request.backendIds().stream()
                .allMatch(id ->
                        isBeyondConfigured(id)
                                || (known.isPresent() && isVoid(request, id, known.get())));
    }

    /// Whether no backend with this id exists. If none at all is configured here, this node cannot know, and every id
    /// of 0 or more may exist.
    public boolean isBeyondConfigured(int id) {
        int configured = cluster.backendLimit();
        return id < 0 || (configured > 0 && id >= configured);
    }

    private static boolean isVoid(FailoverRequest request, int id, BackendStatuses known) {
        if (id >= known.states().size()) {
            return true;
        }
        BackendState state = known.states().get(id);
        return switch (request.kind()) {
            case DEGENERATE ->
                    request.has(FailoverRequest.PROMOTE)
                            ? id == known.primaryNodeId()
                            : state == BackendState.DOWN;
            case FAILBACK -> state == BackendState.UP || state == BackendState.WAITING;
            case PROMOTE -> id == known.primaryNodeId();
        };
    }

    // Versions of the backend status.

    /// Whether this node and `node` add a [version][BookMark] to what they tell each other about the backends.
    public boolean exchangesVersionsWith(RemoteNode node) {
        return cluster.lease().isOn()
                && node.lease().isPresent()
                && node.extension()
                        .filter(said -> said.level() >= PeerExtension.BOOK_MARKS)
                        .isPresent();
    }

    /// Whether this holds for all nodes that this one has heard of.
    private boolean allExchangeVersions() {
        return cluster.lease().isOn()
                && cluster.remotes().stream()
                        .filter(node -> node.lastReceived().isPresent())
                        .allMatch(this::exchangesVersionsWith);
    }

    /// The failover that the next leader would have to finish: the first that this leader has begun, else the one
    /// that an earlier leader has left unfinished.
    public Optional<FailoverOperation> open() {
        return cluster.leadsLocally() && !begun().isEmpty()
                ? Optional.of(begun().getFirst())
                : unfinished().map(Unfinished::operation);
    }

    /// Whether this node knows of a failover that has not ended. Unlike [#open], this changes nothing.
    public boolean isAnyOpen() {
        return !isIdle()
                || (unfinished != null
                        && !isOld(unfinished)
                        && !isVoid(unfinished.operation().request()));
    }

    /// Handles the version of a backend status that is newer than all before. An unfinished failover that it no
    /// longer lists has ended.
    public void heardVersion(BookMark version) {
        Optional<FailoverOperation> begun =
                version.begun().filter(operation -> !isPast(operation.id()));
        Unfinished known = unfinished;
        if (known != null
                && begun.filter(operation -> operation.id().equals(known.operation().id()))
                        .isEmpty()) {
            ended(known.operation().id());
        }
        unfinished =
                begun.map(operation -> new Unfinished(operation, version.writer(), cluster.now()))
                        .orElse(null);
    }

    // As follower.

    /// Remembers as unfinished what a leader has begun.
    ///
    /// @param operation empty if the leader does not say which one (native nodes)
    public void rememberUnfinished(NodeId leader, Optional<FailoverOperation> operation) {
        unfinished =
                operation.map(known -> new Unfinished(known, leader, cluster.now())).orElse(null);
    }

    /// This node has stopped following. A leader regularly repeats which failovers are in progress. If this node
    /// heard from it for long without a mention of the unfinished one, that one has ended and the message about its
    /// end was lost.
    public void stopFollowing() {
        if (unfinished != null && !allExchangeVersions() && wasHeardOfWithout(unfinished)) {
            ended(unfinished.operation().id());
        }
    }

    private boolean wasHeardOfWithout(Unfinished known) {
        Duration age = cluster.now().since(known.since());
        return cluster.findRemote(known.begunBy().value())
                .flatMap(leader -> leader.silence(cluster.now()))
                .filter(silence -> age.minus(silence).compareTo(START_SILENCE_MAX) > 0)
                .isPresent();
    }

    /// The unfinished failover has ended.
    public void unfinishedEnded() {
        if (unfinished != null) {
            ended(unfinished.operation().id());
        }
    }

    /// Whether this node knows that the failover has ended.
    public boolean isPast(DatabaseEventId id) {
        return past.contains(id);
    }

    /// Forgets the unfinished failover if it has this id.
    public void forgetUnfinished(DatabaseEventId id) {
        if (unfinished != null && unfinished.operation().id().equals(id)) {
            unfinished = null;
        }
    }

    /// The failover that the last leader began and did not end, unless the backend status shows that it is done or it
    /// is too old.
    public Optional<Unfinished> unfinished() {
        forgetDone();
        return Optional.ofNullable(unfinished).filter(known -> !isOld(known));
    }

    /// Treats the unfinished failover as ended if the backend status shows that it is done. It stays ended: when a
    /// backend comes back later, that is no reason to detach it again.
    public void forgetDone() {
        if (unfinished != null && isVoid(unfinished.operation().request())) {
            ended(unfinished.operation().id());
        }
    }

    private boolean isOld(Unfinished known) {
        return cluster.now().since(known.since()).compareTo(RESUME_AGE_MAX) > 0;
    }
}
