package org.pgwatchdog.bridge.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.PoolRole;

/// What the parts of the engine share: the settings, the cluster's backend status, this node's role, the time, and the
/// actions of the current step.
final class EngineState {
    private EngineSettings settings;

    /// The backends of the stored members; empty if the cluster stores none.
    private List<Integer> members = List.of();

    private final boolean managedReplication;
    private final boolean primaryOnly;
    private final ClusterBackends backends = new ClusterBackends();
    private List<BridgeAction> actions = new ArrayList<>();
    private MonotonicTime now = MonotonicTime.ZERO;
    private PoolRole role = PoolRole.ALONE;
    private MonotonicTime inTouchSince = MonotonicTime.ZERO;
    private Optional<PoolView> pool = Optional.empty();
    private final Map<Integer, Alarm> alarms = new TreeMap<>();
    private final Map<Integer, MonotonicTime> failedChecks = new TreeMap<>();
    private long lastToken;
    private int replaced = -1;
    private boolean begunFromFile;
    private boolean recordApplies;

    private record Alarm(MonotonicTime at, Duration pause) {}

    EngineState(EngineSettings settings, boolean managedReplication, boolean primaryOnly) {
        this.primaryOnly = primaryOnly;
        this.settings = settings;
        this.managedReplication = managedReplication;
    }

    /// Whether the module `replication` chooses the primary and decides which standbys are attached.
    boolean isReplicationManaged() {
        return managedReplication;
    }

    void use(BridgeEvent.MembersChanged next) {
        members = List.copyOf(next.members());
        settings = settings.withBackends(next.count());
    }

    boolean storesMembers() {
        return !members.isEmpty();
    }

    boolean isFormerMember(int id) {
        return storesMembers() && !members.contains(id);
    }

    void recordApplies(boolean applies) {
        recordApplies = applies;
    }

    /// Whether the engine may change the primary because of what it observes. See [BridgeEvent.RecordApplies].
    boolean infersPrimary() {
        return settings.primaryMayMove() && !recordApplies;
    }

    /// Whether asking the primary would only delay its replacement. The record keeps any other server from writing meanwhile.
    boolean isRecordedPrimarySilent() {
        return recordApplies && backends.quarantined().contains(backends.primary());
    }

    boolean doesRecordApply() {
        return recordApplies;
    }

    /// Whether the local pool has only the primary attached. Its backend status then says nothing about the standbys.
    boolean isPrimaryOnly() {
        return primaryOnly;
    }

    EngineSettings settings() {
        return settings;
    }

    ClusterBackends backends() {
        return backends;
    }

    MonotonicTime now() {
        return now;
    }

    void advance(MonotonicTime to) {
        now = to;
    }

    PoolRole role() {
        return role;
    }

    void role(PoolRole fresh) {
        if (role == PoolRole.ALONE && fresh != PoolRole.ALONE) {
            inTouchSince = now;
        }
        role = fresh;
    }

    /// Since when this node has been in touch with a leader, or has been one. Before that it may have been cut off.
    MonotonicTime inTouchSince() {
        return inTouchSince;
    }

    /// This leader has a quorum again.
    void quorumIsBack() {
        inTouchSince = now;
    }

    boolean leads() {
        return role == PoolRole.LEADER;
    }

    /// Why a request can never be carried out, whoever leads; empty if it can. Checks the first backend only: requests
    /// of this node name one.
    Optional<String> hindrance(FailoverRequest request) {
        int id = request.backendIds().getFirst();
        if (!settings.isUsed(id)) {
            return Optional.of("backend " + id + " is not configured");
        }
        if (backends.statuses().isPresent() && id >= backends.size()) {
            return Optional.of("backend " + id + " is not configured on the leader");
        }
        return switch (DesiredChange.Aim.of(request)) {
            case DETACH ->
                    !settings.mayFail(id)
                            ? Optional.of("backend " + id + " is flagged DISALLOW_TO_FAILOVER")
                            : hindranceIfUnused(id);
            case ATTACH -> Optional.empty();
            case PROMOTE ->
                    settings.primaryReplica()
                            ? hindranceOfPromotion(id)
                            : Optional.of("there is no primary in this clustering mode");
        };
    }

    private Optional<String> hindranceOfPromotion(int id) {
        return backends.isDown(id)
                ? Optional.of("backend " + id + " is not attached, so it is not promoted")
                : hindranceIfUnused(id);
    }

    /// A backend that was added to the configuration is unused until somebody attaches it.
    private Optional<String> hindranceIfUnused(int id) {
        return backends.isUnused(id)
                ? Optional.of("backend " + id + " has not been attached yet")
                : Optional.empty();
    }

    void poolSeen(PoolView view) {
        pool = Optional.of(view);
    }

    /// Whether neither the cluster nor the local pool has another backend attached, so that this one cannot miss a write.
    boolean isOnlyAttached(int id) {
        return backends.up().equals(List.of(id))
                && pool.filter(view -> backends.down().stream().noneMatch(view::isAttached))
                        .isPresent();
    }

    /// The pool's health check has given the backend up, or one like it has.
    void checkFailed(int id) {
        failedChecks.put(id, now);
    }

    void checkPassed(int id) {
        failedChecks.remove(id);
    }

    void forgetFailures() {
        failedChecks.clear();
    }

    /// Whether the pool's health check has failed recently: then it detached the backend, not an operator.
    boolean isGivenUp(int id) {
        MonotonicTime at = failedChecks.get(id);
        return at != null && now.since(at).compareTo(EngineLimits.POOL_CHECK_MEMORY) < 0;
    }

    /// The pool has detached a backend that answers. If it does so repeatedly, the pauses before it is told to attach
    /// the backend grow.
    void falseAlarm(int id) {
        Alarm last = alarms.get(id);
        Duration pause =
                last != null && now.since(last.at).compareTo(EngineLimits.ALARM_MEMORY) < 0
                        ? last.pause.multipliedBy(2).plusSeconds(1)
                        : Duration.ZERO;
        Duration longest = EngineLimits.ALARM_PAUSE_MAX;
        alarms.put(id, new Alarm(now, pause.compareTo(longest) < 0 ? pause : longest));
    }

    /// False during the pause after a repeated false alarm.
    boolean mayAttach(int id) {
        Alarm last = alarms.get(id);
        return last == null || now.since(last.at).compareTo(last.pause) >= 0;
    }

    /// A living primary gets a successor, or none does any more (-1). Until that is done this node's pool keeps it detached:
    /// what clients still write to it would be lost.
    void replaces(int primary) {
        replaced = primary;
    }

    int replaced() {
        return replaced;
    }

    /// Whether the cluster began with a backend status from the file of a pool that had just started, and no failover has been
    /// carried out since. That pool may have missed the last failover before all hosts went down.
    boolean mayHaveMissedFailover() {
        return begunFromFile;
    }

    void begunFromFile(boolean now) {
        begunFromFile = now;
    }

    /// A number that connects an answer with its question; never reused.
    long freshToken() {
        return ++lastToken;
    }

    void act(BridgeAction action) {
        actions.add(action);
    }

    void tell(NoticeLevel level, String text) {
        act(new BridgeAction.Tell(level, text));
    }

    /// Reports the backend status and this node's quarantined backends to the core.
    void report() {
        backends.statuses()
                .ifPresent(known -> act(new BridgeAction.Report(known, backends.quarantined())));
    }

    /// Changes the cluster's backend status, and reports it. Only on the leader.
    void publish(BackendStatuses statuses) {
        backends.take(statuses);
        report();
    }

    /// The same with some backends in another state, and with this primary.
    void publish(List<Integer> ids, BackendState state, int primary) {
        publish(backends.with(ids, state, primary));
    }

    List<BridgeAction> take() {
        List<BridgeAction> taken = List.copyOf(actions);
        actions = new ArrayList<>();
        return taken;
    }
}
