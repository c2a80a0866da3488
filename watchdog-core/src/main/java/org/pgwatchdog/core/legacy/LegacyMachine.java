package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.event.NetworkCondition;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.MonotonicTime;

/// Runs the local state: updates what this node knows by each event, lets the state decide, and does the regular work.
/// The only class that changes the state.
final class LegacyMachine {
    /// Changes of state within one step; more are a bug and stop the node.
    private static final int MOVES_PER_STEP_MAX = 16;

    /// The core runs at least this often, even without a deadline.
    static final Duration BEAT = Duration.ofSeconds(1);

    private final LegacyNode node;
    private final PeerLiveness liveness;
    private final Interlock interlock;
    private final BackendEvents backends;
    private final Recovery recovery;
    private final Responder responder;
    private @Nullable LegacyState state;
    private MonotonicTime wakesAt = MonotonicTime.NEVER;

    LegacyMachine(LegacyNode node) {
        this.node = node;
        this.liveness = new PeerLiveness(node);
        this.interlock = new Interlock(node);
        this.backends = new BackendEvents(node, interlock);
        this.recovery = new Recovery(node);
        this.responder = new Responder(node, interlock, backends, recovery);
    }

    /// The state, once started.
    Optional<LegacyState> state() {
        return Optional.ofNullable(state);
    }

    boolean isRecovering() {
        return recovery.isActive();
    }

    /// Handles one event completely. Deadlines that have passed come first: a node that was paused beyond the end of
    /// its lease has lost it, whatever the event says.
    void handle(LegacyEvent event) {
        if (event instanceof LegacyEvent.Shared(Event.Started _)) {
            if (state != null) {
                throw new IllegalStateException("started twice");
            }
            node.members().self().startAt(node.wall());
            node.out().info(NoticeCode.STATE_CHANGED, "watchdog starts");
            move(new InitState(node));
        } else if (state == null) {
            throw new IllegalStateException(event + " before the start");
        } else {
            if (node.now().hasReached(wakesAt.plus(node.config().timing().napMax()))) {
                node.overslept();
            }
            settle();
            interlock.giveUpUnlessBacked();
            accept(event);
            node.tellStatus();
        }
        node.asks().expire();
        settle();
        doRegularWork();
        settle();
        node.answerNow();
        wakesAt = deadline();
    }

    /// When to handle `DeadlineReached` at the latest.
    MonotonicTime deadline() {
        if (state == null) {
            return MonotonicTime.NEVER;
        }
        return node.now()
                .plus(BEAT)
                .earlierOf(state.deadline())
                .earlierOf(node.asks().deadline())
                .earlierOf(node.vip().deadline())
                .earlierOf(node.ballot().until())
                .earlierOf(node.abstention())
                .earlierOf(liveness.deadline())
                .earlierOf(interlock.deadline())
                .earlierOf(recovery.deadline());
    }

    private void doRegularWork() {
        node.vip().tick();
        liveness.tick();
        recovery.tick();
        backends.tick();
        interlock.tick();
        backends.tick();
        interlock.tick();
    }

    private void settle() {
        for (int moves = 0; moves <= MOVES_PER_STEP_MAX; moves++) {
            node.lookForMaster();
            Optional<LegacyState> next = state == null ? Optional.empty() : state.next();
            if (next.isEmpty()) {
                return;
            }
            move(next.get());
        }
        throw new IllegalStateException(
                "more than "
                        + MOVES_PER_STEP_MAX
                        + " changes of state in one step, now "
                        + node.phase());
    }

    private void move(LegacyState next) {
        LegacyState old = state;
        if (old != null) {
            old.exit();
            node.out()
                    .info(
                            NoticeCode.STATE_CHANGED,
                            "watchdog node state changed from ["
                                    + old.phase()
                                    + "] to ["
                                    + next.phase()
                                    + "]");
        }
        state = next;
        node.phase(next.phase());
        next.enter();
    }

    private void accept(LegacyEvent event) {
        switch (event) {
            case LegacyEvent.Shared(var shared) -> acceptShared(shared);
            case LegacyEvent.RequestReceived received -> responder.received(received);
            case LegacyEvent.RequestDistrusted distrusted -> responder.distrusted(distrusted);
            case LegacyEvent.Answered(var exchange, var answer) ->
                    node.asks().answered(exchange, answer);
            case LegacyEvent.AskFailed(var exchange, var failure, _) ->
                    node.asks().failed(exchange, failure);
            case LegacyEvent.HeartbeatHeard(var host, var port, var status) ->
                    liveness.heard(host, port, status);
            case LegacyEvent.VipProbed(var ticket, var answered) -> {
                if (state instanceof InitState init) {
                    init.probed(ticket, answered);
                }
            }
            case LegacyEvent.CommandDone(var id, var lock) -> interlock.commandDone(id, lock);
        }
    }

    private void leave(String reason) {
        if (node.phase() != LegacyPhase.LEAVING) {
            move(new LeavingState(node, reason));
        }
    }

    private void acceptShared(Event event) {
        switch (event) {
            case Event.DeadlineReached _,
                    Event.FailoverStarted _,
                    Event.BackendsReported _,
                    Event.AddressMayLinger _,
                    Event.AddressMayOverlap _,
                    Event.PrimaryHostPreferred _,
                    Event.CommitsAreLocal _,
                    Event.MembersChanged _,
                    Event.PrimaryRecorded _,
                    Event.ShutdownProgressed _,
                    Event.VipReadinessReported _ -> {}
            // This protocol knows no leases.
            case Event.DatabasesGuarded(var guarded, _, _) ->
                    node.out().add(new Effect.PermitPrimary(guarded, MonotonicTime.NEVER));
            case Event.LifecheckReported(var id, var status, var message) ->
                    judged(id.value(), status, message);
            case Event.NetworkReported(var condition, _, var hasVip) -> network(condition, hasVip);
            case Event.LocalPgpoolReported(var alive, var detail) ->
                    fit(Eligibility.Reason.POOL, alive, "the local Pgpool-II is down: " + detail);
            case Event.OutsideReported(var reached, var detail) ->
                    fit(
                            Eligibility.Reason.OUTSIDE,
                            reached,
                            "this node is isolated from the network: " + detail);
            case Event.EscalationEnded(var ticket, var succeeded, var detail) ->
                    node.vip().upEnded(ticket, succeeded, detail);
            case Event.DeescalationEnded(var ticket, var succeeded, var detail) ->
                    node.vip().downEnded(ticket, succeeded, detail);
            case Event.FailoverWanted(var ticket, var request, _) ->
                    backends.wanted(ticket, request);
            case Event.FailoverEnded(var id, _, var detail) -> interlock.workEnded(id, detail);
            case Event.SwitchoverRequested(var client, var to, var cause) -> {
                String refusal = switchOver(to.flatMap(node.members()::find), cause);
                String answer = refusal.isEmpty() ? "handing over" : refusal;
                node.out().answerOperator(client, refusal.isEmpty(), answer);
            }
            case Event.PauseRequested(var client, _) ->
                    node.out()
                            .answerOperator(
                                    client,
                                    false,
                                    "pause is not supported with watchdog_protocol = '3'");
            case Event.RecoveryRequested order -> recovery.requested(order);
            case Event.ClientsDrained(var ticket, var drained) -> recovery.drained(ticket, drained);
            case Event.ShutdownRequested(var reason) -> leave(reason);
            case Event.RestartRequested(var reason) -> leave(reason);
            case Event.Started _,
                    Event.Resumed _,
                    Event.VipLeft _,
                    Event.LinkOpened _,
                    Event.PeerAccepted _,
                    Event.LinkClosed _,
                    Event.ConnectFailed _,
                    Event.MessageReceived _,
                    Event.SendFailed _,
                    Event.IpcRequested _,
                    Event.IpcClientGone _,
                    Event.VipPrepared _,
                    Event.VotePersisted _,
                    Event.WitnessAnswered _,
                    Event.WitnessFailed _,
                    Event.FailoverReviewed _,
                    Event.PrimaryEnded _,
                    Event.ConfigReloaded _ ->
                    throw new IllegalStateException(
                            event + " is not supported with watchdog_protocol = '3'");
        }
    }

    private void network(NetworkCondition condition, boolean vipPresent) {
        fit(
                Eligibility.Reason.NETWORK,
                condition == NetworkCondition.USABLE,
                "no usable network: " + condition);
        if (!vipPresent) {
            node.vip().vanished();
        }
    }

    private void judged(int id, LifecheckStatus status, String message) {
        if (id == 0) {
            fit(
                    Eligibility.Reason.LIFECHECK,
                    status != LifecheckStatus.DEAD,
                    "the life check declares this node dead: " + message);
        } else if (id < node.members().all().size()) {
            liveness.judged(node.members().all().get(id), status);
        }
    }

    private void fit(Eligibility.Reason reason, boolean good, String detail) {
        if (good) {
            node.eligibility().clear(reason);
        } else {
            node.eligibility().set(reason, detail);
        }
    }

    /// Begins a switchover. Returns the reason for a refusal, or an empty text. The protocol elects by start time, so
    /// the successor cannot be chosen freely.
    private String switchOver(Optional<Member> to, Optional<String> cause) {
        if (!(state instanceof ActiveState active)) {
            return "this node is not active: run the command on the active node";
        }
        Optional<Member> oldest = node.members().live().stream().min(Member.SENIORITY);
        if (oldest.isEmpty()) {
            return "there is no standby node to hand over to";
        }
        if (to.isPresent() && to.get() != oldest.get()) {
            return "the oldest standby, " + oldest.get() + ", would become active, not " + to.get();
        }
        active.handOver(
                cause.map(why -> why + "; handing over to ")
                                .orElse("an operator has requested a hand-over to ")
                        + oldest.get());
        return "";
    }
}
