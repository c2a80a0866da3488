package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;

/// Chooses the changes with which the local Pgpool-II has only the cluster's primary attached (`bridge_primary_only`).
///
/// A Pgpool-II with one backend sends all clients there, even if it is in recovery, and it serves no clients while it searches for a
/// primary. Therefore a backend is attached only if the cluster has just made it the primary, or after it has been asked for its role.
/// Without such a backend, Pgpool-II has none, and refuses its clients.
final class PrimaryOnlyPlan {
    private static final int NONE = -1;

    private final EngineState state;
    private final DesiredChanges desiredChanges;

    private boolean knowsStatus;
    private int primary = NONE;

    /// Until when the primary may be attached without being asked again.
    private MonotonicTime fitUntil = MonotonicTime.ZERO;

    /// Whether the last answer was that the primary is in recovery or not running.
    private boolean unfit;

    /// Whether the primary must be asked although Pgpool-II uses it.
    private boolean doubtsRole;

    private long token = NONE;
    private MonotonicTime nextQuestion = MonotonicTime.NEVER;

    PrimaryOnlyPlan(EngineState state, DesiredChanges desiredChanges) {
        this.state = state;
        this.desiredChanges = desiredChanges;
    }

    /// Follows the cluster's primary, and asks it for its role while Pgpool-II does not use it. Called in each step.
    ///
    /// @param view empty while Pgpool-II cannot be changed
    void tick(Optional<PoolView> view) {
        int known = state.backends().primary();
        int wanted = state.backends().isUp(known) && known != state.replaced() ? known : NONE;
        if (wanted != primary) {
            primary = wanted;
            forgetAnswers();
            if (knowsStatus && !state.backends().isQuarantined(wanted)) {
                answered(true);
            }
        }
        knowsStatus = state.backends().statuses().isPresent();
        if (view.filter(pool -> pool.isUsed(primary) && (doubtsRole || !usesPrimary(pool)))
                .isEmpty()) {
            token = NONE;
            unfit = false;
            nextQuestion = MonotonicTime.NEVER;
        } else if (isFit()) {
            nextQuestion = fitUntil;
        } else if (nextQuestion.isNever() || state.now().hasReached(nextQuestion)) {
            ask(new BridgeAction.Survey(state.freshToken(), List.of(primary)));
        }
    }

    /// The health check has found a backend in another role. That can be the primary: if its host restarts before a failover begins, it
    /// returns as a standby, and Pgpool-II does not notice.
    void roleChanged() {
        doubtsRole = true;
    }

    /// A change has been requested, or Pgpool-II has restarted. A further attempt needs a new answer.
    void forgetAnswers() {
        fitUntil = MonotonicTime.ZERO;
        unfit = false;
        token = NONE;
        nextQuestion = MonotonicTime.NEVER;
    }

    private void ask(BridgeAction.Survey question) {
        token = question.token();
        nextQuestion = state.now().plus(EngineLimits.SURVEY_PATIENCE);
        state.act(question);
    }

    /// Handles an answer, and returns whether the question was this class's.
    boolean surveyed(long answer, List<BackendRole> roles) {
        if (answer != token) {
            return false;
        }
        BackendRole role = primary < roles.size() ? roles.get(primary) : BackendRole.UNKNOWN;
        // A server that Pgpool-II uses is not detached for a failed login, because that would end
        // its sessions.
        doubtsRole &= role == BackendRole.STANDBY;
        if (role == BackendRole.UNKNOWN) {
            // A server that refuses only our login still serves clients.
            token = state.freshToken();
            state.act(new BridgeAction.Probe(token, primary));
        } else {
            answered(role == BackendRole.PRIMARY);
        }
        return true;
    }

    /// Handles an answer, and returns whether the question was this class's.
    boolean probed(long answer, boolean alive) {
        if (answer != token) {
            return false;
        }
        answered(alive);
        return true;
    }

    private void answered(boolean fit) {
        token = NONE;
        unfit = !fit;
        fitUntil = fit ? state.now().plus(EngineLimits.PRIMARY_ROLE_MEMORY) : MonotonicTime.ZERO;
        nextQuestion = state.now().plus(EngineLimits.PRIMARY_ROLE_INTERVAL);
    }

    private boolean isFit() {
        return state.now().isBefore(fitUntil);
    }

    private boolean usesPrimary(PoolView view) {
        return view.isAttached(primary) && view.primary() == primary;
    }

    /// The changes that Pgpool-II needs now, the most urgent one first.
    List<PoolChange> changesFor(PoolView view) {
        List<Integer> attached =
                IntStream.range(0, view.backends().size())
                        .filter(view::isAttached)
                        .boxed()
                        .toList();
        List<PoolChange> needed = new ArrayList<>();
        boolean isMissing = view.isUsed(primary) && !usesPrimary(view);
        if (isMissing && isFit() && !desiredChanges.concern(primary)) {
            needed.add(
                    view.isAttached(primary) || attached.size() == 1
                            ? new PoolChange.Promote(primary)
                            : new PoolChange.Attach(primary));
        } else if (isMissing && !unfit) {
            return needed;
        }
        // The standbys go first, because Pgpool-II searches for another primary among those that
        // remain.
        attached.stream()
                .filter(id -> !isKept(view, id) && !desiredChanges.concern(id))
                .sorted((one, other) ->
                        Boolean.compare(one == view.primary(), other == view.primary()))
                .forEach(id -> needed.add(new PoolChange.Detach(id)));
        return needed;
    }

    /// The changes that need not wait for the cluster's status. A Pgpool-II that has just started without finding a primary gives up the
    /// backend of its status file. Its pause after that change then overlaps with the election, and does not delay the next attachment.
    List<PoolChange> changesAtStart(PoolView view) {
        long attached = IntStream.range(0, view.backends().size()).filter(view::isAttached).count();
        return attached == 1 && view.tellsPrimary() && view.primary() < 0 && !view.hadChanges()
                ? List.of(new PoolChange.Detach(view.firstAttached()))
                : List.of();
    }

    /// While the cluster has no primary, Pgpool-II keeps its current primary, unless the cluster has detached or is replacing it.
    private boolean isKept(PoolView view, int id) {
        return primary == NONE
                ? id == view.primary() && state.backends().isUp(id) && id != state.replaced()
                : id == primary && !unfit;
    }

    /// The backend status with which a stopped Pgpool-II should start; empty while the cluster has no primary.
    Optional<BackendStatuses> statusForStart() {
        return primary == NONE
                ? Optional.empty()
                : Optional.of(
                        state.backends()
                                .with(
                                        state.backends().upBesides(primary),
                                        BackendState.DOWN,
                                        primary));
    }

    MonotonicTime deadline() {
        return nextQuestion;
    }
}
