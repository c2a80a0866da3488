package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.report.Replay;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Promotes one standby, and remembers that a promotion is under way, which PostgreSQL does not show. Blocks, with a limit.
/// Thread-safe, provided that one promotion runs at a time.
final class Promoter {
    private static final Logger LOG = LoggerFactory.getLogger(Promoter.class);

    /// For each order to promote; the next one waits again.
    private static final Duration REPLAY = Duration.ofSeconds(2);

    /// How long queries may delay the replay of a standby that is to be promoted.
    private static final Duration QUERY_GRACE = Duration.ofMillis(500);

    private static final Duration PROMOTION = Duration.ofSeconds(5);

    /// A server that has made no progress for this time and is not a primary has been restarted, and has forgotten the request.
    private static final Duration PROMOTION_FORGOTTEN = Duration.ofMinutes(1);

    /// From this version on, a promotion can wait for background processes.
    private static final int WAITS_FOR_WORKERS_SINCE = 17;

    private final Roster roster;

    private final ManagedServer database;

    private final ServerSession session;
    private final int backend;
    private volatile boolean promoting;
    private volatile long promotingSince = Scheduler.now() - PROMOTION_FORGOTTEN.toNanos();

    /// The number of promotions that fencing is carrying out. The leader repeats its order during a slow one.
    private final AtomicInteger resumptions = new AtomicInteger();

    /// Whether the server's `restore_command` has hung, and the server has not streamed since.
    private volatile boolean archiveHangs;

    Promoter(Roster roster, ManagedServer database) {

        this.roster = roster;
        this.database = database;
        this.session = database.session();
        this.backend = session.backend();
    }

    /// Takes a report with its measurements, and gives it the state `PROMOTING` while a promotion is under way.
    Report observe(Supplier<Report> examination) {
        boolean wasPromoting = isPromoting();
        Report report = examination.get();
        if (report.receiver().streams()) {
            archiveHangs = false;
        }
        if ((wasPromoting || isPromoting() || isResuming())
                && (report.is(Report.State.STANDBY)
                        || report.is(Report.State.STARTING)
                        || report.is(Report.State.UNKNOWN))) {
            return noteProgress(database.replay().measure(report.with(Report.State.PROMOTING)));
        }
        if (wasPromoting) {
            promoting = false;
        }
        return database.replay().measure(report);
    }

    /// A promotion can take minutes, because PostgreSQL first replays what remains in the archive, and resets unlogged tables.
    private Report noteProgress(Report report) {
        Replay replay = report.details().measurements().replay();
        if (replay.pending() && replay.idleMillis() == 0 && !report.receiver().streams()) {
            promotingSince = Scheduler.now();
        }
        return report;
    }

    private boolean isPromoting() {
        return promoting && wasToldRecently();
    }

    private boolean isResuming() {
        return resumptions.get() > 0 && wasToldRecently();
    }

    /// Whether the server was told to become the primary a short time ago, whatever the result was.
    boolean wasToldRecently() {
        return Polling.since(promotingSince).compareTo(PROMOTION_FORGOTTEN) < 0;
    }

    /// Gives the reports the state `PROMOTING` while fencing makes this server the primary again.
    <T> T whileResuming(Supplier<T> promotion) {
        if (resumptions.getAndIncrement() == 0) {
            promotingSince = Scheduler.now();
        }
        try {
            return promotion.get();
        } finally {
            resumptions.decrementAndGet();
        }
    }

    /// The restart has cancelled a promotion, and the next one must not use the archive.
    void restartedWithoutArchive() {
        promoting = false;
        archiveHangs = true;
    }

    /// Promotes the standby when it has replayed its WAL. A promotion cannot be called back, and removes any WAL that follows.
    ///
    /// @param highestTimeline the highest number that another server is known to have used
    /// @param lastCheck runs immediately before the promotion
    void promote(int highestTimeline, Terms terms, ManagedServer.Change lastCheck)
            throws StepFailure, IOException, SessionException {
        Report before = database.report();
        if (Outage.startsWithoutSource(before) && !before.has(Flag.RECOVERY_TARGET)) {
            promoteWithoutSql(before, highestTimeline, terms, lastCheck);
        } else if (isPromoting() || session.isPrimary()) {
            // A promotion that something else has begun must be verified like any other.
            lastCheck.make();
        } else {
            requireAsChosen(before, terms);
            finishReplay(before, replayGoal(before, terms));
            long withheld = 0;
            if (database.local().isPresent()) {
                new TimelineSwitch(database).preparePromotion(before);
                withheld = newestWithheldTimeline(before);
                offerArchive(before, withheld);
            }
            lastCheck.make();
            if (database.local().isPresent()) {
                reserveTimelines(
                        before.timeline(),
                        withheld,
                        highestTimeline,
                        () -> session.setting("archive_mode").equals("off"));
            }
            promotingSince = Scheduler.now();
            promoting = true;
            // Before the first checkpoint as a primary, which removes the WAL that the old one
            // needs after its rewind.
            createSlots(before);

            try {
                session.promote();
            } catch (SessionException e) {
                promoting = !e.isStatementError();
                throw e;
            }
        }
        if (!Polling.until(PROMOTION, () -> hasBecomePrimary(before))) {
            throw StepFailure.of("backend " + backend + " is still being promoted");
        }
        promoting = false;
        archiveHangs = false;
        if (before.is(Report.State.STARTING)) {
            createSlots(database.report());
        }
    }

    private boolean hasBecomePrimary(Report before) throws SessionException {
        boolean done = session.isPrimary();
        if (!done && before.server().version() >= WAITS_FOR_WORKERS_SINCE) {
            session.unblockPromotion();
        }
        return done;
    }

    private void createSlots(Report own) throws StepFailure {
        try {
            List<Integer> others =
                    roster.plan().backends().stream().filter(id -> id != backend).toList();
            database.slots().create(others.stream().map(Slots::of).toList());
            new FailoverSlots(database)
                    .waitFor(
                            own,
                            others.stream()
                                    .filter(roster.limits()::isEligible)
                                    .map(Slots::of)
                                    .collect(Collectors.joining(", ")));
        } catch (SessionException | IOException e) {
            LOG.warn(
                    "backend {} is being promoted without replication slots: {}",
                    backend,
                    e.getMessage());
        }
    }

    /// Replay cannot be paused or blocked on a server that accepts no connections, so it is enough to read its WAL.
    private void promoteWithoutSql(
            Report before, int highestTimeline, Terms terms, ManagedServer.Change lastCheck)
            throws StepFailure, IOException, SessionException {
        if (!database.server().acceptsPromotion()) {
            throw StepFailure.of("backend " + backend + " is still in crash recovery");
        }
        requireAsChosen(before, terms);
        try {
            requireIntactWal(before, replayGoal(before, terms));
        } catch (StepFailure e) {
            database.silent().noteDamage();
            throw e;
        }
        if (before.has(Flag.DISCONNECTED)) {
            new TimelineSwitch(database).preparePromotionWithoutSql(before);
        }
        long withheld = newestWithheldTimeline(before);
        lastCheck.make();
        ServerControl server = database.server();
        reserveTimelines(
                before.timeline(),
                withheld,
                highestTimeline,
                () -> server.configuredValue("archive_mode").equals("off"));
        promotingSince = Scheduler.now();
        promoting = true;
        offerArchive(before, withheld);
        server.promote(PROMOTION);
    }

    /// Returns the newest timeline in an archive that the server is kept from, and otherwise the server's own timeline.
    private long newestWithheldTimeline(Report before) throws StepFailure, IOException {
        if (archiveHangs || !database.server().isArchiveSuspended()) {
            return before.timeline();
        }
        try {
            OptionalLong newest =
                    database.server().timelineFiles().newestInArchive(before.timeline());
            archiveHangs = newest.isEmpty();
            return newest.orElse(before.timeline());
        } catch (IOException e) {
            // An error in its configuration files must not prevent the promotion.
            LOG.warn(
                    "could not look for later timelines in the archive of backend {}: {}",
                    backend,
                    e.getMessage());
            return before.timeline();
        }
    }

    /// Gives the server its archive back, unless that hangs or has a later timeline. PostgreSQL would make that timeline its target at once,
    /// after [TimelineSwitch#preparePromotion], and the new history could claim WAL that the server lacks.
    private void offerArchive(Report before, long withheld) throws StepFailure, IOException {
        if (!archiveHangs && withheld <= before.timeline()) {
            database.server().restoreArchiveAccess();
        }
    }

    /// Checks what the failover has relied on when it chose this server.
    private void requireAsChosen(Report before, Terms terms) throws StepFailure, IOException {
        if (before.receiver().streams() && !before.has(Flag.RELOAD_FAILS)) {
            throw StepFailure.of("backend " + backend + " is receiving WAL again");
        }
        if (WalEnd.isUnknown(before) && !before.has(Flag.RELOAD_FAILS)) {
            throw StepFailure.of("the end of the WAL of backend " + backend + " is not known yet");
        }
        String setting = before.server().synchronousNames();
        if (terms.epoch().synchronous() && setting.isBlank()) {
            throw StepFailure.of("backend " + backend + " has lost its synchronous_standby_names");
        }
        if (terms.epoch().synchronous()
                && database.local().isPresent()
                && database.server().lacksSynchronousStandbys(setting)) {
            database.server().manageSynchronousStandbys(setting);
        }
    }

    /// Only the failover can decide that the WAL after a damaged record is not needed.
    private static long replayGoal(Report before, Terms terms) {
        return WalEnd.isDamaged(before) && terms.replayGoal() > 0
                ? terms.replayGoal()
                : Math.max(terms.replayGoal(), WalEnd.of(before).offset());
    }

    /// Reads the records that PostgreSQL will replay only during the promotion.
    private void requireIntactWal(Report before, long goal) throws StepFailure, IOException {
        WalPosition end = WalEnd.positionAt(before, goal);
        if (database.local().isPresent()
                && !database.server().walContents().isIntact(before.server().replayed(), end)) {
            throw StepFailure.of("the WAL of backend " + backend + " is damaged before " + end);
        }
    }

    private void finishReplay(Report before, long goal)
            throws StepFailure, IOException, SessionException {
        boolean delayed = before.has(Flag.DELAYED);
        Waits.Condition<SessionException> isReady =
                () -> session.hasReplayed(goal) || (delayed && session.delaysReplay());
        if (!releaseReplay(before, isReady) && !Polling.until(REPLAY, isReady)) {
            throw StepFailure.of("backend " + backend + " is still replaying its WAL");
        }
        if (delayed) {
            requireIntactWal(before, goal);
        }
    }

    /// Removes what holds up the replay of the successor: a pause, low settings, a recovery target, and queries.
    ///
    /// @return whether it has become ready without terminating any query
    boolean releaseReplay(Report before, Waits.Condition<SessionException> isReady)
            throws StepFailure, IOException, SessionException {
        // Resuming a replay that has paused at a recovery target would promote the server there.
        if (before.has(Flag.NEEDS_RESTART) || before.has(Flag.RECOVERY_TARGET)) {
            database.restart(before);
        } else if (before.has(Flag.REPLAY_PAUSED)) {
            session.resumeReplay();
        }
        boolean ready = Polling.until(QUERY_GRACE, isReady);
        if (!ready) {
            session.terminateQueries();
        }
        return ready;
    }

    /// A server that archives WAL may skip only IDs that the archive has, because a missing one would hide all later timelines from a restore.
    ///
    /// @param withheld the result of [#newestWithheldTimeline]
    /// @param used the highest ID that another server is known to have used
    private <E extends Exception> void reserveTimelines(
            long own, long withheld, long used, Waits.Condition<E> isArchivingOff)
            throws StepFailure, E {
        long highest = used > own && isArchivingOff.holds() ? Math.max(withheld, used) : withheld;
        try {
            if (highest > own) {
                database.server().reserveTimelines(own, highest);
            }
        } catch (IOException e) {
            LOG.warn("backend {} may reuse a timeline ID: {}", backend, e.toString());
        }
    }
}
