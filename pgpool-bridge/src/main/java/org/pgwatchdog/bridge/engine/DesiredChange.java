package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.MonotonicTime;

/// A change of a backend that this node asks the cluster for, kept until the cluster's backend status shows it.
final class DesiredChange {
    /// The kind of change. There is at most one desired change for each kind and backend.
    enum Aim {
        DETACH,
        ATTACH,
        /// Another backend becomes the primary, which changes more than one backend.
        PROMOTE;

        static Aim of(FailoverRequest request) {
            return switch (request.kind()) {
                case DEGENERATE -> request.has(FailoverRequest.PROMOTE) ? PROMOTE : DETACH;
                case FAILBACK -> ATTACH;
                case PROMOTE -> PROMOTE;
            };
        }
    }

    /// Who wants the change, in ascending order of authority. This determines when the change is withdrawn.
    enum Origin {
        /// A health check, or a quarantine that followed one. Withdrawn when the backend answers again.
        HEALTH,
        /// The local pool, which has made the change itself. Withdrawn when the pool undoes it.
        POOL,
        /// An operator or `auto_failback`. Withdrawn by an order for the opposite.
        ORDER
    }

    /// The progress of the change.
    enum Step {
        /// A probe finds out whether the backend failed or an operator detached it.
        PROBING,
        /// The backend is alive. The pool may still tell who detached it, and which backend replaces the primary.
        HELD,
        /// The evidence against the backend is old. A probe finds out whether it still is dead.
        PROBING_AGAIN,
        /// To be attached. The databases tell whether it is a second primary.
        VERIFYING,
        /// The backend is dead. Probes find out whether any other backend answers.
        COMPARING,
        /// To be requested at the time [DesiredChange#due].
        DUE,
        /// Requested; the cluster has not answered yet.
        ASKED,
        /// The leader collects votes.
        VOTING,
        /// The leader has decided to carry it out.
        DECIDED
    }

    private final FailoverRequest request;
    private final String reason;
    private final List<Long> callers = new ArrayList<>();
    private Origin origin;
    private @Nullable FailoverRequest ifAlive;
    private boolean explained;
    private boolean compared;
    private Step step = Step.DUE;
    private long token;
    private MonotonicTime due;
    private int refusals;
    private int others;
    private final MonotonicTime since;
    private MonotonicTime evidence;
    private int replaces = -1;

    DesiredChange(FailoverRequest request, String reason, Origin origin, MonotonicTime due) {
        this.request = request;
        this.reason = reason;
        this.origin = origin;
        this.due = due;
        this.since = due;
        this.evidence = due;
    }

    MonotonicTime since() {
        return since;
    }

    /// When this node last began to look whether the backend answers.
    MonotonicTime evidence() {
        return evidence;
    }

    void evidence(MonotonicTime from) {
        evidence = from;
    }

    FailoverRequest request() {
        return request;
    }

    String reason() {
        return reason;
    }

    Aim aim() {
        return Aim.of(request);
    }

    Origin origin() {
        return origin;
    }

    /// Takes the higher of two origins, so that neither the pool nor a health check withdraws an operator's order.
    void strengthen(Origin other) {
        origin = other.compareTo(origin) > 0 ? other : origin;
    }

    int backend() {
        return request.backendIds().getFirst();
    }

    /// Whether the request needs neither quorum nor votes.
    boolean isConfirmed() {
        return request.has(FailoverRequest.CONFIRMED);
    }

    Step step() {
        return step;
    }

    /// The request to send instead if the probe finds the backend alive: then an operator detached it.
    Optional<FailoverRequest> ifAlive() {
        return Optional.ofNullable(ifAlive);
    }

    void ifAlive(FailoverRequest order) {
        ifAlive = order;
    }

    /// Requests nothing if the backend is alive: the pool's health check was wrong, and no operator detached it.
    void ifAliveNothing() {
        ifAlive = null;
    }

    /// Whether the pool has told who detached the backend, an operator or the pool itself.
    boolean isExplained() {
        return explained;
    }

    void explain() {
        explained = true;
    }

    /// Whether the change may affect more than one backend.
    boolean concernsAll() {
        return aim() == Aim.PROMOTE || (ifAlive != null && Aim.of(ifAlive) == Aim.PROMOTE);
    }

    long token() {
        return token;
    }

    /// Whether it is not known yet what the pool's change means: a probe runs, or the pool has yet to explain itself.
    boolean isUnclear() {
        return step == Step.PROBING || step == Step.HELD;
    }

    MonotonicTime due() {
        return due;
    }

    /// Counts a refusal and returns the number so far.
    int refused() {
        return ++refusals;
    }

    List<Long> callers() {
        return callers;
    }

    /// Waits for the answer to a probe or a request.
    void asking(Step kind, long question, MonotonicTime until) {
        waiting(kind, until);
        token = question;
    }

    /// @param asked how many other backends are asked
    void comparing(long question, int asked, MonotonicTime until) {
        asking(Step.COMPARING, question, until);
        others = asked;
    }

    /// Counts a backend that does not answer either; true if it was the last one asked.
    boolean otherIsSilent() {
        return --others == 0;
    }

    /// Whether another backend has answered this node since this one failed.
    boolean isCompared() {
        return compared;
    }

    void otherAnswered() {
        compared = true;
    }

    void waiting(Step fresh, MonotonicTime until) {
        step = fresh;
        due = until;
    }

    /// The primary at the time of the request, which a switchover is meant to replace; negative if it is unknown.
    int replaces() {
        return replaces;
    }

    void replaces(int primary) {
        replaces = primary;
    }
}
