package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.replication.epoch.Promotions;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// The standby reconciler, which keeps one PostgreSQL server running as a standby of the cluster's primary. It has the
/// server started, pointed at the primary, rewound if necessary, and attached when it has caught up. The caller calls
/// [#next] repeatedly. Each call returns one step, and [#trouble()] reports any problem that needs an operator.
///
/// A server is rewound only if the primary responds as a primary at that moment and the primary's timeline history
/// shows that the server has diverged. A former primary is compared in this way before it is pointed at any source of
/// WAL.
///
/// For example, A crashed with WAL up to LSN 120, and B was promoted at LSN 100. A is rewound, which discards its WAL
/// after LSN 100, only when B responds as the primary. While B does not respond, A keeps all of its data.
public final class Upkeep {
    /// How long a server stays down after a crash, so that a failover gets the CPU first.
    private static final Duration RESTART = Duration.ofSeconds(1);

    /// How long the cluster's primary stays down after a crash. A failover may be about to replace it.
    private static final Duration RESTART_OF_PRIMARY = Duration.ofSeconds(10);

    /// How long the primary stays down while a failover replaces it. Pgpool-II still sends writes to it, which a
    /// standby would reject.
    private static final Duration RESTART_OF_REPLACED = Duration.ofSeconds(3);

    /// How long a standby may receive no WAL from a responding primary before it is excluded from client traffic and
    /// from promotion.
    private static final Duration STALLED = Duration.ofSeconds(10);

    /// How long a start may take before an operator is told, unless it still makes progress.
    private static final Duration START = Duration.ofMinutes(5);

    /// How long the first checkpoint waits after a promotion. It flushes all that the server has replayed, and the first commits
    /// would queue behind those writes. A rewind requests its own checkpoint.
    private static final Duration BEFORE_CHECKPOINT = Duration.ofSeconds(10);

    /// The replay lag, in bytes, at which any standby is attached. A standby that replays quickly may lag more.
    public static final long LAG_MAX = ReplayTime.LAG_MAX;

    private final int backend;
    private final Means means;
    private final Attachment attachment = new Attachment();
    private final CutOff cutOff = new CutOff();
    private final StandbyReplay replay = new StandbyReplay();
    private final PrimaryProgress progress;
    private final boolean managesSynchronous;

    private final RetrySchedule retries = new RetrySchedule();
    private final PendingOrder order = new PendingOrder();
    private final TimelineConflict conflict;
    private final StandbyProgress standby;
    private Trouble trouble = Trouble.NONE;
    private Duration now = Duration.ZERO;
    private boolean maintenance;
    private boolean alone;
    private ClusterRecord record = ClusterRecord.NONE;
    private Promotions promotions = Promotions.NONE;
    private List<String> permanentSlots = List.of();
    private int primary = -1;

    /// Whether a step that may have stopped the server has finished since the last report.
    private boolean acted;

    /// The actions that are possible and permitted on the server.
    ///
    /// @param name the server's `application_name`
    /// @param local whether the server's files and programs are on this host; otherwise it is managed over SQL only
    /// @param autoCopy `replication_auto_copy`
    public record Means(String name, boolean local, boolean autoCopy) {}

    /// What an operator has asked for.
    public enum Order {
        NONE,
        /// Start the server if necessary, retry any failed step, and attach the server.
        FOLLOW,
        /// Replace the server's data directory with a base backup of the primary.
        COPY
    }

    /// What to do next.
    public enum Step {
        REST,
        /// Start the server as a standby.
        START,
        /// Start the cluster's primary read-only, so that it can be made the primary again.
        START_HELD_BACK,
        /// Shut a second primary down, and start it as a standby.
        DEMOTE,
        /// Create a replication slot for the server on the primary, and point the server at the primary.
        FOLLOW,
        REWIND,
        COPY,
        ATTACH,
        DETACH,
        /// Restart a standby whose replay is stopped by low settings, a hanging `restore_command`, a recovery target or damaged WAL.
        RESTART,
        /// Complete the first checkpoint after a promotion, which `pg_rewind` depends on.
        CHECKPOINT,
        /// Terminate a primary that cannot write WAL, so that a standby takes over.
        TERMINATE
    }

    public Upkeep(int backend, Means means) {
        this(backend, means, FailoverLimits.NONE);
    }

    /// Creates a reconciler that applies the operator's limit for a primary that cannot write WAL.
    public Upkeep(int backend, Means means, FailoverLimits limits) {
        this.progress = new PrimaryProgress(limits);
        this.managesSynchronous = limits.synchronous() != SynchronousMode.OFF;
        this.backend = backend;
        this.means = means;
        this.conflict = new TimelineConflict(backend);
        this.standby = new StandbyProgress(backend);
    }

    /// The current problem that an operator needs to know about.
    public Trouble trouble() {
        return trouble;
    }

    /// The operator's command that has not been carried out yet.
    public Order order() {
        return order.get();
    }

    public void ordered(Duration time, Order wanted) {
        order.set(time, wanted);
        attachment.expectReturn(time);
        retries.reset();
        cutOff.ordered();
    }

    /// Sets the cluster record. While the server is detached, the record must have been read after the view that is
    /// passed to [#next].
    public void recordIs(ClusterRecord current) {
        attachment.recordIs(current);
    }

    /// Sets the record with whose [WalBound] the servers are compared. It must be older than the reports that are passed
    /// to [#next].
    public void compareWith(ClusterRecord earlier) {
        record = earlier;
    }

    /// Sets what the cluster record says about promotions. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public void promotionsAre(Promotions current) {
        promotions = current;
    }

    /// Sets `replication_permanent_slots`, which are not reported as unused.
    public void permanentSlotsAre(List<String> names) {
        permanentSlots = List.copyOf(names);
    }

    /// Sets whether the node is in maintenance mode.
    public void maintenanceIs(boolean on) {
        maintenance = on;
    }

    /// Sets whether this server is the only one that could be the primary, so that no failover can replace it.
    public void aloneIs(boolean only) {
        alone = only;
    }

    /// Notes whether the server is attached. Call this before asking the primary, because a late answer would make it seem that this
    /// host has stood still while the cluster detached the server.
    public void noteAttachment(Duration time, ClusterView view, Report own) {
        boolean streams = view.inTouch() && own.streamsFrom(view.primary());
        attachment.note(time, streams, view.isAttached(backend));
    }

    /// Whether [#next] needs the primary's report. The report is needed once for each new primary. After that it is not
    /// needed while the standby is healthy, so that a healthy standby causes no queries on the primary.
    public boolean needsPrimary(ClusterView view, Report own) {
        boolean well =
                own.streamsFrom(view.primary())
                        && own.receiver().managed()
                        && view.isAttached(backend)
                        && !own.staysDetached()
                        && !needsRestart(own)
                        && !order.exists()
                        && cutOff.knowsPrimary();
        return view.inTouch() && view.primary() >= 0 && view.primary() != backend && !well;
    }

    /// Returns the next step.
    ///
    /// @param time never less than at the last call
    /// @param source the report of the cluster's primary, taken after `own`; may be unknown unless [#needsPrimary]
    /// @param history the WAL history of that primary
    public Step next(
            Duration time, ClusterView view, Report own, Report source, WalHistory history) {
        note(time, view, own, source);
        trouble =
                firstOf(
                        withFailedCopy(own.trouble()),
                        conflict.trouble(own),
                        retries.failure(),
                        progress.trouble(),
                        Rollback.ofPrimary(record, own, maintenance));
        if (!view.inTouch()
                || (view.paused() && !order.exists() && !isHeld(own, source))
                || (own.trouble().code() == Code.DISK_BROKEN && !order.is(Order.COPY))) {
            order.endIfFutile(now, trouble);
            return Step.REST;
        }
        boolean served =
                source.is(State.PRIMARY)
                        && source.backend() == primary
                        && primary != backend
                        && (order.exists() || mayFollow(own, source));
        if (served) {
            order.primarySeen(now);
        }
        Step step =
                served && (order.is(Order.COPY) || own.is(State.AWAITS_COPY))
                        ? detachOr(view, Step.COPY)
                        : decide(
                                view,
                                own,
                                served ? Optional.of(source) : Optional.empty(),
                                history);
        if (!order.exists()
                && ((maintenance && !MaintenanceMode.permits(step))
                        || (view.paused() && step != Step.FOLLOW))) {
            return Step.REST;
        }
        if (step == Step.DETACH) {
            attachment.expectReturn(now);
        }
        if (step == Step.REST || (step == Step.FOLLOW && order.isOverdue(now))) {
            order.endIfFutile(now, trouble);
        }
        return retries.permits(now, step) ? step : Step.REST;
    }

    /// A standby that has been kept from streaming would have reconnected by itself, so it may follow even during a pause.
    /// So may one that has ignored the order of a failover because of its split record.
    private static boolean isHeld(Report own, Report source) {
        return own.receiver().slot().equals(TimelineFiles.MISSING_SLOT)
                || (own.has(Flag.SPLIT_RECORD) && source.timeline() > own.timeline());
    }

    /// Unreadable files remain the problem after a failed attempt to replace them, but the remedy is now that of the failure.
    private Trouble withFailedCopy(Trouble own) {
        return own.code() == Code.DISK_BROKEN && retries.hasBaseBackupFailed()
                ? new Trouble(
                        own.code(),
                        own.cause() + "; " + retries.failure().cause(),
                        retries.failure().remedy())
                : own;
    }

    private static Trouble firstOf(Trouble... troubles) {
        return Stream.of(troubles).filter(one -> !one.isNone()).findFirst().orElse(Trouble.NONE);
    }

    private void note(Duration time, ClusterView view, Report own, Report source) {
        now = time;
        if (view.inTouch() && view.primary() != primary) {
            primary = view.primary();
            cutOff.primaryChanged();
            standby.primaryChanged(now);
            retries.reset();
        }
        if (view.inTouch()) {
            cutOff.note(now, own, primary, source);
        }
        if (own.is(State.STOPPED) && !standby.last().is(State.STOPPED) && !acted) {
            retries.reset();
        }
        acted = false;
        standby.note(now, own, primary, source);
        noteAttachment(now, view, own);
        conflict.note(own, source, primary, standby.streams(), bindingRecord());
        progress.note(now, own);
        replay.note(now, own, bindingRecord());
    }

    private Step decide(ClusterView view, Report own, Optional<Report> source, WalHistory history) {
        if (own.answers()
                && source.filter(it -> !it.systemId().equals(own.systemId())).isPresent()) {
            // Never overwritten automatically: it may be the only copy of some other database.
            trouble =
                    Trouble.needsCopy(
                            Code.OTHER_DATABASE,
                            backend,
                            "its system identifier differs from the primary's, so it is not a replica of the primary");
            return detachOr(view, Step.REST);
        }
        Trouble kept = source.map(it -> Rollback.ofStandby(record, own, it)).orElse(Trouble.NONE);
        if (!kept.isNone() && (own.is(State.STANDBY) || own.is(State.STARTING))) {
            trouble = kept;
            return detachOr(view, Step.REST);
        }
        if (primary == backend
                && view.isAttached(backend)
                && !promotions.epoch().isStored()
                && new RecordWithoutEpochs(bindingRecord())
                        .mustStepDown(own, standby.isInStateFor(STALLED))) {
            // This begins a failover, which finds the recorded primary.
            return Step.DETACH;
        }
        if (means.local()
                && own.is(State.PRIMARY)
                && (promotions.isIncomplete(own) || own.has(Flag.REMOTE))) {
            return Step.DEMOTE;
        }
        boolean isTwin = source.filter(it -> promotions.isTwin(own, it, history)).isPresent();
        if (isTwin) {
            trouble = conflict.foundTwin(own);
        }
        if (conflict.hasReusedTimelineId() && (own.answers() || own.is(State.STARTING))) {
            return detachOr(view, Step.REST);
        }
        if (kept.isNone()
                && !isTwin
                && source.isPresent()
                && needsOfflineComparison(own, source.get())) {
            Optional<Step> repair = compare(view, own, source.get(), history);
            if (repair.isPresent()) {
                return repair.get();
            }
        }
        if (own.has(Flag.RESTORE_HANGS) && source.filter(_ -> history.isGoneFor(own)).isEmpty()) {
            return restart(own);
        }
        return byState(view, own, source, history);
    }

    private Step byState(
            ClusterView view, Report own, Optional<Report> source, WalHistory history) {
        return switch (own.state()) {
            case PRIMARY -> asPrimary(view, own, source, history);
            case STANDBY ->
                    source.map(it -> asStandby(view, own, it, history))
                            .orElseGet(() -> alone(view, own));
            case STARTING -> starting(view, own, source, history);
            case STOPPED -> stopped();
            case CRASHED_PRIMARY ->
                    primary == backend || primary < 0
                            ? after(
                                    primary == backend && !alone ? RESTART_OF_PRIMARY : RESTART,
                                    Step.START_HELD_BACK)
                            : after(RESTART, startOfFormerPrimary(own, source));
            case CRASHED_STANDBY ->
                    after(primary == backend ? RESTART_OF_REPLACED : RESTART, Step.START);
            case EMPTY ->
                    unusable(
                            view,
                            source,
                            Trouble.needsCopy(
                                    Code.NO_DATABASE, backend, "its data directory is empty"));
            case DAMAGED ->
                    unusable(
                            view,
                            source,
                            Trouble.needsCopy(
                                    Code.REWIND_FAILED,
                                    backend,
                                    "pg_rewind has not finished, so its files are unusable"));
            case PROMOTING, REPAIRING, AWAITS_COPY, UNKNOWN -> Step.REST;
        };
    }

    /// Chooses how to start a crashed former primary. It starts as an ordinary standby only if the cluster's primary
    /// responds and is on the same or a later timeline. Otherwise it is held back: it starts read-only and can become
    /// the primary again.
    ///
    /// For example, B on timeline 2 has replaced A on timeline 1. B crashes and all daemons restart, so the cluster may
    /// regard A as the primary again. Fencing stops A only as long as B is reported as held back. If B started as an
    /// ordinary standby, A could accept writes without the commits of B.
    private static Step startOfFormerPrimary(Report own, Optional<Report> source) {
        boolean isReplaced = source.filter(it -> it.timeline() >= own.timeline()).isPresent();
        return isReplaced ? Step.START : Step.START_HELD_BACK;
    }

    /// Whether a server that does not respond must be compared with the primary by reading its files. A former primary
    /// is always compared in this way. A standby is started first, because it may be able to follow without a rewind.
    private boolean needsOfflineComparison(Report own, Report source) {
        boolean isolated = own.has(Flag.ISOLATED);
        boolean due =
                switch (own.state()) {
                    case STARTING -> isolated || standby.isInStateFor(STALLED);
                    case CRASHED_PRIMARY, CRASHED_STANDBY ->
                            (isolated || !retries.failure().isNone())
                                    && standby.isInStateFor(RESTART);
                    case STOPPED -> order.is(Order.FOLLOW);
                    default -> false;
                };
        return due && own.timeline() > 0 && own.systemId().equals(source.systemId());
    }

    /// Returns the step for a server that cannot follow this primary; empty if it can.
    ///
    /// A server whose timeline descends from the primary's is never rewound. For example, B has just been promoted to
    /// timeline 2 and C already follows it, while this node still regards A on timeline 1 as the primary. Rewinding C
    /// to match A would discard commits of B.
    private Optional<Step> compare(
            ClusterView view, Report own, Report source, WalHistory history) {
        Relation relation = history.relationOf(own, source);
        if (relation == Relation.DESCENDANT) {
            // The primary may be the one that is outdated, until a failover in progress has ended.
            if (standby.isStalledFor(STALLED)) {
                trouble = conflict.foundAhead(own);
            }
            return own.has(Flag.ISOLATED) || own.is(State.STANDBY)
                    ? restIfRunning(own, stalled(view) ? Step.DETACH : Step.REST)
                    : Optional.empty();
        }
        if (relation == Relation.UNRELATED && own.timeline() == source.timeline()) {
            // pg_rewind cannot tell two timelines with the same number apart.
            trouble = conflict.foundUnrelated(own);
            return restIfRunning(own, detachOr(view, Step.REST));
        }
        conflict.foundRelated();
        if (!history.hasLeft(own, source)) {
            return Optional.empty();
        }
        Step step = diverged(view, source);
        return step == Step.REST ? restIfRunning(own, step) : Optional.of(step);
    }

    /// A server that is left to an operator is still started, so that its data can be saved.
    private static Optional<Step> restIfRunning(Report own, Step step) {
        return own.is(State.STANDBY) || own.is(State.STARTING)
                ? Optional.of(step)
                : Optional.empty();
    }

    /// Returns the step for a server that is starting. It may need WAL from the primary before it accepts connections.
    private Step starting(
            ClusterView view, Report own, Optional<Report> source, WalHistory history) {
        if (source.isPresent()
                && standby.isStuckFor(RetrySchedule.LONGEST_PAUSE)
                && history.isGoneFor(own)) {
            return walMissing(view, source);
        }
        if (trouble.isNone() && standby.isInStateFor(START)) {
            trouble = troubleOfLongStart(own, source);
        }
        return source.filter(it -> !cutOff.holds(now, it) && it.systemId().equals(own.systemId()))
                                .filter(it -> own.timeline() > 0 && !history.hasLeft(own, it))
                                .isPresent()
                        && standby.isInStateFor(RetrySchedule.FIRST_PAUSE)
                ? Step.FOLLOW
                : Step.REST;
    }

    private Trouble troubleOfLongStart(Report own, Optional<Report> source) {
        String cause = "it has been starting for more than " + START.toMinutes() + " minutes";
        if (standby.isIdleFor(RetrySchedule.LONGEST_PAUSE)) {
            return new Trouble(
                    Code.START_FAILED,
                    cause,
                    "see its server log; if it is not replaying WAL, run: pgwatchdog database copy "
                            + backend);
        }
        // Such a server would follow a busy primary for ever without accepting connections.
        return source.filter(it -> ReplayTime.hasCaughtUp(own, it)).isPresent()
                ? new Trouble(
                        Code.START_FAILED,
                        cause + ", although it has caught up with the primary",
                        "see its server log, and check that hot_standby is on")
                : Trouble.NONE;
    }

    private Step after(Duration wait, Step step) {
        return (standby.isInStateFor(wait) && retries.permitsStart(now)) || order.exists()
                ? step
                : Step.REST;
    }

    private Step stopped() {
        if (order.is(Order.FOLLOW)) {
            return primary == backend ? Step.START_HELD_BACK : Step.START;
        }
        if (retries.failure().isNone() && standby.isInStateFor(STALLED)) {
            trouble =
                    new Trouble(
                            Code.STOPPED,
                            "somebody has shut it down",
                            "start it, or run: pgwatchdog database follow " + backend);
        }
        return Step.REST;
    }

    private Step asPrimary(
            ClusterView view, Report own, Optional<Report> source, WalHistory history) {
        if (primary == backend) {
            order.end();
            return means.local() && Rollback.mustStop(record, own)
                    ? Step.DEMOTE
                    : asClusterPrimary(own);
        }
        if (source.isEmpty()) {
            return Step.REST;
        }
        Relation relation = history.relationOf(own, source.get());
        if (view.isAttached(backend)) {
            // One that was promoted a moment ago is not the cluster's primary yet.
            boolean lasts = standby.isInStateFor(STALLED);
            boolean isRecorded = record.primary() == backend;
            if (relation != Relation.DESCENDANT
                    || (lasts && bindingRecord().isInUse() && !isRecorded)) {
                return Step.DETACH;
            }
            if (!lasts || isRecorded || maintenance) {
                return Step.REST;
            }
        } else if (means.local()
                && relation != Relation.DESCENDANT
                && own.timeline() != source.get().timeline()) {
            return Step.DEMOTE;
        }
        trouble = conflict.secondPrimary(own);
        return Step.REST;
    }

    /// A standby follows only the recorded primary.
    private boolean mayFollow(Report own, Report source) {
        return (promotions.epoch().isStored() && !maintenance)
                ? source.backend() == promotions.epoch().primary()
                : new RecordWithoutEpochs(bindingRecord()).mayFollow(own, source);
    }

    /// In maintenance mode, the operator may have chosen another primary than the recorded one.
    private ClusterRecord bindingRecord() {
        return maintenance ? ClusterRecord.NONE : record;
    }

    private Step asClusterPrimary(Report own) {
        Step step =
                !means.local()
                        ? Step.REST
                        : progress.hasStalledTooLong()
                                ? Step.TERMINATE
                                : own.has(Flag.CHECKPOINT_DUE)
                                                && standby.isInStateFor(BEFORE_CHECKPOINT)
                                        ? Step.CHECKPOINT
                                        : Step.REST;
        if (step == Step.REST) {
            retries.reset();
        }
        Trouble refusal =
                retries.failure().code() == Code.WAL_STALLED ? retries.failure() : Trouble.NONE;
        trouble =
                firstOf(
                        refusal,
                        progress.trouble(),
                        Rollback.ofPrimary(record, own, maintenance),
                        Slots.unused(own, permanentSlots));
        return step;
    }

    /// Returns the step for a standby when the primary was not queried or does not respond.
    private Step alone(ClusterView view, Report own) {
        if (standby.streams() && !needsPrimary(view, own)) {
            retries.reset();
            trouble = firstOf(replayTrouble(own), Slots.unused(own, permanentSlots));
        }
        return Step.REST;
    }

    private Step asStandby(ClusterView view, Report own, Report source, WalHistory history) {
        // A diverged server is disconnected even if there is no failover.
        boolean hasDiverged = own.timeline() < source.timeline() && history.hasLeft(own, source);
        if (cutOff.holds(now, source) && !own.streamsFrom(primary) && !hasDiverged) {
            return Step.REST;
        }
        if (StandbyReplay.mustPrecedeComparison(own, source)) {
            return stalled(view) ? Step.DETACH : Step.REST;
        }
        Optional<Step> repair =
                repairDamagedWal(view, own, source, history)
                        .or(() -> compare(view, own, source, history));
        if (repair.isPresent()) {
            return repair.get();
        }
        if (needsRestart(own)) {
            trouble = firstOf(retries.failure(), replayTrouble(own));
            return detachOr(view, restart(own));
        }
        if (own.streamsFrom(primary) && own.receiver().managed()) {
            return following(view, own, source);
        }
        if (own.receiver().streams() && !own.receiver().managed()) {
            return foreign(view, own, source);
        }
        if (standby.isStuckFor(STALLED) && history.isGoneFor(own)) {
            return walMissing(view, Optional.of(source));
        }
        // The WAL receiver of a delayed standby starts only when the delay has passed for all WAL
        // that it has.
        if (standby.isStuckFor(STALLED) && trouble.isNone() && !own.isDelayedStandby()) {
            trouble = whyNotStreaming(own);
        }
        return stalled(view) ? Step.DETACH : Step.FOLLOW;
    }

    private boolean needsRestart(Report own) {
        return own.has(Flag.NEEDS_RESTART) || (means.local() && replay.mustLeaveRecoveryTarget());
    }

    /// Returns the step for a standby whose replay has stopped at damaged WAL that the primary has too.
    private Optional<Step> repairDamagedWal(
            ClusterView view, Report own, Report source, WalHistory history) {
        if (!WalEnd.isDamaged(own)
                || history.divergenceOf(own, source) <= own.server().replayed()) {
            return Optional.empty();
        }
        Trouble damage = warning(own, Code.WAL_DAMAGED);
        if (history.hasLeft(own, source)
                || (replay.isDamageLasting() && history.isGoneFor(WalEnd.replayable(own)))) {
            return Optional.of(
                    replay.isDamageLasting()
                            ? unusable(view, Optional.of(source), damage)
                            : Step.REST);
        }
        trouble = replay.isDamageLasting() ? firstOf(trouble, damage) : trouble;
        return replay.mustRestartForDamage()
                ? Optional.of(detachOr(view, restart(own)))
                : Optional.empty();
    }

    private Step walMissing(ClusterView view, Optional<Report> source) {
        return unusable(
                view,
                source,
                Trouble.needsCopy(
                        Code.LOG_MISSING,
                        backend,
                        "the primary no longer has the WAL that it needs: its replication slot was"
                                + " missing, or it was disconnected for too long"));
    }

    /// Restarts the server, unless a configuration error would prevent it from starting again.
    private static Step restart(Report own) {
        return warning(own, Code.CONFIGURATION_ERROR).isNone() ? Step.RESTART : Step.REST;
    }

    /// Explains why a standby does not stream. The WAL receiver starts only after all WAL has been replayed, and it
    /// learns of a new primary only through a configuration reload.
    private Trouble whyNotStreaming(Report own) {
        return firstOf(
                warning(own, Code.CONFIGURATION_ERROR),
                replayTrouble(own),
                warning(own, Code.REPLAY_BLOCKED),
                new Trouble(
                        Code.NOT_STREAMING,
                        "it receives no WAL from the primary",
                        "see its server log; as a last resort, run: pgwatchdog database copy "
                                + backend));
    }

    private static Trouble replayTrouble(Report own) {
        return warning(own, Code.REPLAY_PAUSED);
    }

    private static Trouble warning(Report own, Code code) {
        return own.details().warning(code).orElse(Trouble.NONE);
    }

    private boolean stalled(ClusterView view) {
        return view.isAttached(backend) && standby.isStalledFor(STALLED);
    }

    /// Returns the step for a standby that streams with settings that pgwatchdog did not write. These settings may
    /// contain the `application_name` under which it confirms commits.
    ///
    /// For example, A has `synchronous_standby_names = 'old_b'`, and B streams under that name. If pgwatchdog gave B
    /// another name, commits on A would wait indefinitely. Unless pgwatchdog manages that setting, it leaves B
    /// unchanged and reports the problem.
    private Step foreign(ClusterView view, Report own, Report source) {
        SynchronousStandbys synchronous =
                SynchronousStandbys.of(source.server().synchronousNames());
        if (managesSynchronous || synchronous.count() == 0 || synchronous.includes(means.name())) {
            return Step.FOLLOW;
        }
        Step step = own.streamsFrom(primary) ? following(view, own, source) : Step.REST;
        trouble =
                new Trouble(
                        Code.NOT_SYNCHRONOUS,
                        "after a failover its application_name will be "
                                + means.name()
                                + ", which is not listed in synchronous_standby_names",
                        "correct backend_application_name"
                                + backend
                                + " or synchronous_standby_names");
        return step;
    }

    private Step following(ClusterView view, Report own, Report source) {
        if (!standby.streams()) {
            return Step.REST;
        }
        if (view.isAttached(backend) || own.staysDetached()) {
            order.end();
        }
        retries.reset();
        trouble = firstOf(own.trouble(), replayTrouble(own));
        if (own.staysDetached()) {
            return detachOr(view, Step.REST);
        }
        return (order.exists() || attachment.isWanted(backend))
                        && trouble.isNone()
                        && !view.isAttached(backend)
                        && ReplayTime.hasCaughtUp(own, source)
                ? Step.ATTACH
                : Step.REST;
    }

    private Step diverged(ClusterView view, Report source) {
        if (retries.failure().code() == Code.REWIND_REFUSED
                || retries.failure().code() == Code.COPY_FAILED) {
            return unusable(view, Optional.of(source), retries.failure());
        }
        if (!means.local()) {
            trouble =
                    new Trouble(
                            Code.NEEDS_REWIND,
                            "it has WAL that the primary never received, and no pgwatchdog runs on its host",
                            "run on its host: pgwatchdog database follow " + backend);
        }
        return detachOr(view, means.local() ? Step.REWIND : Step.REST);
    }

    /// Returns the step for a server that only a new base backup can repair.
    private Step unusable(ClusterView view, Optional<Report> source, Trouble why) {
        trouble = retries.hasBaseBackupFailed() ? retries.failure() : why;
        if (source.isEmpty()) {
            return Step.REST;
        }
        return detachOr(view, means.autoCopy() && means.local() ? Step.COPY : Step.REST);
    }

    /// Returns the given step if the server is detached. Otherwise the server is detached first, so that no client uses
    /// it.
    private Step detachOr(ClusterView view, Step step) {
        return view.isAttached(backend) ? Step.DETACH : step;
    }

    /// Records the result of the last step.
    ///
    /// @param result why the step failed; [Trouble#NONE] if it succeeded
    public void ended(Duration time, Step step, Trouble result) {
        now = time;
        acted = step != Step.FOLLOW && step != Step.ATTACH && step != Step.DETACH;
        if (!result.isNone()) {
            retries.failed(now, result);
            Trouble reported = standby.last().trouble();
            trouble = reported.code() == Code.DISK_BROKEN ? withFailedCopy(reported) : result;
            // Ending the command reports the reason to the operator who is waiting for it.
            order.end();
            return;
        }
        retries.succeeded(now, step);
        if (step == Step.RESTART) {
            replay.restarted();
        }
        if (step == Step.COPY || step == Step.REWIND) {
            order.filesRepaired();
            conflict.repaired();
        }
    }
}
