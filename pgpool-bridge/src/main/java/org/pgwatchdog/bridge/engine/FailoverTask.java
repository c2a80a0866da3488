package org.pgwatchdog.bridge.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;

/// The failover that [FailoverExecutor] is carrying out.
final class FailoverTask {
    enum Step {
        /// Finds out whether the previous leader's command has taken effect already.
        LOOKING_BACK,
        /// Finds out whether the backend that an operator names as the primary is one.
        VERIFYING,
        /// Finds out whether the backend to attach is a second primary.
        CHECKING,
        /// Waits until the local pool has detached a primary that lives.
        RELEASING,
        /// Finds out which standby has to become the primary.
        CHOOSING,
        COMMAND,
        SEARCHING
    }

    final FailoverOperation operation;
    final List<Integer> down = new ArrayList<>();
    final Deque<Integer> commands = new ArrayDeque<>();
    final List<String> notes = new ArrayList<>();

    /// The backend for which the command runs.
    int commanded;

    /// Whether managed replication has already handled the first backend in [#commands].
    boolean prepared;

    /// The backends for which the command failed.
    final List<Integer> failed = new ArrayList<>();

    final int oldMain;
    final int oldPrimary;
    private final boolean primaryWasUp;
    int newMain;

    /// The backend that the command has seen as the primary; -1 if it has not told.
    int promoted = -1;

    /// Another node runs the commands.
    boolean quiet;

    /// An earlier leader has begun this failover.
    boolean resumed;

    @Nullable BackendStatuses result;
    long token;
    Step step = Step.LOOKING_BACK;
    MonotonicTime limit = MonotonicTime.NEVER;
    MonotonicTime nextSurvey = MonotonicTime.NEVER;

    /// The earliest time for another run of commands that failed.
    MonotonicTime nextCommands = MonotonicTime.NEVER;

    int runs = 1;

    /// Since when the backend that the command has promoted does not answer; never if it does.
    private MonotonicTime silentSince = MonotonicTime.NEVER;

    FailoverTask(FailoverOperation operation, ClusterBackends backends) {
        this.operation = operation;
        this.oldMain = backends.main();
        this.oldPrimary = backends.primary();
        this.primaryWasUp = oldPrimary >= 0 && backends.isUp(oldPrimary);
    }

    FailoverRequest request() {
        return operation.request();
    }

    int target() {
        return operation.request().backendIds().getFirst();
    }

    boolean primaryWasUp() {
        return primaryWasUp;
    }

    boolean losesPrimary() {
        return oldPrimary < 0 || down.contains(oldPrimary);
    }

    /// The old primary that `failback_command` is told: the primary if it was up, otherwise the main node (native
    /// `PRIMARY_NODE_ID`).
    int servingPrimary() {
        return primaryWasUp ? oldPrimary : oldMain;
    }

    /// Whether an operator replaces a primary that lives. The flag for a switchover does not tell: natives set it for
    /// failures, too.
    boolean replacesLivingPrimary() {
        return request().kind() == FailoverKind.DEGENERATE
                && request().has(FailoverRequest.CONFIRMED)
                && primaryWasUp
                && losesPrimary();
    }

    /// The standbys one of which `failover_command` will promote: none if the primary stays, or if an operator has named one.
    List<Integer> successors() {
        BackendStatuses after = result;
        boolean open =
                request().kind() == FailoverKind.DEGENERATE
                        && !request().has(FailoverRequest.PROMOTE)
                        && losesPrimary();
        return after != null && open ? ClusterBackends.attached(after) : List.of();
    }

    /// What this failover means for one of its backends.
    BackendChange changeOf(int backend) {
        if (request().kind() == FailoverKind.FAILBACK) {
            return new BackendChange.Attach(backend);
        }
        boolean byOperator =
                request().has(FailoverRequest.CONFIRMED)
                        && !request().has(FailoverRequest.AUTOMATIC);
        return backend == oldPrimary
                ? new BackendChange.ReplacePrimary(backend, byOperator ? newMain : -1)
                : new BackendChange.Detach(backend, byOperator);
    }

    /// Whether the backends are asked for their roles only once. That is enough after an attachment, which may have
    /// brought the primary back: without one, [PrimaryWatch] goes on searching.
    boolean isAskedOnce() {
        return request().kind() == FailoverKind.FAILBACK;
    }

    /// The known primary if it still reports that role, otherwise the first backend that does, -1 if none does. A known primary
    /// that does not answer is not replaced by one that was attached a moment ago.
    ///
    /// @param streaming false where every backend reports that role: then pgpool takes the first (native
    ///     `verify_backend_node_status`)
    int primaryAmong(List<BackendRole> roles, boolean streaming) {
        boolean known =
                streaming
                        && oldPrimary >= 0
                        && oldPrimary < roles.size()
                        && !down.contains(oldPrimary);
        boolean silent = known && roles.get(oldPrimary) == BackendRole.UNKNOWN;
        if (known && (roles.get(oldPrimary) == BackendRole.PRIMARY || (silent && isAskedOnce()))) {
            return oldPrimary;
        }
        for (int id = 0; id < roles.size(); id++) {
            if (roles.get(id) == BackendRole.PRIMARY && !down.contains(id)) {
                return id;
            }
        }
        return -1;
    }

    /// Whether to run the failed commands again: the standby that they should have promoted answers, and still is one.
    boolean isPromotionMissing(MonotonicTime now, List<BackendRole> roles) {
        return now.hasReached(nextCommands)
                && !failed.isEmpty()
                && runs < EngineLimits.COMMAND_RUNS_MAX
                && isStandby(newMain, roles);
    }

    /// Whether the backend that the command has promoted has failed before it was seen as the primary, and a standby is left.
    boolean hasLostSuccessor(MonotonicTime now, List<BackendRole> roles) {
        boolean silent =
                step == Step.SEARCHING
                        && !quiet
                        && failed.isEmpty()
                        && primaryWasUp
                        && newMain >= 0
                        && newMain < roles.size()
                        && roles.get(newMain) == BackendRole.UNKNOWN
                        && roles.contains(BackendRole.STANDBY);
        silentSince = silent ? silentSince.earlierOf(now) : MonotonicTime.NEVER;
        return silent && now.hasReached(silentSince.plus(EngineLimits.SUCCESSOR_PATIENCE));
    }

    boolean isStandby(int backend, List<BackendRole> roles) {
        return backend >= 0 && backend < roles.size() && roles.get(backend) == BackendRole.STANDBY;
    }

    /// The same failover, in which failover_command promotes the backend.
    FailoverTask asSwitchover(ClusterBackends backends) {
        int flags = request().flags() | FailoverRequest.SWITCHOVER | FailoverRequest.PROMOTE;
        return new FailoverTask(
                new FailoverOperation(
                        operation.id(),
                        new FailoverRequest(
                                FailoverKind.DEGENERATE, flags, request().backendIds())),
                backends);
    }

    /// Whether this attached a backend that is a primary, too.
    boolean isSecondPrimary(int primary, List<BackendRole> roles) {
        return request().kind() == FailoverKind.FAILBACK
                && target() != primary
                && target() < roles.size()
                && roles.get(target()) == BackendRole.PRIMARY;
    }

    /// Why there is nothing to do, by the rules of natives; empty if there is something.
    Optional<String> refusal(EngineState state) {
        ClusterBackends backends = state.backends();
        FailoverRequest request = request();
        if (backends.statuses().isEmpty()) {
            return Optional.of("nothing done: the status of the backends is not known yet");
        }
        if (backends.conformsTo(request)) {
            return Optional.of("nothing done: already in that state");
        }
        Optional<String> reason =
                switch (DesiredChange.Aim.of(request)) {
                    case DETACH ->
                            request.backendIds().stream().anyMatch(backends::isUp)
                                    ? Optional.empty()
                                    : Optional.of("none of these backends is attached");
                    case ATTACH ->
                            state.settings().isUsed(target())
                                    ? Optional.empty()
                                    : Optional.of("the backend is not configured on this node");
                    case PROMOTE -> refusalOfPromotion(state);
                };
        return reason.map(text -> "nothing done: " + text);
    }

    private Optional<String> refusalOfPromotion(EngineState state) {
        if (!state.settings().primaryReplica()) {
            return Optional.of("there is no primary in this clustering mode");
        }
        if (!state.backends().isUp(target())) {
            return Optional.of("backend " + target() + " is not attached");
        }
        boolean takesOver = request().kind() == FailoverKind.DEGENERATE;
        return takesOver && !state.backends().isUp(oldPrimary)
                ? Optional.of("there is no primary to switch over from")
                : Optional.empty();
    }
}
