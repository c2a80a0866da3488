package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.PoolRole;

/// The changes that this node asks the cluster for. Requests are level-triggered: each is repeated until the cluster's
/// backend status shows the change, it is withdrawn, or the other nodes do not confirm a failure; then the backend is
/// quarantined on this node. So no request is lost when a leader dies before it has acted.
final class DesiredChanges {
    private final EngineState state;
    private final WaitingCallers callers;
    private final AllBackendsUnreachable blackout;
    private final AttachChecks checks;
    private final List<DesiredChange> desiredChanges = new ArrayList<>();

    /// The attached backends against which this node has voted. A vote outlives its request if that ends in a quarantine.
    private final Set<Integer> votes = new TreeSet<>();

    DesiredChanges(
            EngineState state,
            WaitingCallers callers,
            AllBackendsUnreachable blackout,
            AttachChecks checks) {
        this.checks = checks;
        this.state = state;
        this.callers = callers;
        this.blackout = blackout;
    }

    // Requesting and withdrawing changes.

    /// Requests a change, unless the same request, or one that needs no votes for the same change, is open already.
    DesiredChange want(FailoverRequest request, String reason, DesiredChange.Origin origin) {
        return want(request, reason, origin, state.now());
    }

    /// @param evidence when this node last began to look whether the backend answers
    DesiredChange want(
            FailoverRequest request,
            String reason,
            DesiredChange.Origin origin,
            MonotonicTime evidence) {
        Optional<DesiredChange> same =
                find(DesiredChange.Aim.of(request), request.backendIds().getFirst());
        if (same.isPresent() && covers(same.get(), request)) {
            same.get().strengthen(origin);
            return same.get();
        }
        DesiredChange desired = new DesiredChange(request, reason, origin, state.now());
        desired.evidence(evidence);
        desired.replaces(state.backends().primary());
        replace(same, desired);
        ask(desired);
        return desired;
    }

    private static boolean covers(DesiredChange desired, FailoverRequest request) {
        boolean weaker = desired.isConfirmed() && !request.has(FailoverRequest.CONFIRMED);
        return !desired.isUnclear() && (weaker || desired.request().equals(request));
    }

    /// Probes the backend first. If it is dead, sends `request`, which other nodes must confirm. If it is alive, sends
    /// `ifAlive`, because only an operator detaches a living backend.
    DesiredChange probeFirst(FailoverRequest request, String reason, FailoverRequest ifAlive) {
        int backend = request.backendIds().getFirst();
        Optional<DesiredChange> same = find(DesiredChange.Aim.of(request), backend);
        if (same.isPresent() && !endsIfBackendAnswers(same.get())) {
            same.get().strengthen(DesiredChange.Origin.POOL);
            return same.get();
        }
        DesiredChange desired =
                new DesiredChange(request, reason, DesiredChange.Origin.POOL, state.now());
        desired.ifAlive(ifAlive);
        long token = state.freshToken();
        desired.asking(
                DesiredChange.Step.PROBING, token, state.now().plus(EngineLimits.PROBE_PATIENCE));
        replace(same, desired);
        state.act(new BridgeAction.Probe(token, backend));
        return desired;
    }

    /// Whether this request would end although the backend, which the pool has now detached, may have missed writes.
    private boolean endsIfBackendAnswers(DesiredChange desired) {
        return desired.origin() == DesiredChange.Origin.HEALTH
                && !mayBeGivenBack(desired.backend());
    }

    /// Answers the caller when the change ends.
    void join(DesiredChange desired, long caller) {
        desired.callers().add(caller);
        if (desired.step() == DesiredChange.Step.HELD && desired.isExplained()) {
            decide(desired, true, "");
        }
        if (desired.step() == DesiredChange.Step.VOTING) {
            callers.limitWait(desired.callers(), EngineLimits.VOTE_VISIT);
        }
    }

    private void replace(Optional<DesiredChange> old, DesiredChange fresh) {
        old.ifPresent(desired -> {
            fresh.callers().addAll(desired.callers());
            fresh.strengthen(desired.origin());
            desiredChanges.remove(desired);
        });
        desiredChanges.add(fresh);
    }

    Optional<DesiredChange> find(DesiredChange.Aim aim, int backend) {
        return desiredChanges.stream()
                .filter(desired -> desired.aim() == aim && desired.backend() == backend)
                .findFirst();
    }

    /// The change that waits in this step for the answer with this token.
    private @Nullable DesiredChange awaiting(DesiredChange.Step step, long token) {
        for (DesiredChange desired : desiredChanges) {
            if (desired.step() == step && desired.token() == token) {
                return desired;
            }
        }
        return null;
    }

    void withdraw(DesiredChange.Aim aim, int backend, Predicate<DesiredChange> which) {
        find(aim, backend)
                .filter(which)
                .ifPresent(desired -> end(desired, true, "the request was withdrawn"));
    }

    /// Tells the leader that a backend against which this node has voted answers again. Otherwise that vote and a later one of
    /// another node could form a majority, although the two nodes never saw a failure at the same time.
    void withdrawVote(int backend) {
        if (votes.remove(backend) && state.isReplicationManaged()) {
            var request =
                    new FailoverRequest(
                            FailoverKind.DEGENERATE, FailoverRequest.WITHDRAWN, List.of(backend));
            state.act(new BridgeAction.Want(state.freshToken(), request, "it answers again"));
        }
    }

    // Progress of the changes.

    /// Reports a failed backend to the cluster only if another backend answers, because otherwise a failover has no
    /// target. Two kinds are reported at once: a backend that a replicating pgpool has detached, because it misses
    /// writes if only some pools leave it out; and a standby without PCP, because then nobody could give it back to
    /// the local pgpool, which has detached it already.
    private void ask(DesiredChange desired) {
        boolean failure = accuses(desired);
        if (failure && isOld(desired.evidence())) {
            probeAgain(desired);
            return;
        }
        if (desired.aim() == DesiredChange.Aim.ATTACH) {
            verify(desired);
            return;
        }
        boolean returnable =
                state.settings().canApply() || desired.backend() == state.backends().primary();
        if (failure && state.settings().primaryReplica() && returnable) {
            compare(desired);
        } else if (failure && isLastCopy(desired)) {
            spare(desired, "it is the last attached backend");
        } else if (failure && isStillWrittenTo(desired) && !desired.isCompared()) {
            compare(desired);
        } else {
            askCluster(desired);
        }
    }

    /// Whether the pool replicates, and would have no backend left. No vote is needed in that mode, so a single node that
    /// reaches no backend would otherwise end the service of all. A backend that the pool has detached itself may have missed
    /// writes already, unless it was the only one.
    private boolean isLastCopy(DesiredChange desired) {
        if (!state.settings().poolReplicates()) {
            return false;
        }
        return desired.origin() == DesiredChange.Origin.POOL
                ? state.isOnlyAttached(desired.backend())
                : state.backends().upBesides(desired.backend()).stream()
                        .allMatch(this::isDetachmentRequested);
    }

    /// Whether the pool replicates and still has the backend attached, so that no write through it can omit the backend.
    private boolean isStillWrittenTo(DesiredChange desired) {
        return state.settings().poolReplicates()
                && desired.origin() == DesiredChange.Origin.HEALTH
                && !state.backends().isQuarantined(desired.backend());
    }

    private boolean isDetachmentRequested(int backend) {
        return votes.contains(backend) && find(DesiredChange.Aim.DETACH, backend).isPresent();
    }

    /// Probes the backend until it answers or the reason to keep it has ended.
    private void spare(DesiredChange desired, String why) {
        if (desired.refused() == 1) {
            state.tell(
                    NoticeLevel.WARN,
                    "backend "
                            + desired.backend()
                            + " does not answer this node, but stays attached in the cluster: "
                            + why);
        }
        desired.evidence(MonotonicTime.ZERO);
        desired.waiting(DesiredChange.Step.DUE, state.now().plus(EngineLimits.RETRY));
        callers.limitWait(desired.callers(), EngineLimits.VOTE_VISIT);
    }

    /// Whether it says that the backend has failed, which other nodes must confirm.
    private static boolean accuses(DesiredChange desired) {
        return desired.aim() == DesiredChange.Aim.DETACH && !desired.isConfirmed();
    }

    /// Whether evidence against a backend is too old to accuse it. What a node saw while it had no leader says nothing once it
    /// has one: it may have been cut off from all others.
    private boolean isOld(MonotonicTime evidence) {
        return evidence.isBefore(state.inTouchSince())
                || state.now().since(evidence).compareTo(EngineLimits.EVIDENCE_MAX) > 0;
    }

    private void probeAgain(DesiredChange desired) {
        long token = state.freshToken();
        desired.evidence(state.now());
        desired.asking(
                DesiredChange.Step.PROBING_AGAIN,
                token,
                state.now().plus(EngineLimits.PROBE_AGAIN_PATIENCE));
        state.act(new BridgeAction.ProbeAgain(token, desired.backend()));
    }

    /// The backend if it answers again, so that nobody has to give it up; empty otherwise.
    OptionalInt probedAgain(long token, boolean alive) {
        DesiredChange desired = awaiting(DesiredChange.Step.PROBING_AGAIN, token);
        if (desired == null) {
            return OptionalInt.empty();
        }
        if (!alive) {
            ask(desired);
            return OptionalInt.empty();
        }
        state.tell(
                NoticeLevel.INFO,
                "backend "
                        + desired.backend()
                        + " answers again, so this node does not request its failover");
        return OptionalInt.of(desired.backend());
    }

    /// Asks for an attachment unless the backend is a second primary. A pool that has a backend attached again without an
    /// operator's order is believed only if the backend fits: a child of pgpool that was connecting to it when it was
    /// detached marks it as up, even minutes later, when its host is back (native `new_connection`).
    private void verify(DesiredChange desired) {
        desired.waiting(DesiredChange.Step.VERIFYING, MonotonicTime.NEVER);
        checks.ask(desired.backend(), verdict -> verified(desired, verdict));
    }

    private void verified(DesiredChange desired, AttachChecks.Verdict verdict) {
        if (!desiredChanges.contains(desired) || desired.step() != DesiredChange.Step.VERIFYING) {
            return;
        }
        boolean ordered = desired.isExplained() || desired.origin() == DesiredChange.Origin.ORDER;
        boolean late =
                state.now().since(desired.since()).compareTo(EngineLimits.ATTACH_PATIENCE) >= 0;
        if (verdict == AttachChecks.Verdict.FITS
                || (ordered && verdict != AttachChecks.Verdict.SECOND_PRIMARY)) {
            askCluster(desired);
        } else if (verdict != AttachChecks.Verdict.UNCLEAR) {
            notAttached(
                    desired,
                    "it is a primary, but the cluster's primary is backend "
                            + state.backends().primary()
                            + ". "
                            + SecondPrimary.REMEDY);
        } else if (late) {
            notAttached(
                    desired,
                    "Pgpool-II has it attached, but it does not follow a primary that"
                            + " this node knows, and no request from an operator was seen. To"
                            + " attach it anyway, run: pgwatchdog notify failback --node "
                            + desired.backend());
        } else {
            desired.waiting(DesiredChange.Step.DUE, state.now().plus(EngineLimits.RETRY));
        }
    }

    private void notAttached(DesiredChange desired, String why) {
        String text = "backend " + desired.backend() + " is not attached: " + why;
        state.tell(NoticeLevel.WARN, text);
        end(desired, false, text);
    }

    /// An operator ordered this attachment, as pgpool's own command tells.
    void ordered(DesiredChange desired) {
        desired.explain();
        if (desired.step() == DesiredChange.Step.DUE) {
            ask(desired);
        }
    }

    private void compare(DesiredChange desired) {
        List<Integer> others = blackout.othersThan(desired.backend());
        long token = state.freshToken();
        MonotonicTime until =
                others.isEmpty() ? state.now() : state.now().plus(EngineLimits.PROBE_PATIENCE);
        desired.comparing(token, others.size(), until);
        others.forEach(id -> state.act(new BridgeAction.ProbeOther(token, id)));
    }

    void otherProbed(long token, boolean alive) {
        DesiredChange desired = awaiting(DesiredChange.Step.COMPARING, token);
        if (desired == null) {
            return;
        }
        if (alive && state.settings().poolReplicates()) {
            // The network may have returned during the comparison, and no vote would show that.
            desired.otherAnswered();
            probeAgain(desired);
        } else if (alive) {
            askCluster(desired);
        } else if (desired.otherIsSilent()) {
            nobodyAnswers(desired);
        }
    }

    private void nobodyAnswers(DesiredChange desired) {
        if (state.settings().poolReplicates()) {
            // A quarantined backend would miss writes if another one returned first.
            spare(desired, "this node cannot reach any other backend either");
            return;
        }
        blackout.postpone(desired.backend());
        quarantine(
                desired,
                blackout.othersThan(desired.backend()).isEmpty()
                        ? "this node has no other backend to compare with"
                        : "this node cannot reach any other backend either");
    }

    private void askCluster(DesiredChange desired) {
        if (accuses(desired) && state.role() == PoolRole.ALONE) {
            // Nobody decides now, and the request may reach a new leader before the new evidence
            // does.
            desired.waiting(DesiredChange.Step.DUE, state.now().plus(EngineLimits.RETRY));
            return;
        }
        if (accuses(desired) && isOld(desired.evidence())) {
            // There is a leader again since the other backends were asked.
            probeAgain(desired);
            return;
        }
        if (accuses(desired)) {
            votes.add(desired.backend());
        }
        long ticket = state.freshToken();
        desired.asking(
                DesiredChange.Step.ASKED, ticket, state.now().plus(EngineLimits.ANSWER_PATIENCE));
        state.act(new BridgeAction.Want(ticket, desired.request(), desired.reason()));
    }

    void probed(long token, boolean alive, String detail) {
        DesiredChange desired = awaiting(DesiredChange.Step.PROBING, token);
        if (desired == null) {
            return;
        }
        boolean hookMayCome =
                alive
                        && desired.callers().isEmpty()
                        && !desired.concernsAll()
                        && desired.ifAlive().isPresent()
                        && desired.backend() == state.backends().primary();
        boolean poolMayExplain = alive && !desired.isExplained() && state.settings().canApply();
        if (hookMayCome || poolMayExplain) {
            desired.waiting(DesiredChange.Step.HELD, state.now().plus(EngineLimits.HOOK_PATIENCE));
        } else {
            decide(desired, alive, detail);
        }
    }

    /// No operator detached this backend. Changes nothing once the request has been sent.
    void notOrdered(int backend) {
        if (!mayBeGivenBack(backend)) {
            return;
        }
        find(DesiredChange.Aim.DETACH, backend)
                .filter(DesiredChange::isUnclear)
                .ifPresent(DesiredChange::ifAliveNothing);
    }

    /// The pool has told who detached the backend.
    void explained(DesiredChange desired) {
        desired.explain();
        if (desired.step() == DesiredChange.Step.HELD && !desired.callers().isEmpty()) {
            decide(desired, true, "");
        }
    }

    /// Whether a backend that the pool has left out for a moment may come back by itself. Not where pgpool writes to all
    /// backends and has another one, or writes to another one instead: it has missed what clients wrote meanwhile.
    boolean mayBeGivenBack(int backend) {
        return state.settings().poolReplicates()
                ? state.isOnlyAttached(backend)
                : !isReplacedBySubscriber(backend);
    }

    /// Whether this is the publisher, and the clients of the virtual IP write to a subscriber once the pool has left it out.
    private boolean isReplacedBySubscriber(int backend) {
        return state.settings().primaryReplica()
                && !state.settings().streaming()
                && state.leads()
                && backend == state.backends().primary()
                && !blackout.othersThan(backend).isEmpty()
                && !blackout.isRecent();
    }

    private void decide(DesiredChange desired, boolean alive, String detail) {
        boolean explained = desired.isExplained() || !mayBeGivenBack(desired.backend());
        if (alive && (desired.ifAlive().isEmpty() || !explained)) {
            falseAlarm(desired);
            return;
        }
        desiredChanges.remove(desired);
        DesiredChange sure =
                want(
                        alive ? desired.ifAlive().orElseThrow() : desired.request(),
                        desired.reason()
                                + (alive
                                        ? thoughAlive(desired.backend())
                                        : ", and it does not answer: " + detail),
                        desired.origin(),
                        desired.evidence());
        desired.callers().forEach(caller -> join(sure, caller));
    }

    private String thoughAlive(int backend) {
        return mayBeGivenBack(backend)
                ? ", although it answers, so an operator must have requested it"
                : "; it answers, but may have missed writes since";
    }

    /// Requests no failover: the backend answers, and nothing shows that an operator detached it.
    private void falseAlarm(DesiredChange desired) {
        String text =
                "backend "
                        + desired.backend()
                        + " answers, although the local Pgpool-II has detached it: no failover; "
                        + (state.settings().canApply()
                                ? "asking Pgpool-II to attach it again"
                                : "attach it in that Pgpool-II (pcp_attach_node), or if an"
                                        + " operator detached it, run pgwatchdog notify failover"
                                        + " --by-operator");
        state.falseAlarm(desired.backend());
        state.tell(NoticeLevel.WARN, text);
        end(desired, true, text);
    }

    void answered(long ticket, FailoverResult result) {
        DesiredChange desired = awaiting(DesiredChange.Step.ASKED, ticket);
        if (desired == null) {
            return;
        }
        switch (result) {
            case WILL_BE_DONE, PROCEED ->
                    desired.waiting(
                            DesiredChange.Step.DECIDED,
                            state.now().plus(EngineLimits.DONE_PATIENCE));
            case BUILDING_CONSENSUS -> {
                desired.waiting(
                        DesiredChange.Step.VOTING, state.now().plus(state.settings().voteAgain()));
                callers.limitWait(desired.callers(), EngineLimits.VOTE_VISIT);
            }
            case NO_QUORUM, CONSENSUS_MAY_FAIL -> alone(desired, result);
            case ERROR, TRANSITION, SUCCESS, NOT_ALLOWED, LEADER_REJECTED, TIMEOUT ->
                    later(desired, result);
            case INVALID_FUNCTION -> {
                if (desired.aim() == DesiredChange.Aim.PROMOTE) {
                    unknown(desired);
                } else {
                    later(desired, result);
                }
            }
        }
    }

    /// Gives up: the cluster's protocol has no such request, so repeating it is useless.
    private void unknown(DesiredChange desired) {
        String why =
                "the watchdogs of this cluster cannot make backend "
                        + desired.backend()
                        + " the primary: with watchdog_protocol = '3' a switchover goes to the"
                        + " first attached backend other than the primary; first detach the"
                        + " standbys that have a lower number";
        state.tell(NoticeLevel.WARN, why);
        end(desired, false, why);
    }

    private void later(DesiredChange desired, FailoverResult result) {
        int refusals = desired.refused();
        boolean slow = refusals >= EngineLimits.RETRIES_FAST;
        if (refusals == 1 || refusals == EngineLimits.RETRIES_FAST) {
            state.tell(
                    NoticeLevel.WARN,
                    "the cluster did not accept the request to "
                            + desired.request().inWords()
                            + " ("
                            + result
                            + (result == FailoverResult.TRANSITION
                                    ? ": no leader is ready to decide"
                                    : "")
                            + "); trying again"
                            + (slow ? " every few seconds" : ""));
        }
        if (result == FailoverResult.TRANSITION && state.leads()) {
            // A leader that has lost its majority: this node may be the one that is cut off. The
            // sooner its pool has searched for another primary, the sooner it takes the old one
            // back.
            callers.limitWait(desired.callers(), EngineLimits.VOTE_VISIT);
        }
        desired.waiting(
                DesiredChange.Step.DUE,
                state.now().plus(slow ? EngineLimits.RETRY_SLOW : EngineLimits.RETRY));
    }

    /// The other nodes do not confirm the change. A detachment becomes a quarantine on this node; anything else is
    /// requested again.
    private void alone(DesiredChange desired, FailoverResult result) {
        if (desired.aim() != DesiredChange.Aim.DETACH) {
            later(desired, result);
            return;
        }
        String why =
                result == FailoverResult.NO_QUORUM
                        ? "there is no quorum"
                        : "the other nodes do not confirm the failure";
        quarantine(desired, why);
    }

    private void quarantine(DesiredChange desired, String why) {
        if (state.backends().quarantine(desired.backend())) {
            state.tell(
                    NoticeLevel.WARN,
                    "backend "
                            + desired.backend()
                            + " is quarantined on this node: "
                            + desired.reason()
                            + ", but "
                            + why);
        }
        end(desired, true, "quarantined: " + why);
    }

    // Time and the cluster's backend status.

    /// Ends the changes that the cluster's backend status shows, and those that have become impossible; called in each
    /// step.
    void compareWithCluster() {
        votes.removeIf(state.backends()::isDown);
        for (DesiredChange desired : List.copyOf(desiredChanges)) {
            Optional<String> hindrance = state.hindrance(desired.request());
            if (state.backends().conformsTo(desired.request())) {
                end(desired, true, "done");
            } else if (hindrance.isPresent() && !desired.isUnclear()) {
                state.tell(NoticeLevel.WARN, "request abandoned: " + hindrance.get());
                end(desired, false, hindrance.get());
            } else if (hasLeftNoPrimary(desired)) {
                end(
                        desired,
                        false,
                        "backend "
                                + desired.backend()
                                + " was not promoted; the cluster is choosing another primary");
            } else if (isSuperseded(desired)) {
                end(
                        desired,
                        false,
                        "backend %d was not promoted; backend %d is the primary instead"
                                .formatted(desired.backend(), state.backends().primary()));
            }
        }
    }

    /// Whether a switchover has failed after the primary was shut down. If it were requested again, it would later
    /// replace the primary that the cluster has chosen instead.
    private boolean hasLeftNoPrimary(DesiredChange desired) {
        return state.isReplicationManaged()
                && desired.request().has(FailoverRequest.PROMOTE)
                && desired.step() == DesiredChange.Step.DECIDED
                && state.backends().primary() < 0;
    }

    /// Whether a third server has replaced the primary of a switchover, for example because the successor's host has failed.
    private boolean isSuperseded(DesiredChange desired) {
        int primary = state.backends().primary();
        return state.isReplicationManaged()
                && desired.request().has(FailoverRequest.PROMOTE)
                && desired.replaces() >= 0
                && primary >= 0
                && primary != desired.replaces();
    }

    /// Requests again what a previous leader was voting on or had decided, or what nobody could decide.
    void roleChanged() {
        for (DesiredChange desired : desiredChanges) {
            if (desired.step() == DesiredChange.Step.DUE
                    || desired.step() == DesiredChange.Step.VOTING
                    || desired.step() == DesiredChange.Step.DECIDED) {
                desired.waiting(DesiredChange.Step.DUE, state.now());
            }
        }
    }

    void tick() {
        for (DesiredChange desired : List.copyOf(desiredChanges)) {
            if (!state.now().hasReached(desired.due())) {
                continue;
            }
            switch (desired.step()) {
                case PROBING -> probed(desired.token(), false, "the probe returned no result");
                case PROBING_AGAIN -> probedAgain(desired.token(), false);
                case HELD -> decide(desired, true, "");
                case COMPARING -> nobodyAnswers(desired);
                case VERIFYING, DUE, ASKED, VOTING, DECIDED -> ask(desired);
            }
        }
    }

    /// Whether the cluster has yet to decide on this backend. Until then its status in the local pool is not changed.
    boolean concern(int backend) {
        return concernAll()
                || desiredChanges.stream().anyMatch(desired -> desired.backend() == backend);
    }

    /// Whether the cluster has yet to decide on another primary.
    boolean concernAll() {
        return desiredChanges.stream().anyMatch(DesiredChange::concernsAll);
    }

    MonotonicTime deadline() {
        MonotonicTime earliest = MonotonicTime.NEVER;
        for (DesiredChange desired : desiredChanges) {
            earliest = earliest.earlierOf(desired.due());
        }
        return earliest;
    }

    private void end(DesiredChange desired, boolean done, String text) {
        desiredChanges.remove(desired);
        desired.callers().forEach(caller -> callers.answer(caller, done, text));
    }
}
