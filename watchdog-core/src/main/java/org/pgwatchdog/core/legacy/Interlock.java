package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.message.InterlockLock;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.MonotonicTime;

/// The steps by which all nodes handle one backend event, so that one of them runs the commands and the others wait for
/// it (protocol v3, chapter 9). Native nodes wait in steps of half a second; this node continues as soon as it can.
/// While no node is active, native nodes send requests without end or pause; this node sends none.
final class Interlock {
    /// A waiting step of the interlock (native `WD_INTERLOCK_WAIT_MSEC`).
    private static final Duration INTERLOCK_STEP = Duration.ofMillis(500);

    /// Longest wait at each stage of the interlock: 21 times [#INTERLOCK_STEP], as in native nodes.
    private static final Duration INTERLOCK_WAIT = Duration.ofMillis(10_500);

    /// How long a node that is not active leaves it to others to become lock holder.
    private static final Duration HOLDER_PATIENCE = Duration.ofSeconds(1);

    /// How long a backend event waits for a node to become active. Then it is carried out without its commands, and
    /// that is reported.
    private static final Duration HOLDER_WAIT_MAX = Duration.ofMinutes(5);

    private enum Step {
        IDLE,
        /// Finding out which nodes can be reached.
        CONTACT,
        /// Finding out which node holds the interlock.
        HOLDER,
        /// Waiting until all nodes have begun.
        START,
        /// Changing the backends. The holder runs the commands with it, the others wait for them first.
        WORK,
        /// Waiting until all nodes have ended.
        END
    }

    private final LegacyNode node;
    private final Locks locks;
    private final HolderClaim claim;
    private Optional<FailoverOperation> operation = Optional.empty();
    private Step step = Step.IDLE;
    private MonotonicTime began = MonotonicTime.NEVER;
    private MonotonicTime nextTry = MonotonicTime.NEVER;
    private MonotonicTime ends = MonotonicTime.NEVER;
    private @Nullable BroadcastRequest contact;
    private @Nullable BroadcastRequest standing;
    private boolean carrying;

    /// Whether this node runs the commands. It then releases their locks even if it gives the interlock up.
    private boolean commanding;

    private boolean worked;

    Interlock(LegacyNode node) {
        this.node = node;
        this.locks = new Locks(node);
        this.claim = new HolderClaim(node);
    }

    boolean isBusy() {
        return step != Step.IDLE;
    }

    Optional<FailoverOperation> operation() {
        return operation;
    }

    MonotonicTime deadline() {
        return isBusy()
                ? ends.ifAfter(node.now()).earlierOf(nextTry.ifAfter(node.now()))
                : MonotonicTime.NEVER;
    }

    void begin(FailoverOperation wanted) {
        operation = Optional.of(wanted);
        carrying = false;
        worked = false;
        node.out().info(NoticeCode.FAILOVER_STARTED, "backend event " + wanted.id() + " begins");
        if (!node.config().interlock()) {
            step = Step.WORK;
            carryOut(wanted, Locks.commandsOf(wanted));
        } else if (!node.takesPart()) {
            step = Step.WORK;
            carryOut(wanted, List.of());
        } else {
            go(Step.CONTACT);
            contact = node.asks().round(PacketKind.INFO_REQ);
        }
    }

    private void go(Step next) {
        step = next;
        began = node.now();
        ends = began.plus(INTERLOCK_WAIT);
        nextTry = MonotonicTime.NEVER;
    }

    // Messages from peers.

    void unlocked(InterlockLock lock) {
        locks.unlocked(lock);
    }

    /// Decides whether a candidate may hold the interlock. Only the active node decides; all others agree. It refuses
    /// while it is about to take the interlock itself: two native nodes that grant and declare at the same time both
    /// believe that they hold it.
    boolean grants(Member candidate) {
        if (!self().isMaster()) {
            return true;
        }
        boolean another = node.members().lockHolder().filter(one -> one != candidate).isPresent();
        if (!node.rules().grantsInterlock(claim.isUnderWay(), another)) {
            return false;
        }
        candidate.lockHolder(true);
        return true;
    }

    /// Accepts another node as the holder, unless this node holds the interlock or is about to take it. Returns whether
    /// it did.
    boolean concedes(Member holder) {
        if (!node.rules().concedesInterlock(self().lockHolder() || claim.isUnderWay())) {
            return false;
        }
        node.members().all().forEach(one -> one.lockHolder(false));
        holder.lockHolder(true);
        return true;
    }

    // Reports from the bridge.

    void commandDone(DatabaseEventId id, InterlockLock lock) {
        if (isOf(id) && commanding) {
            locks.release(lock);
        }
    }

    void workEnded(DatabaseEventId id, String detail) {
        if (isOf(id) && carrying) {
            worked = true;
            node.out().info(NoticeCode.FAILOVER_ENDED, "backend event " + id + ": " + detail);
        }
    }

    private boolean isOf(DatabaseEventId id) {
        return operation.filter(one -> one.id().equals(id)).isPresent();
    }

    // The steps.

    /// Gives the interlock up if the active node may have given it to another one. This is also checked before each
    /// event, because a message that arrived while the process was paused is no sign of life.
    void giveUpUnlessBacked() {
        if (self().lockHolder() && !node.rules().keepsInterlock(isBacked())) {
            self().lockHolder(false);
            node.out()
                    .warn(
                            NoticeCode.RESIGNED,
                            "the interlock is released: the active node was not"
                                    + " responding, and may have granted it to another node");
        }
    }

    void tick() {
        giveUpUnlessBacked();
        claim.follow(self().isMaster() ? self() : node.members().master().orElse(null));
        Step before;
        do {
            before = step;
            if (step != Step.IDLE && step != Step.WORK && !node.takesPart()) {
                leave();
            }
            switch (step) {
                case IDLE -> {}
                case CONTACT -> contact();
                case HOLDER -> findHolder();
                case START -> awaitStart();
                case WORK -> work();
                case END -> awaitEnd();
            }
        } while (step != before);
    }

    /// Whether the active node still counts this one as the holder: it is this node, or was heard from within the
    /// lease.
    private boolean isBacked() {
        return self().isMaster()
                || node.members()
                        .master()
                        .flatMap(Member::heard)
                        .filter(heard ->
                                node.now().isBefore(heard.plus(node.config().timing().lease())))
                        .isPresent();
    }

    private void contact() {
        if (contact != null && contact.isDone()) {
            if (contact.hasReachedTheLiving()) {
                announce();
                return;
            }
            contact = null;
            nextTry = node.now().plus(INTERLOCK_STEP);
        }
        if (node.now().hasReached(ends)) {
            announce();
        } else if (contact == null && node.now().hasReached(nextTry)) {
            nextTry = MonotonicTime.NEVER;
            contact = node.asks().round(PacketKind.INFO_REQ);
        }
    }

    private void announce() {
        contact = null;
        locks.setAll();
        self().interlocking(true);
        node.asks().round(PacketKind.START_INTERLOCK);
        go(Step.HOLDER);
    }

    private void findHolder() {
        BroadcastRequest stood = standing;
        if (claim.isUnderWay()) {
            claim.outcome().ifPresent(this::holdOrNot);
        } else if (stood != null) {
            if (stood.isDone()) {
                standing = null;
                if (stood.isAgreed() && !stood.isRefused()) {
                    declare();
                } else {
                    nextTry = node.now().plus(INTERLOCK_STEP);
                }
            }
        } else if (self().lockHolder() || node.members().lockHolder().isPresent()) {
            afterHolder();
        } else if (nextTry.isNever() || node.now().hasReached(nextTry)) {
            compete();
        }
    }

    private void compete() {
        nextTry = node.now().plus(INTERLOCK_STEP);
        if (self().isMaster()) {
            declare();
        } else if (node.now().hasReached(began.plus(HOLDER_WAIT_MAX))) {
            node.out()
                    .error(
                            NoticeCode.FAILOVER_EXPIRED,
                            "no node became active to decide which node runs the commands"
                                    + " of a backend event; this node carries out the event without"
                                    + " running them");
            go(Step.START);
            locks.clear();
        } else if (node.members().master().isPresent()
                && node.now().hasReached(began.plus(HOLDER_PATIENCE))) {
            standing = node.asks().round(PacketKind.STAND_FOR_LOCK_HOLDER);
        }
    }

    private void declare() {
        claim.declare();
        claim.outcome().ifPresent(this::holdOrNot);
    }

    /// Takes the interlock if the others agreed and the active node is still there. If the active node that granted it
    /// is gone, the next one does not know of the grant.
    private void holdOrNot(boolean agreed) {
        if (agreed && node.rules().keepsInterlock(isBacked())) {
            self().lockHolder(true);
            afterHolder();
        } else {
            node.asks().round(PacketKind.RESIGN_LOCK_HOLDER);
            nextTry = node.now().plus(INTERLOCK_STEP);
        }
    }

    /// Continues at the step that was interrupted, because a holder may die in the middle of an event.
    private void afterHolder() {
        go(locks.isSet(InterlockLock.START) ? Step.START : Step.WORK);
    }

    private boolean isWithoutHolder() {
        return !self().lockHolder() && node.members().lockHolder().isEmpty();
    }

    private void awaitStart() {
        if (self().lockHolder() && allInterlock(true)) {
            locks.release(InterlockLock.START);
        }
        if (!locks.isSet(InterlockLock.START)) {
            go(Step.WORK);
        } else if (node.now().hasReached(ends)) {
            if (self().lockHolder()) {
                locks.release(InterlockLock.START);
            }
            go(Step.WORK);
        } else if (isWithoutHolder()) {
            go(Step.HOLDER);
        }
    }

    private void work() {
        FailoverOperation wanted = operation.orElseThrow();
        if (worked) {
            if (commanding) {
                locks.left(wanted).forEach(locks::release);
            }
            finishWork();
        } else if (!carrying && node.rules().runsCommands(self().lockHolder())) {
            carryOut(wanted, locks.left(wanted));
        } else if (!carrying) {
            boolean free = locks.left(wanted).isEmpty();
            if (free || node.now().hasReached(ends)) {
                carryOut(wanted, List.of());
            } else if (isWithoutHolder()) {
                go(Step.HOLDER);
            }
        }
    }

    private void carryOut(FailoverOperation wanted, List<InterlockLock> commands) {
        carrying = true;
        commanding = !commands.isEmpty();
        node.out().add(new LegacyEffect.CarryOut(wanted, commands));
    }

    private void finishWork() {
        carrying = false;
        commanding = false;
        if (!node.config().interlock() || !node.takesPart() || !self().interlocking()) {
            leave();
            return;
        }
        self().interlocking(false);
        node.asks().round(PacketKind.END_INTERLOCK);
        go(Step.END);
    }

    private void awaitEnd() {
        boolean late = node.now().hasReached(ends);
        if (self().lockHolder() && (allInterlock(false) || late)) {
            locks.release(InterlockLock.END);
        }
        if (late || !locks.isSet(InterlockLock.END)) {
            if (self().lockHolder()) {
                self().lockHolder(false);
                node.asks().round(PacketKind.RESIGN_LOCK_HOLDER);
            }
            node.members().all().forEach(Member::forgetFlags);
            leave();
        }
    }

    /// Ends the event, whether or not it went through all steps.
    private void leave() {
        self().forgetFlags();
        locks.clear();
        operation = Optional.empty();
        contact = null;
        standing = null;
        claim.drop();
        carrying = false;
        commanding = false;
        step = Step.IDLE;
    }

    private boolean allInterlock(boolean on) {
        return node.members().live().stream()
                .filter(member -> !member.isSuspect())
                .allMatch(member -> member.interlocking() == on);
    }

    private Member self() {
        return node.members().self();
    }
}
