package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Keeps one database a standby of the cluster's primary: started, following, rewound if it has to be, and attached when it
/// has caught up. Asked again and again; it names one step at a time, or the trouble that it leaves to an operator.
///
/// Nothing is taken from a database unless the primary answers as one at that moment, and its timeline history shows
/// that the database has diverged. A former primary is compared in this way before it is pointed at any source of WAL.
public final class Upkeep {
    /// How long a database stays down after a crash. A failover needs the processors first.
    private static final Duration RESTART = Duration.ofSeconds(1);

    /// The same for the cluster's primary, which a failover may be about to replace.
    private static final Duration RESTART_OF_PRIMARY = Duration.ofSeconds(10);

    /// The same while a failover replaces it. The pools still send writes there, which a standby would refuse.
    private static final Duration RESTART_OF_REPLACED = Duration.ofSeconds(3);

    /// How long a standby may receive nothing from a primary that answers, before it is kept from clients and from promotion.
    private static final Duration STALLED = Duration.ofSeconds(10);

    /// How long a standby gets to connect before it is told once more; also the first pause after a step has failed.
    private static final Duration AGAIN = Duration.ofSeconds(2);

    private static final Duration AGAIN_MAX = Duration.ofMinutes(1);

    /// The pause after a copy has failed: each attempt is a load on the primary.
    private static final Duration COPY_AGAIN = Duration.ofMinutes(10);

    /// How long a start may take before an operator is told.
    private static final Duration START = Duration.ofMinutes(5);

    /// How long an operator's order waits for a primary, or for the end of a trouble.
    private static final Duration ORDER = Duration.ofSeconds(30);

    /// The most that a standby may not have replayed when it is attached.
    public static final long LAG_MAX = 16 << 20;

    private final int backend;
    private final Means means;
    private final Attachment attachment = new Attachment();
    private final CutOff cutOff = new CutOff();
    private final PrimaryProgress progress;
    private final boolean managesSynchronous;

    private Trouble trouble = Trouble.NONE;

    /// Why the last step failed, until the database is well.
    private Trouble failure = Trouble.NONE;

    /// Why its timeline is not the cluster's. This outlasts the primary, so that a failover does not choose the server.
    private Trouble stray = Trouble.NONE;

    private Order order = Order.NONE;
    private Duration now = Duration.ZERO;
    private Duration restUntil = Duration.ZERO;
    private Duration nextStart = Duration.ZERO;
    private Duration servedAt = Duration.ZERO;
    private Duration orderedAt = Duration.ZERO;
    private Duration pause = AGAIN;
    private Duration stateSince = Duration.ZERO;
    private Duration movedAt = Duration.ZERO;
    private boolean streamed;
    private boolean maintenance;
    private int primary = -1;
    private Report last;

    /// Whether a step that may have stopped the server has ended since the last look.
    private boolean acted;

    /// The timeline on which it was seen to be a primary; zero if none, or if it has followed one since.
    private long written;

    /// Whether the cluster's primary has written a timeline with that same number. Neither PostgreSQL nor `pg_rewind` can tell
    /// the two apart.
    private boolean rival;

    /// What can and may be done to the database.
    ///
    /// @param name its `application_name`
    /// @param local whether its files and programs are at hand; otherwise there is only SQL
    /// @param autoCopy `replication_auto_copy`
    public record Means(String name, boolean local, boolean autoCopy) {}

    /// What an operator has asked for.
    public enum Order {
        NONE,
        /// Start it if need be, try again what has failed, and attach it.
        FOLLOW,
        /// Replace it by a copy of the primary.
        COPY
    }

    /// What to do next.
    public enum Step {
        REST,
        /// Start it as a standby.
        START,
        /// Start the cluster's primary read-only, so that it can be made the primary again.
        START_HELD_BACK,
        /// Shut a second primary down, and start it as a standby.
        DEMOTE,
        /// Get it a slot on the primary, and point it there.
        FOLLOW,
        REWIND,
        COPY,
        ATTACH,
        DETACH,
        /// Restart a standby whose replay needs higher settings, or waits for a `restore_command` that hangs.
        RESTART,
        /// Complete the first checkpoint after a promotion, which `pg_rewind` depends on.
        CHECKPOINT,
        /// Terminate a primary that cannot write WAL, so that a standby takes over.
        TERMINATE
    }

    public Upkeep(int backend, Means means) {
        this(backend, means, FailoverLimits.NONE);
    }

    /// The same with the operator's limit for a primary that cannot write WAL.
    public Upkeep(int backend, Means means, FailoverLimits limits) {
        this.progress = new PrimaryProgress(limits);
        this.managesSynchronous = limits.synchronous() != SynchronousMode.OFF;
        this.backend = backend;
        this.means = means;
        this.last = Report.unknown(backend);
    }

    /// What an operator has to know now.
    public Trouble trouble() {
        return trouble;
    }

    /// The operator's order that is not carried out yet.
    public Order order() {
        return order;
    }

    public void ordered(Duration time, Order wanted) {
        order = wanted;
        servedAt = time;
        orderedAt = time;
        attachment.expectReturn(time);
        forgetFailure();
        cutOff.ordered();
    }

    /// Sets the cluster record. While the database is detached, it must have been read after the view that [#next] gets.
    public void recordIs(ClusterRecord current) {
        attachment.recordIs(current);
    }

    /// Sets whether the node is in maintenance mode.
    public void maintenanceIs(boolean on) {
        maintenance = on;
    }

    /// Whether [#next] needs the primary's report. Once of each primary, then not while all is well, so that this costs the primary nothing.
    public boolean needsPrimary(ClusterView view, Report own) {
        boolean well =
                own.streamsFrom(view.primary())
                        && own.receiver().managed()
                        && view.isAttached(backend)
                        && !own.isDelayedStandby()
                        && !own.has(Flag.NEEDS_RESTART)
                        && order == Order.NONE
                        && cutOff.knowsPrimary();
        return view.inTouch() && view.primary() >= 0 && view.primary() != backend && !well;
    }

    /// Names the next step.
    ///
    /// @param time never less than at the last call
    /// @param source the report of the cluster's primary, taken after `own`; may be unknown unless [#needsPrimary]
    /// @param history the log of that primary
    public Step next(
            Duration time, ClusterView view, Report own, Report source, WalHistory history) {
        note(time, view, own, source);
        trouble =
                firstOf(
                        own.trouble(),
                        rival ? secondPrimary() : stray,
                        failure,
                        progress.trouble());
        if (!view.inTouch()
                || (view.paused() && order == Order.NONE)
                || own.trouble().code() == Code.DISK_BROKEN) {
            endOrderInVain();
            return Step.REST;
        }
        boolean served =
                source.is(State.PRIMARY) && source.backend() == primary && primary != backend;
        servedAt = served ? now : servedAt;
        Step step =
                served && (order == Order.COPY || own.is(State.AWAITS_COPY))
                        ? detachOr(view, Step.COPY)
                        : decide(
                                view,
                                own,
                                served ? Optional.of(source) : Optional.empty(),
                                history);
        if (maintenance && order == Order.NONE && !MaintenanceMode.permits(step)) {
            return Step.REST;
        }
        if (step == Step.DETACH) {
            attachment.expectReturn(now);
        }
        if (step == Step.REST || (step == Step.FOLLOW && hasPassed(orderedAt, ORDER))) {
            endOrderInVain();
        }
        return now.compareTo(restUntil) < 0 && step != Step.DETACH && step != Step.ATTACH
                ? Step.REST
                : step;
    }

    private static Trouble firstOf(Trouble... troubles) {
        return Stream.of(troubles).filter(one -> !one.isNone()).findFirst().orElse(Trouble.NONE);
    }

    /// An order does not wait for better times: by then it may be wrong.
    private void endOrderInVain() {
        if ((order == Order.FOLLOW && !trouble.isNone()) || hasPassed(servedAt, ORDER)) {
            order = Order.NONE;
        }
    }

    private void note(Duration time, ClusterView view, Report own, Report source) {
        now = time;
        if (view.inTouch() && view.primary() != primary) {
            primary = view.primary();
            cutOff.primaryChanged();
            movedAt = now;
            forgetFailure();
        }
        if (view.inTouch()) {
            cutOff.note(now, own, primary, source);
        }
        if (own.state() != last.state()) {
            stateSince = now;
            movedAt = now;
            if (own.is(State.STOPPED) && !acted) {
                forgetFailure();
            }
        }
        acted = false;
        boolean streams = own.streamsFrom(primary);
        // A receiver that is refused its log seems to stream for a moment.
        streamed = streams && last.streamsFrom(primary);
        if (streamed
                || !(own.is(State.STANDBY) || own.is(State.STARTING))
                || !source.is(State.PRIMARY)
                || !own.position().equals(last.position())) {
            movedAt = now;
        }
        attachment.note(now, view.inTouch() && streams, view.isAttached(backend));
        noteRivalry(own, source);
        progress.note(now, own);
        if (streamed || own.is(State.EMPTY) || (own.is(State.PRIMARY) && primary == backend)) {
            stray = Trouble.NONE;
        }
        last = own;
    }

    /// The first timeline is never given twice.
    private void noteRivalry(Report own, Report source) {
        // An isolated server that is not ahead can also be a file system snapshot of the primary.
        boolean ahead = own.has(Flag.ISOLATED) && source.is(State.PRIMARY) && !source.hasAllOf(own);
        if (own.is(State.PRIMARY) || own.is(State.CRASHED_PRIMARY) || ahead) {
            written = own.timeline();
        } else if (streamed || own.is(State.EMPTY)) {
            written = 0;
        }
        boolean same = source.is(State.PRIMARY) && source.timeline() == written;
        rival = written > 1 && primary != backend && (rival || same);
    }

    private Trouble secondPrimary() {
        return new Trouble(
                Code.SECOND_PRIMARY,
                last.is(State.PRIMARY)
                        ? "it runs as a second primary"
                        : "it has run as a second primary",
                "save what was written to it, then on its host: pgwatchdog database copy "
                        + backend);
    }

    private Step decide(ClusterView view, Report own, Optional<Report> source, WalHistory history) {
        if (own.answers()
                && source.filter(it -> !it.systemId().equals(own.systemId())).isPresent()) {
            // Never copied without an order: it may be somebody's only copy of something else.
            trouble =
                    Trouble.needsCopy(
                            Code.OTHER_DATABASE,
                            backend,
                            "it is another database than the primary, not a copy of it");
            return detachOr(view, Step.REST);
        }
        if (rival && (own.answers() || own.is(State.STARTING))) {
            return detachOr(view, Step.REST);
        }
        if (source.isPresent() && needsOfflineComparison(own, source.get())) {
            Optional<Step> repair = compare(view, own, source.get(), history);
            if (repair.isPresent()) {
                return repair.get();
            }
        }
        if (own.has(Flag.RESTORE_HANGS) && source.filter(_ -> history.isGoneFor(own)).isEmpty()) {
            return restart(own);
        }
        return switch (own.state()) {
            case PRIMARY -> asPrimary(view, own, source, history);
            case STANDBY ->
                    source.map(it -> asStandby(view, own, it, history))
                            .orElseGet(() -> alone(view, own));
            case STARTING -> starting(view, own, source, history);
            case STOPPED -> stopped();
            case CRASHED_PRIMARY ->
                    primary == backend || primary < 0
                            ? after(RESTART_OF_PRIMARY, Step.START_HELD_BACK)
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

    /// After all daemons have restarted, the cluster's primary can be an earlier one. Fencing stops it only as long as the later
    /// primary is reported as held back.
    private static Step startOfFormerPrimary(Report own, Optional<Report> source) {
        boolean isReplaced = source.filter(it -> it.timeline() >= own.timeline()).isPresent();
        return isReplaced ? Step.START : Step.START_HELD_BACK;
    }

    /// Whether a server that does not answer is to be compared with the primary by its files. A former primary always is. A
    /// standby is started first, because it may be able to follow without a rewind.
    private boolean needsOfflineComparison(Report own, Report source) {
        boolean isolated = own.has(Flag.ISOLATED);
        boolean due =
                switch (own.state()) {
                    case STARTING -> isolated || hasPassed(stateSince, STALLED);
                    case CRASHED_PRIMARY, CRASHED_STANDBY ->
                            (isolated || !failure.isNone()) && hasPassed(stateSince, RESTART);
                    case STOPPED -> order == Order.FOLLOW;
                    default -> false;
                };
        return due && own.timeline() > 0 && own.systemId().equals(source.systemId());
    }

    /// The step for a server that cannot follow this primary; empty if it can.
    private Optional<Step> compare(
            ClusterView view, Report own, Report source, WalHistory history) {
        Relation relation = history.relationOf(own, source);
        if (relation == Relation.DESCENDANT) {
            // The primary may be the one that is outdated, until a failover in progress has ended.
            if (hasPassed(movedAt, STALLED)) {
                stray =
                        Trouble.needsCopy(
                                Code.AHEAD_OF_PRIMARY,
                                backend,
                                "it is on timeline "
                                        + own.timeline()
                                        + ", which is later than the primary's");
                trouble = stray;
            }
            return own.has(Flag.ISOLATED) || own.is(State.STANDBY)
                    ? restIfRunning(own, stalled(view) ? Step.DETACH : Step.REST)
                    : Optional.empty();
        }
        if (relation == Relation.UNRELATED && own.timeline() == source.timeline()) {
            // pg_rewind cannot tell two timelines with the same number apart.
            stray = secondPrimary();
            trouble = stray;
            return restIfRunning(own, detachOr(view, Step.REST));
        }
        stray = Trouble.NONE;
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

    /// It may need log from the primary before it lets anybody in.
    private Step starting(
            ClusterView view, Report own, Optional<Report> source, WalHistory history) {
        if (source.isPresent() && hasPassed(movedAt, AGAIN_MAX) && history.isGoneFor(own)) {
            return walMissing(view, source);
        }
        if (trouble.isNone() && hasPassed(stateSince, START)) {
            trouble =
                    new Trouble(
                            Code.START_FAILED,
                            "it has been starting for more than " + START.toMinutes() + " minutes",
                            "see PostgreSQL's log there; if it replays no log: pgwatchdog database copy "
                                    + backend);
        }
        return source.filter(it -> !cutOff.holds(now, it) && it.systemId().equals(own.systemId()))
                                .isPresent()
                        && hasPassed(stateSince, AGAIN)
                ? Step.FOLLOW
                : Step.REST;
    }

    private Step after(Duration wait, Step step) {
        return (hasPassed(stateSince, wait) && now.compareTo(nextStart) >= 0) || order != Order.NONE
                ? step
                : Step.REST;
    }

    private Step stopped() {
        if (order == Order.FOLLOW) {
            return primary == backend ? Step.START_HELD_BACK : Step.START;
        }
        if (failure.isNone() && hasPassed(stateSince, STALLED)) {
            trouble =
                    new Trouble(
                            Code.STOPPED,
                            "somebody has shut it down",
                            "start it, or: pgwatchdog database follow " + backend);
        }
        return Step.REST;
    }

    private Step asPrimary(
            ClusterView view, Report own, Optional<Report> source, WalHistory history) {
        if (primary == backend) {
            order = Order.NONE;
            return asClusterPrimary(own);
        }
        if (source.isEmpty()) {
            return Step.REST;
        }
        Relation relation = history.relationOf(own, source.get());
        if (view.isAttached(backend)) {
            // One that was promoted a moment ago is not the cluster's primary yet.
            return relation == Relation.DESCENDANT ? Step.REST : Step.DETACH;
        }
        if (means.local()
                && relation != Relation.DESCENDANT
                && own.timeline() != source.get().timeline()) {
            return Step.DEMOTE;
        }
        trouble = secondPrimary();
        return Step.REST;
    }

    private Step asClusterPrimary(Report own) {
        Step step =
                !means.local()
                        ? Step.REST
                        : progress.hasStalledTooLong()
                                ? Step.TERMINATE
                                : own.has(Flag.CHECKPOINT_DUE) ? Step.CHECKPOINT : Step.REST;
        if (step == Step.REST) {
            forgetFailure();
        }
        Trouble refusal = failure.code() == Code.WAL_STALLED ? failure : Trouble.NONE;
        trouble = firstOf(refusal, progress.trouble(), Slots.unused(own));
        return step;
    }

    /// The primary was not asked, or does not answer.
    private Step alone(ClusterView view, Report own) {
        if (streamed && !needsPrimary(view, own)) {
            forgetFailure();
            trouble = firstOf(replayTrouble(own), Slots.unused(own));
        }
        return Step.REST;
    }

    private Step asStandby(ClusterView view, Report own, Report source, WalHistory history) {
        if (cutOff.holds(now, source) && !own.streamsFrom(primary)) {
            return Step.REST;
        }
        Optional<Step> repair = compare(view, own, source, history);
        if (repair.isPresent()) {
            return repair.get();
        }
        if (own.has(Flag.NEEDS_RESTART)) {
            trouble = firstOf(failure, replayTrouble(own));
            return detachOr(view, restart(own));
        }
        if (own.streamsFrom(primary) && own.receiver().managed()) {
            return following(view, own, source);
        }
        if (own.receiver().streams() && !own.receiver().managed()) {
            return foreign(view, own, source);
        }
        if (hasPassed(movedAt, STALLED) && history.isGoneFor(own)) {
            return walMissing(view, Optional.of(source));
        }
        // The WAL receiver of a delayed standby starts only when the delay has passed for all WAL
        // that it has.
        if (hasPassed(movedAt, STALLED) && trouble.isNone() && !own.isDelayedStandby()) {
            trouble = whyNotStreaming(own);
        }
        return stalled(view) ? Step.DETACH : Step.FOLLOW;
    }

    private Step walMissing(ClusterView view, Optional<Report> source) {
        return unusable(
                view,
                source,
                Trouble.needsCopy(
                        Code.LOG_MISSING,
                        backend,
                        "the primary no longer has the WAL that it needs: its slot was missing, or it was away too long"));
    }

    /// A server is not stopped if it would not start again.
    private static Step restart(Report own) {
        return warning(own, Code.CONFIGURATION_ERROR).isNone() ? Step.RESTART : Step.REST;
    }

    /// The WAL receiver starts only when all WAL has been replayed, and learns of a new primary only by a reload.
    private Trouble whyNotStreaming(Report own) {
        return firstOf(
                warning(own, Code.CONFIGURATION_ERROR),
                replayTrouble(own),
                warning(own, Code.REPLAY_BLOCKED),
                new Trouble(
                        Code.NOT_STREAMING,
                        "it receives nothing from the primary",
                        "see PostgreSQL's log there; if nothing helps: pgwatchdog database copy "
                                + backend));
    }

    private static Trouble replayTrouble(Report own) {
        return warning(own, Code.REPLAY_PAUSED);
    }

    private static Trouble warning(Report own, Code code) {
        return own.details().warning(code).orElse(Trouble.NONE);
    }

    private boolean stalled(ClusterView view) {
        return view.isAttached(backend) && hasPassed(movedAt, STALLED);
    }

    /// It streams with settings of somebody else, which may give it the name by which it confirms commits.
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
                        "after a failover it will be called "
                                + means.name()
                                + ", and synchronous_standby_names does not have this name",
                        "correct backend_application_name"
                                + backend
                                + " or synchronous_standby_names");
        return step;
    }

    private Step following(ClusterView view, Report own, Report source) {
        if (!streamed) {
            return Step.REST;
        }
        if (view.isAttached(backend) || own.isDelayedStandby()) {
            order = Order.NONE;
        }
        forgetFailure();
        trouble = firstOf(own.trouble(), replayTrouble(own));
        if (own.isDelayedStandby()) {
            return detachOr(view, Step.REST);
        }
        return (order != Order.NONE || attachment.isWanted(backend))
                        && trouble.isNone()
                        && !view.isAttached(backend)
                        && own.lagBehind(source) <= LAG_MAX
                ? Step.ATTACH
                : Step.REST;
    }

    private Step diverged(ClusterView view, Report source) {
        if (failure.code() == Code.REWIND_REFUSED || failure.code() == Code.COPY_FAILED) {
            return unusable(view, Optional.of(source), failure);
        }
        if (!means.local()) {
            trouble =
                    new Trouble(
                            Code.NEEDS_REWIND,
                            "it has writes that the primary never got, and no pgwatchdog runs on its host",
                            "run there: pgwatchdog database follow " + backend);
        }
        return detachOr(view, means.local() ? Step.REWIND : Step.REST);
    }

    /// Only a copy helps.
    private Step unusable(ClusterView view, Optional<Report> source, Trouble why) {
        trouble = failure.code() == Code.COPY_FAILED ? failure : why;
        if (source.isEmpty()) {
            return Step.REST;
        }
        return detachOr(view, means.autoCopy() && means.local() ? Step.COPY : Step.REST);
    }

    /// That step, but only when no client uses the database any more.
    private Step detachOr(ClusterView view, Step step) {
        return view.isAttached(backend) ? Step.DETACH : step;
    }

    /// The last step is over.
    ///
    /// @param result why it failed; [Trouble#NONE] if it did not
    public void ended(Duration time, Step step, Trouble result) {
        now = time;
        acted = step != Step.FOLLOW && step != Step.ATTACH && step != Step.DETACH;
        if (!result.isNone()) {
            failure = result;
            trouble = result;
            // The operator who waits for it gets the reason.
            order = Order.NONE;
            rest(result.code() == Code.COPY_FAILED ? COPY_AGAIN : pause);
            return;
        }
        switch (step) {
            case COPY, REWIND -> {
                order = order == Order.COPY ? Order.FOLLOW : order;
                written = 0;
                stray = Trouble.NONE;
                forgetFailure();
            }
            // It may end again at once, as with a full disk.
            case START, START_HELD_BACK -> {
                failure = failure.code() == Code.START_FAILED ? Trouble.NONE : failure;
                nextStart = now.plus(pause);
                pause = longer(pause);
            }
            case FOLLOW -> {
                failure = Trouble.NONE;
                restUntil = now.plus(AGAIN);
            }
            case RESTART, CHECKPOINT -> restUntil = now.plus(AGAIN);
            case REST, DEMOTE, ATTACH, DETACH, TERMINATE -> {}
        }
    }

    private void rest(Duration length) {
        restUntil = now.plus(length);
        pause = longer(pause);
    }

    private static Duration longer(Duration length) {
        Duration twice = length.multipliedBy(2);
        return twice.compareTo(AGAIN_MAX) < 0 ? twice : AGAIN_MAX;
    }

    private void forgetFailure() {
        failure = Trouble.NONE;
        pause = AGAIN;
        restUntil = Duration.ZERO;
        nextStart = Duration.ZERO;
    }

    private boolean hasPassed(Duration since, Duration length) {
        return now.minus(since).compareTo(length) >= 0;
    }
}
