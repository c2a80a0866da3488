package org.pgwatchdog.bridge.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;

/// Changes the status of backends in the local pgpool to match the cluster's, one change at a time.
///
/// If the same running pgpool changed a backend between two views, contrary to the cluster's status, the pool or its
/// operator decided that: it becomes a request to the cluster. Any other difference means that the pool is out of date.
/// After a restart, for example, the cluster's status overrides the pool's status file. A change that this node
/// requested may take effect much later, so [OwnChanges] remembers it until it shows.
final class PoolReconciler {
    /// Pgpool reads its file again also while it searches (native `pool_sleep`). But since 4.0.24, 4.1.17, 4.2.14, 4.3.7,
    /// 4.4.4 and 4.5.0 the end of a search is fixed when it begins.
    private static final String SEARCH_ENDS =
            ". While Pgpool-II searches for a primary, it serves no clients: set"
                    + " search_primary_node_timeout = 10 in its own configuration file and restart"
                    + " it (up to 4.3.6 a reload is enough)";

    private final EngineState state;
    private final DesiredChanges desiredChanges;
    private final ChangeSources sources;
    private final OwnChanges own;
    private final AllBackendsUnreachable blackout;
    private final PrimaryOnlyPlan primaryOnly;
    private final AssumedPrimary assumed = new AssumedPrimary();
    private final InheritedRequests inherited = new InheritedRequests();
    private final StuckPool stuck;
    private final Map<String, MonotonicTime> resting = new TreeMap<>();
    private final TreeSet<String> complaints = new TreeSet<>();

    /// Backends that the pool had left out before this daemon started, where it replicates by itself.
    private final TreeSet<Integer> leftOut = new TreeSet<>();

    private @Nullable PoolView last;
    private boolean reachable;
    private int failedLooks;

    /// What was left to a pool that does not answer, since the last look at it.
    private @Nullable BackendStatuses left;

    private @Nullable PoolChange change;
    private boolean accepted;
    private MonotonicTime due = MonotonicTime.NEVER;
    private MonotonicTime promoteAt = MonotonicTime.NEVER;
    private MonotonicTime ownSearchEnds = MonotonicTime.NEVER;

    PoolReconciler(
            EngineState state,
            DesiredChanges desiredChanges,
            ChangeSources sources,
            OwnChanges own,
            AllBackendsUnreachable blackout,
            PrimaryOnlyPlan primaryOnly) {
        this.primaryOnly = primaryOnly;
        this.own = own;
        this.blackout = blackout;
        this.state = state;
        this.stuck = new StuckPool(state);
        this.desiredChanges = desiredChanges;
        this.sources = sources;
    }

    Optional<PoolView> view() {
        return Optional.ofNullable(last);
    }

    /// Whether the pool still has this backend attached, as far as is known, and will be told to detach it.
    boolean lagsBehind(int backend) {
        return serves(backend) && state.backends().isDown(backend);
    }

    /// Whether the pool can be changed, and has another primary or has not completed a change.
    boolean hasYetToUse(int primary) {
        return state.settings().canApply()
                && reachable
                && last != null
                && (change != null || last.primary() != primary);
    }

    /// Whether clients of the pool may still write to a primary that is being replaced.
    boolean servesReplaced() {
        return serves(state.replaced());
    }

    /// Whether the pool has this backend attached, and can be told to detach it.
    private boolean serves(int backend) {
        return state.settings().canApply() && reachable && last != null && last.isAttached(backend);
    }

    void seen(PoolView told) {
        PoolView view = assumed.complete(told, state.backends().primary());
        PoolView before = last;
        last = view;
        state.poolSeen(view);
        failedLooks = 0;
        if (!reachable) {
            reachable = true;
            state.tell(NoticeLevel.INFO, "the local Pgpool-II answers over PCP");
        }
        if (before == null && view.hadChanges() && state.settings().poolReplicates()) {
            for (int id = 0; id < view.backends().size(); id++) {
                if (view.isUsed(id) && !view.isAttached(id)) {
                    leftOut.add(id);
                }
            }
        }
        if (before == null && state.isReplicationManaged()) {
            inherited.first(view, state.now());
        }
        inherited.seen(view, state.now());
        if (before == null || !before.incarnation().equals(view.incarnation())) {
            restarted(view);
        } else {
            compare(before, view);
            stuck.seen(before, view);
            own.seen(before, view, state.now());
        }
        settle(view);
    }

    /// Forgets what was under way before the pool restarted, and withdraws changes that the pool made and no longer
    /// has.
    private void restarted(PoolView view) {
        endChange();
        own.clear();
        stuck.restarted();
        resting.clear();
        state.forgetFailures();
        for (int id = 0; id < view.backends().size(); id++) {
            sources.poolReversed(id, view.isAttached(id));
        }
    }

    /// The pool's status could not be read. PCP does not answer for a moment after each failover, so one failure means
    /// nothing.
    void lost(String reason) {
        failedLooks++;
        left = null;
        if (failedLooks == EngineLimits.FAILED_LOOKS_MAX) {
            reachable = false;
            state.tell(
                    NoticeLevel.WARN,
                    "the local Pgpool-II does not answer over PCP: "
                            + reason
                            + "; until it does, its backend status is neither read nor changed");
        }
    }

    /// The pool may detach the backend by itself now, or has just done so.
    void mayGiveUp(int id) {
        state.checkFailed(id);
        desiredChanges.notOrdered(id);
    }

    /// Finds what the pool changed by itself since the last view.
    private void compare(PoolView before, PoolView now) {
        for (int id = 0; id < now.backends().size(); id++) {
            if (now.isAttached(id) && !before.isAttached(id)) {
                // It has recovered: who detaches it now has another reason.
                state.checkPassed(id);
            }
            if (now.isGivenUpSince(before, id)) {
                state.checkFailed(id);
            }
        }
        if (state.backends().statuses().isEmpty()) {
            return;
        }
        if (!state.isPrimaryOnly() && isPromotedByHand(before, now)) {
            int old = before.primary() >= 0 ? before.primary() : state.backends().primary();
            sources.poolPromoted(now.primary(), old);
            return;
        }
        for (int id = 0; id < now.backends().size(); id++) {
            boolean attached = now.isAttached(id);
            if (before.isAttached(id) == attached
                    || own.explain(before, id, attached)
                    || isFollowerOfLost(before, now, id)
                    || (!attached && isNoOrder(id))) {
                continue;
            }
            if (attached == state.backends().wantsAttached(id)) {
                sources.poolReversed(id, attached);
            } else {
                sources.poolChanged(id, attached);
            }
        }
    }

    /// Whether the detachment of this backend in the pool says nothing about the cluster's status.
    private boolean isNoOrder(int id) {
        return inherited.arePossible(state.now())
                || (state.isPrimaryOnly() && id != state.backends().primary());
    }

    /// Whether the pool detached this backend only because it followed a primary that the pool lost (native
    /// `follow_primary_command`), not by an operator's order. Pgpool does so when it has found the new primary, which
    /// may be long after the cluster attached the backend again.
    private boolean isFollowerOfLost(PoolView before, PoolView now, int id) {
        int old = before.primary();
        return state.settings().hooks().followPrimary()
                && old >= 0
                && old != id
                && !now.isAttached(old)
                && !now.isAttached(id);
    }

    /// Recognizes `pcp_promote_node`: between two views another backend became the primary and all others were
    /// detached.
    private boolean isPromotedByHand(PoolView before, PoolView now) {
        int primary = now.primary();
        int old = before.primary() >= 0 ? before.primary() : state.backends().primary();
        boolean moved = primary >= 0 && old >= 0 && primary != old && before.isAttached(old);
        boolean otherwise = own.explain(before, old, false) || state.isGivenUp(old);
        if (!moved || primary == state.backends().primary() || otherwise) {
            return false;
        }
        for (int id = 0; id < now.backends().size(); id++) {
            if (id != primary && now.isAttached(id)) {
                return false;
            }
        }
        return !desiredChanges.concern(old);
    }

    // Changing the pool to match the cluster.

    /// Ends the current change if its effect shows.
    private void settle(PoolView view) {
        PoolChange current = change;
        if (current != null && accepted && OwnChanges.shows(current, view)) {
            complaints.remove(inWords(current));
            if (state.isPrimaryOnly()
                    && view.primary() < 0
                    && current instanceof PoolChange.Attach(int id)) {
                // The pool is still asking for the role. A promotion would end the first sessions.
                resting.put(
                        inWords(new PoolChange.Promote(id)),
                        state.now().plus(EngineLimits.CHANGE_RETRY));
            }
            endChange();
        }
    }

    private void endChange() {
        change = null;
        due = MonotonicTime.NEVER;
    }

    void answered(PoolChange about, boolean taken, String detail) {
        if (!about.equals(change)) {
            return;
        }
        accepted = taken;
        if (taken) {
            due = state.now().plus(patience(about));
            state.act(new BridgeAction.Look());
        } else {
            own.refused(about);
            rest(
                    about,
                    EngineLimits.CHANGE_RETRY,
                    "the local Pgpool-II refuses to " + inWords(about) + ": " + detail);
        }
    }

    /// Postpones a change, so that the others get their turn.
    private void rest(PoolChange about, Duration retry, String complaint) {
        if (complaints.add(inWords(about))) {
            state.tell(NoticeLevel.WARN, complaint);
        }
        resting.put(inWords(about), state.now().plus(retry));
        endChange();
    }

    /// Backends that the pool detached while no pgwatchdog ran beside it have missed writes, whatever the cluster knows.
    private void reportLeftOut() {
        for (int id : List.copyOf(leftOut)) {
            if (state.backends().isUp(id)) {
                sources.poolChanged(id, false);
            }
            if (state.backends().isUp(id) || state.backends().isDown(id)) {
                leftOut.remove(id);
            }
        }
    }

    /// Where pgpool writes to all backends, one that starts with a backend status of its own makes the backends differ with
    /// the first client. Any other would send its first clients to a former primary.
    private void leaveStatus() {
        Optional<BackendStatuses> wanted =
                state.isPrimaryOnly()
                        ? primaryOnly.statusForStart()
                        : state.backends()
                                .statuses()
                                .filter(_ ->
                                        state.settings().poolReplicates()
                                                || last == null
                                                || !reachable);
        BackendStatuses now = wanted.orElse(null);
        if (failedLooks > 0 && now != null && !now.equals(left)) {
            left = now;
            state.act(new BridgeAction.LeaveStatus(now));
        }
    }

    /// Starts the next change that the pool needs; called at the end of each step.
    void reconcile() {
        reportLeftOut();
        // The cluster's primary may have become known since the last view.
        PoolView view = last == null ? null : assumed.complete(last, state.backends().primary());
        last = view;
        boolean searching = view != null && !state.isPrimaryOnly() && isSearching(view);
        stuck.tick(!ownSearchEnds.isNever(), view().filter(_ -> failedLooks == 0));
        boolean possible =
                state.settings().canApply() && reachable && state.backends().statuses().isPresent();
        if (state.isPrimaryOnly()) {
            primaryOnly.tick(view().filter(_ -> possible && change == null));
        }
        leaveStatus();
        if (view != null && change == null && awaitsFirstStatus()) {
            firstNotResting(primaryOnly.changesAtStart(view)).ifPresent(this::begin);
        }
        if (view == null || !possible || change != null || searching) {
            promoteAt = MonotonicTime.NEVER;
            return;
        }
        Optional<PoolChange> next =
                state.isPrimaryOnly()
                        ? firstNotResting(primaryOnly.changesFor(view))
                        : nextFor(view).or(() -> lastResort(view));
        if (next.isPresent()) {
            begin(next.get());
        } else if (resting.isEmpty()) {
            complaints.clear();
        }
    }

    private boolean awaitsFirstStatus() {
        return state.isPrimaryOnly()
                && state.settings().canApply()
                && reachable
                && state.backends().statuses().isEmpty();
    }

    /// Ends a state in which pgpool answers every client with "unable to read message kind".
    ///
    /// With `failover_on_backend_error = off`, a child that cannot connect to the first backend makes the next one the main
    /// node of the whole pool, if the first one is a standby (native `new_connection`). The standby stays attached, and from
    /// then on no login succeeds. Pgpool finds its main node anew at each change of a backend. So the standby is detached, and
    /// [#reconcile] attaches it again.
    void mixedUp() {
        PoolView view = last;
        boolean possible =
                state.settings().canApply()
                        && state.settings().streaming()
                        && reachable
                        && change == null;
        if (!possible || view == null || !view.hasStandbyFirst()) {
            return;
        }
        int standby = view.firstAttached();
        PoolChange detachment = new PoolChange.Detach(standby);
        if (isDecided(standby) && !resting.containsKey(inWords(detachment))) {
            state.tell(
                    NoticeLevel.WARN,
                    "the local Pgpool-II refuses all clients, because it could not reach"
                            + " standby "
                            + standby
                            + " for a moment: detaching the standby in this Pgpool-II and attaching"
                            + " it again, so that clients are accepted");
            request(detachment);
        }
    }

    private void begin(PoolChange next) {
        if (!complaints.contains(inWords(next))) {
            state.tell(
                    NoticeLevel.INFO,
                    "asking the local Pgpool-II to "
                            + inWords(next)
                            + (state.isPrimaryOnly()
                                    ? ", so that it uses only the primary"
                                    : ", to match the cluster's status"));
        }
        request(next);
    }

    private void request(PoolChange next) {
        change = next;
        accepted = false;
        promoteAt = MonotonicTime.NEVER;
        due = state.now().plus(patience(next));
        own.add(next, state.now());
        primaryOnly.forgetAnswers();
        state.act(new BridgeAction.ChangePool(next));
    }

    void tick() {
        boolean rested = resting.values().removeIf(until -> state.now().hasReached(until));
        PoolChange current = change;
        boolean late = current != null && state.now().hasReached(due);
        if (current != null && late) {
            rest(
                    current,
                    detachesStandbys(current)
                            ? EngineLimits.PROMOTE_RETRY
                            : EngineLimits.CHANGE_RETRY,
                    "the local Pgpool-II was asked to "
                            + inWords(current)
                            + (accepted
                                    ? " and accepted, but has not done it in "
                                    : ": no answer in ")
                            + patience(current).toSeconds()
                            + " s; asking again"
                            + (accepted && current instanceof PoolChange.Attach
                                    ? SEARCH_ENDS
                                    : ""));
        }
        if (rested || late) {
            state.act(new BridgeAction.Look());
        }
    }

    MonotonicTime deadline() {
        MonotonicTime earliest = due.earlierOf(promoteAt).earlierOf(stuck.deadline());
        if (!state.now().hasReached(ownSearchEnds)) {
            earliest = earliest.earlierOf(ownSearchEnds);
        }
        for (MonotonicTime until : resting.values()) {
            earliest = earliest.earlierOf(until);
        }
        return earliest;
    }

    /// The next change that the pool needs: the primary first, so that the pool never has none, then detachments, then
    /// attachments.
    private Optional<PoolChange> nextFor(PoolView view) {
        int primary = state.backends().primary();
        List<PoolChange> needed = new ArrayList<>();
        if (isMissing(view, primary)) {
            needed.add(new PoolChange.Attach(primary));
        }
        if (mustPromote(view, primary)) {
            needed.add(new PoolChange.Promote(primary));
        }
        for (int id = 0; id < view.backends().size(); id++) {
            // Without its primary the pool serves no clients while it searches for another one. If
            // only this node cannot reach the primary, there is no other one, so the pool keeps it
            // attached.
            boolean wanted =
                    id != state.replaced()
                            && (state.backends().wantsAttached(id)
                                    || (id == primary && state.backends().isQuarantined(id))
                                    || blackout.leavesAttached(id));
            if (view.isAttached(id) && !wanted && isDecided(id) && !wouldOnlySearch(view)) {
                needed.add(new PoolChange.Detach(id));
            }
        }
        // A pool that gets a standby back before its primary first searches for a primary, in vain
        // and for minutes. So does one whose primary is attached and does not answer.
        boolean primaryMayCome =
                state.backends().isUp(primary)
                        && (desiredChanges.concern(primary)
                                || (state.backends().isQuarantined(primary)
                                        && view.isAttached(primary))
                                || (!view.isAttached(primary)
                                        && (state.backends().wantsAttached(primary)
                                                || blackout.isPostponed(primary))));
        for (int id = 0; id < view.backends().size(); id++) {
            if (isMissing(view, id) && !primaryMayCome) {
                needed.add(new PoolChange.Attach(id));
            }
        }
        return firstNotResting(needed);
    }

    /// A pool without a primary searches for one after each change, which delays the attachment of the next primary.
    private boolean wouldOnlySearch(PoolView view) {
        return state.storesMembers()
                && !view.isAttached(view.primary())
                && !view.isAttached(state.backends().primary());
    }

    private Optional<PoolChange> firstNotResting(List<PoolChange> needed) {
        return needed.stream().filter(one -> !resting.containsKey(inWords(one))).findFirst();
    }

    /// Never while the primary is being replaced: a pool that has found the new one detaches the others, for the operator's
    /// follow_primary_command to attach them.
    private boolean isMissing(PoolView view, int id) {
        return id >= 0
                && view.isUsed(id)
                && !view.isAttached(id)
                && state.replaced() < 0
                && state.backends().wantsAttached(id)
                && state.mayAttach(id)
                && isDecided(id);
    }

    /// Whether the cluster has a status for the backend and no decision on it is pending.
    private boolean isDecided(int id) {
        return (state.backends().isUp(id) || state.backends().isDown(id))
                && !desiredChanges.concern(id);
    }

    /// Whether the pool has the cluster's primary attached, but does not take it for the primary.
    private boolean overlooks(PoolView view, int primary) {
        return state.settings().streaming()
                && view.isAttached(primary)
                && view.primary() != primary
                && state.backends().wantsAttached(primary)
                && isDecided(primary);
    }

    /// Whether to promote the primary in the pool's status. That detaches all other backends, so it is right only if
    /// the cluster has them detached, or if detaching the old primary would leave sessions alive ([StuckPool]).
    private boolean mustPromote(PoolView view, int primary) {
        boolean possible = overlooks(view, primary);
        if (view.hasStandbyFirst()
                && view.isAttached(view.primary())
                && state.backends().isDown(view.primary())) {
            return possible;
        }
        for (int id = 0; possible && id < view.backends().size(); id++) {
            boolean other = id != primary && view.isUsed(id);
            possible = !other || (!state.backends().wantsAttached(id) && isDecided(id));
        }
        return possible;
    }

    /// Promotes the cluster's primary in the pool's status if the pool has another primary and nothing else to change:
    /// it learns of the new one in no other way. The other backends are attached again after that.
    private Optional<PoolChange> lastResort(PoolView view) {
        int primary = state.backends().primary();
        if (!overlooks(view, primary) || !resting.isEmpty()) {
            promoteAt = MonotonicTime.NEVER;
            return Optional.empty();
        }
        if (promoteAt.isNever()) {
            boolean settled = view.primary() < 0 || view.isAttached(view.primary());
            promoteAt =
                    state.now()
                            .plus(
                                    settled
                                            ? EngineLimits.OLD_PRIMARY_PATIENCE
                                            : EngineLimits.PRIMARY_PATIENCE);
        }
        return state.now().hasReached(promoteAt)
                ? Optional.of(new PoolChange.Promote(primary))
                : Optional.empty();
    }

    /// Whether the pool is searching for a new primary: it detached its own, and the cluster has another one. Any
    /// change would make the pool fail over once more, so it gets [EngineLimits#OWN_SEARCH] first.
    private boolean isSearching(PoolView view) {
        int old = view.primary();
        int primary = state.backends().primary();
        if (old < 0 || primary < 0 || old == primary || view.isAttached(old)) {
            ownSearchEnds = MonotonicTime.NEVER;
            return false;
        }
        if (ownSearchEnds.isNever()) {
            ownSearchEnds = state.now().plus(EngineLimits.OWN_SEARCH);
            state.act(new BridgeAction.Look());
        }
        return !state.now().hasReached(ownSearchEnds);
    }

    /// How long a change may take before it is requested again. Repeating an attachment or detachment does no harm, and
    /// helps: a child of pgpool that connects to a backend during its detachment marks it attached again. A second
    /// promotion would be one more failover.
    private Duration patience(PoolChange about) {
        return detachesStandbys(about)
                ? EngineLimits.PROMOTE_PATIENCE
                : EngineLimits.CHANGE_PATIENCE;
    }

    private boolean detachesStandbys(PoolChange about) {
        return about instanceof PoolChange.Promote && !state.isPrimaryOnly();
    }

    private static String inWords(PoolChange change) {
        return switch (change) {
            case PoolChange.Detach(int id) -> "detach backend " + id;
            case PoolChange.Attach(int id) -> "attach backend " + id;
            case PoolChange.Promote(int id) -> "make backend " + id + " the primary";
        };
    }
}
