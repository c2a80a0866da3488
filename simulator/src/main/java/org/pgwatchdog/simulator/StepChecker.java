package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.WatchdogState;

/// Checks that must succeed after every step of one node. They use only the event, the effects and the snapshots.
final class StepChecker {
    /// How many command ids of peers are kept, because replies and relayed messages may carry them: at least this many,
    /// and [#FOREIGN_IDS_PER_NODE] for each node.
    private static final int FOREIGN_IDS_MIN = 512;

    private static final int FOREIGN_IDS_PER_NODE = 64;

    /// A node takes its own ids one after the other. An id that is further ahead is not its own.
    private static final int OWN_ID_JUMP_MAX = 1024;

    /// Maximum number of effects of one step: a broadcast to all peers for each signal of a step.
    private static final int EFFECTS_PER_STEP_MAX = 1024;

    /// Maximum number of wake-ups in a row that leave the deadline in the past. More is a bug.
    private static final int DEADLINE_REPEATS_MAX = 16;

    /// Maximum number of state changes of a node within [#PACE_SPAN]. An election makes five, and processes after a
    /// freeze may go through several elections in a row.
    private static final int STATE_CHANGES_MAX = 60;

    private static final Duration PACE_SPAN = Duration.ofSeconds(1);

    private final SimHost host;
    private final RecentIds foreignIds;
    private int lastOwnId;
    private boolean anyOwnId;
    private long lastTicket;
    private int deadlinesInVain;
    private MonotonicTime paceEnds = MonotonicTime.ZERO;
    private int changesInSpan;

    /// @param nodes the number of nodes in the cluster
    StepChecker(SimHost host, int nodes) {
        this.host = host;
        this.foreignIds = new RecentIds(Math.max(FOREIGN_IDS_MIN, FOREIGN_IDS_PER_NODE * nodes));
    }

    /// Counts wake-ups that leave the deadline in the past. The daemon's loop would spin forever.
    void deadlineServed(boolean stillPast) {
        deadlinesInVain = stillPast ? deadlinesInVain + 1 : 0;
        if (deadlinesInVain > DEADLINE_REPEATS_MAX) {
            throw failure("the deadline does not move on");
        }
    }

    void check(
            MonotonicTime now,
            Event event,
            ClusterSnapshot before,
            ClusterSnapshot after,
            List<Effect> effects) {
        if (effects.size() > EFFECTS_PER_STEP_MAX) {
            throw failure(effects.size() + " effects of one step, " + event);
        }
        rememberForeignId(event);
        checkTransition(now, event, before, after, effects);
        checkSnapshot(event, after);
        checkEscalation(event, after, effects);
        for (Effect effect : effects) {
            switch (effect) {
                case Effect.Send(_, int id, _) -> checkId(now, id, effect);
                case Effect.SendOutbound(_, int id, _) -> checkId(now, id, effect);
                case Effect.Escalate(long ticket) -> checkTicket(ticket);
                case Effect.Deescalate(long ticket) -> checkTicket(ticket);
                case Effect.ReassertVip(long ticket) -> checkTicket(ticket);
                default -> {
                    // No further check.
                }
            }
        }
    }

    /// Limits the state changes of a node, because each one causes work for all others.
    private void checkPace(MonotonicTime now, int changes) {
        if (now.hasReached(paceEnds)) {
            paceEnds = now.plus(PACE_SPAN);
            changesInSpan = 0;
        }
        changesInSpan += changes;
        if (changesInSpan > STATE_CHANGES_MAX) {
            throw failure("changed its state " + changesInSpan + " times in a moment");
        }
    }

    private void checkTransition(
            MonotonicTime now,
            Event event,
            ClusterSnapshot before,
            ClusterSnapshot after,
            List<Effect> effects) {
        WatchdogState from = before.localNode().state();
        WatchdogState to = after.localNode().state();
        int changes = 0;
        for (Effect effect : effects) {
            if (effect instanceof Effect.Notice(var code, _, _)
                    && code == NoticeCode.STATE_CHANGED) {
                changes++;
            }
        }
        checkPace(now, changes);
        if (changes == 0 && from != to) {
            throw failure(from + " became " + to + " without a notice, on " + event);
        }
        if (changes > 0 && !LegalTransitions.lead(from, to, changes)) {
            throw failure(
                    "no %d arrows lead from %s to %s, on %s".formatted(changes, from, to, event));
        }
    }

    private void checkSnapshot(Event event, ClusterSnapshot after) {
        WatchdogState state = after.localNode().state();
        if (after.escalated() && state != WatchdogState.LEADER) {
            throw failure(state + " counts as escalated after " + event);
        }
        if (after.standbyCount() >= after.nodes().size()) {
            throw failure(after.standbyCount() + " standbys after " + event);
        }
        if (after.memberRemoteCount() >= after.nodes().size()) {
            throw failure(after.memberRemoteCount() + " remote members after " + event);
        }
    }

    /// Only a leader whose quorum permits it may start to raise the address. If it steps down in the same step, it must
    /// order the release afterwards.
    private void checkEscalation(Event event, ClusterSnapshot after, List<Effect> effects) {
        boolean raised = false;
        for (Effect effect : effects) {
            if (effect instanceof Effect.Escalate || effect instanceof Effect.ReassertVip) {
                raised = true;
            } else if (effect instanceof Effect.Deescalate) {
                raised = false;
            }
        }
        if (!raised) {
            return;
        }
        if (after.localNode().state() != WatchdogState.LEADER) {
            throw failure(after.localNode().state() + " raises the address, on " + event);
        }
        // While the cluster is paused, the promises behind the lease replace the quorum.
        boolean promised = after.paused() && after.leaseRemaining().isPresent();
        if (!after.quorum().permitsEscalation() && !promised) {
            throw failure("raises the address with " + after.quorum() + ", on " + event);
        }
    }

    private void rememberForeignId(Event event) {
        if (event instanceof Event.MessageReceived(_, int id, _)) {
            foreignIds.add(id);
        } else if (event instanceof Event.PeerAccepted(_, int id, _)) {
            foreignIds.add(id);
        }
    }

    private void checkId(MonotonicTime now, int id, Effect effect) {
        int jump = id - lastOwnId;
        boolean own = !anyOwnId || (jump >= 0 && jump <= OWN_ID_JUMP_MAX);
        if (foreignIds.contains(id)) {
            return;
        }
        if (own) {
            lastOwnId = id;
            anyOwnId = true;
        } else {
            throw failure(
                    "command id %s is neither the next after %s nor a peer's, at %s in %s"
                            .formatted(
                                    Integer.toUnsignedString(id),
                                    Integer.toUnsignedString(lastOwnId),
                                    now,
                                    effect));
        }
    }

    private void checkTicket(long ticket) {
        if (ticket <= lastTicket && lastTicket != 0) {
            throw failure("ticket " + ticket + " after " + lastTicket);
        }
        lastTicket = ticket;
    }

    private Violation failure(String text) {
        return Violation.safety(host + ": " + text);
    }
}
