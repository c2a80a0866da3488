package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Upkeep;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.replication.step.BackgroundCheckpoint;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes the steps that [Upkeep] names for one database, and says in the events what it does. One thread.
final class StandbyActions {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyActions.class);

    private static final Duration CHECKPOINT_POLL = Duration.ofSeconds(2);

    /// A primary that writes a checkpoint can be too busy to answer this many requests in a row.
    private static final int MISSED_REPORTS_MAX = 1;

    private static final String DETACHED = "is detached until it follows the primary";

    private final ManagedServer database;
    private final ClusterServers databases;
    private final Cluster cluster;
    private final int backend;
    private final Rebuild rebuild;
    private final RewindRepair rewindRepair;
    private final TimelineSwitch timelineSwitch;
    private final BackgroundCheckpoint checkpoint;

    /// The slot that it had from somebody else. Left there, it would fill the primary's disk.
    private String formerSlot = "";

    private int toldSource = -1;

    /// The server's state and the time of its last reload when [#guardArchive] last succeeded.
    private Object guardedFor = "";

    /// What a step was decided on.
    ///
    /// @param history the WAL of the primary
    /// @param failoverOrders [ManagedServer#failoverOrders] before both reports
    record Basis(Report own, Report primary, WalHistory history, long failoverOrders) {}

    StandbyActions(ManagedServer database, ClusterServers databases, Cluster cluster) {

        this.database = database;
        this.databases = databases;
        this.cluster = cluster;
        this.backend = database.member().backend();
        this.rebuild = new Rebuild(this, database, databases, cluster);
        this.rewindRepair =
                new RewindRepair(this, database, new ReturningMember(database, databases));
        this.timelineSwitch = new TimelineSwitch(database);
        this.checkpoint = new BackgroundCheckpoint(database.session());
    }

    /// @param request how the server is rebuilt, if that is the step
    void take(Upkeep.Step step, Basis basis, RebuildRequest request) throws StepFailure {
        switch (step) {
            case REST -> {}
            case START, START_HELD_BACK -> {
                tell(true, "does not run: starting it as a standby");
                start(step == Upkeep.Step.START_HELD_BACK);
            }
            case DEMOTE -> {
                tell(true, "still runs as a primary: restarting it as a standby");
                unlessOutdated(basis, database::demote);
            }
            case FOLLOW -> follow(basis);
            case REWIND -> rewindRepair.rewind(basis);
            case COPY -> rebuild.run(basis, request);
            case ATTACH -> setAttached(true, "follows the primary, and is attached again");
            case DETACH -> detach();
            case RESTART -> {
                tell(true, describeRestart(basis.own()));
                unlessOutdated(basis, () -> database.restart(basis.own()));
            }
            case CHECKPOINT -> checkpoint.proceed();
            case TERMINATE -> terminate();
        }
    }

    private static String describeRestart(Report own) {
        if (own.has(Flag.RESTORE_HANGS)) {
            return "waits for a restore_command that does not return: restarting it without the archive";
        }
        if (WalEnd.isDamaged(own)) {
            return "has damaged WAL: restarting it, so that it fetches that WAL again";
        }
        return own.has(Flag.NEEDS_RESTART)
                ? "cannot replay the primary's WAL with its settings: restarting it with the primary's values"
                : "confirms commits that it would not replay: restarting it without its recovery target";
    }

    /// The repair that has been begun and not completed, usually by an earlier process.
    Optional<Upkeep.Step> pendingRepair() {
        return database.local()
                .filter(it -> it.hasPendingRewind() || it.hasPendingCopy())
                .map(it -> it.hasPendingRewind() ? Upkeep.Step.REWIND : Upkeep.Step.COPY);
    }

    /// Completes the [#pendingRepair].
    ///
    /// @return false if another process is doing so
    boolean resume(Upkeep.Step step) throws StepFailure {
        try {
            if (!database.server().adoptProgram()) {
                return false;
            }
        } catch (IOException e) {
            throw StepFailure.of(e);
        }
        LOG.info("resuming the repair of backend {}", backend);
        if (step == Upkeep.Step.REWIND) {
            rewindRepair.resume();
        } else {
            rebuild.resume();
        }
        return true;
    }

    /// A stalled primary is better than none, so it is terminated only if a standby can take over.
    private void terminate() throws StepFailure {
        Forecast forecast = databases.forecast(databases.lookAtAll().values(), false);
        if (!forecast.isReady()) {
            throw new StepFailure(
                    Trouble.Code.WAL_STALLED,
                    "the primary cannot commit, because writes to pg_wal do not complete, and no standby can replace it: "
                            + forecast.obstacle(),
                    "check the storage");
        }
        Optional<String> tooSoon = databases.repeatedFailovers().objection();
        if (tooSoon.isPresent()) {
            throw new StepFailure(
                    Trouble.Code.WAL_STALLED,
                    "the primary cannot commit, because writes to pg_wal do not complete, but "
                            + tooSoon.get(),
                    "check the storage");
        }
        databases.repeatedFailovers().countEverywhere();
        tell(
                true,
                "has been unable to write WAL for longer than replication_stall_timeout: terminating it");
        database.change(() -> database.server().terminate());
    }

    /// Removes the temporary settings of its last start once they have served, whoever has started it. A standby that was
    /// started without its archive gets it back early if the primary no longer has the WAL that it needs.
    void removeStartOverrides(Basis basis) {
        Report own = basis.own();
        boolean needsArchive =
                (own.is(Report.State.STANDBY) || own.is(Report.State.STARTING))
                        && !own.has(Flag.ISOLATED)
                        && (basis.history().isGoneFor(WalEnd.replayable(own))
                                || ReplayTime.waitsBefore(own, basis.history().oldest()));
        if (!(own.answers() || needsArchive) || database.local().isEmpty()) {
            return;
        }
        try {
            unlessOutdated(
                    basis,
                    () -> {
                        database.server().tidyAfterStart();
                        if (own.receiver().streams()) {
                            database.server().endHoldBack();
                        }
                        if (needsArchive
                                || own.is(Report.State.PRIMARY)
                                || (own.receiver().streams()
                                        && database.server().isArchiveSuspended()
                                        && replaysLatestTimeline(own))) {
                            database.server().restoreArchiveAccess();
                        }
                    });
        } catch (StepFailure e) {
            LOG.debug("the next round removes the temporary settings of backend {}", backend, e);
        }
    }

    /// A WAL receiver appears to stream before it has fetched the history files, so the last report of the primary counts too.
    private boolean replaysLatestTimeline(Report own) throws StepFailure, IOException {
        WalPosition replayed = WalEnd.positionAt(own, own.server().replayed());
        Report primary = databases.lastPrimary();
        int source = own.receiver().source();
        return (source == primary.backend() || source == Report.Receiver.STRANGER)
                && replayed.timeline() >= primary.timeline()
                && database.server().timelineFiles().continuing(replayed).isEmpty();
    }

    /// Adapts the check of archived segments to the server's role, and to its `restore_command` after each reload.
    void guardArchive(Report own) {
        Object now = List.of(own.state(), database.session().lastReload());
        boolean mayChange =
                own.is(Report.State.PRIMARY)
                        || own.is(Report.State.STARTING)
                        || own.has(Flag.USES_ARCHIVE);
        try {
            if (mayChange && database.local().isPresent() && !now.equals(guardedFor)) {
                database.server().guardArchive();
            }
            guardedFor = now;
        } catch (StepFailure | IOException e) {
            LOG.debug("the next round checks the restore_command of backend {}", backend, e);
        }
    }

    /// Completes the note of a verified promotion, and removes that of a server which has no timeline of its own any more.
    void updatePromotionNote(Basis basis) {
        Report own = basis.own();
        if (own.is(Report.State.PRIMARY)
                && (cluster.isInMaintenance() || !databases.epochs().awaitsVerification(own))) {
            database.promotion().complete(own);
        } else if ((own.is(Report.State.EMPTY) || own.receiver().streams())
                && database.failoverOrders() == basis.failoverOrders()) {
            database.promotion().clear();
        }
    }

    /// Keeps a standby from connecting under its name to a primary whose timeline has branched off before the end of its WAL.
    void disconnectIfDiverged(Basis basis) {
        Report own = basis.own();
        Report primary = basis.primary();
        int source = own.receiver().source();
        if (primary.is(Report.State.PRIMARY)
                && (source == primary.backend() || source == Report.Receiver.STRANGER)
                && WalEnd.isVerified(own)
                && own.systemId().equals(primary.systemId())
                && own.timeline() < primary.timeline()
                && basis.history().hasLeft(own, primary)) {
            try {
                unlessOutdated(basis, database::cutOff);
            } catch (StepFailure e) {
                LOG.debug("the next round disconnects backend {}", backend, e);
            }
        }
    }

    /// Repairs the WAL segment that an interrupted switch to a new timeline has left.
    void repairWal(Report own) {
        timelineSwitch.repairFiles(own);
    }

    /// Adapts the synchronization of logical replication slots to the server's role.
    void keepFailoverSlots(ClusterView view, Basis basis) {
        Report own = basis.own();
        boolean isPrimary = own.is(Report.State.PRIMARY) && view.primary() == backend;
        if (own.server().version() < LogicalSlots.FAILOVER_SINCE
                || !view.inTouch()
                || !(isPrimary || own.streamsFrom(view.primary()))) {
            return;
        }
        FailoverSlots slots = new FailoverSlots(database);
        String wanted = isPrimary ? LogicalSlots.standbySlots(own, view, databases.limits()) : "";
        try {
            unlessOutdated(basis, () -> slots.waitFor(own, wanted));
            if (LogicalSlots.blocksSynchronization(own) && !cluster.isInMaintenance()) {
                for (String name : LogicalSlots.takenOver(own, databases.look(view.primary()))) {
                    unlessOutdated(basis, () -> slots.drop(name));
                    tell(
                            false,
                            "has dropped its failover slot "
                                    + name
                                    + ", which the new primary has taken over");
                }
            }
        } catch (StepFailure e) {
            LOG.debug("the next round adapts the failover slots of backend {}", backend, e);
        }
    }

    /// A failover that has begun meanwhile has other plans for the database.
    void unlessOutdated(Basis basis, ManagedServer.Change change) throws StepFailure {
        database.change(() -> {
            if (database.failoverOrders() == basis.failoverOrders()) {
                change.make();
            }
        });
    }

    void start(boolean mayResume) throws StepFailure {
        try {
            database.server().start(mayResume);
        } catch (IOException e) {
            throw new StepFailure(
                    Trouble.Code.START_FAILED,
                    "the server does not start: " + e.getMessage(),
                    "see the server log on that host; if the data directory is damaged, run: pgwatchdog database copy "
                            + backend);
        }
    }

    /// Removes the source from a repaired server that has not started yet, if a failover has replaced that source meanwhile without
    /// ending it. The server would otherwise confirm commits that the successor lacks.
    void forgetReplacedSource(Basis basis) throws IOException {
        if (databases.records().known().base().isInUse()) {
            return; // Its confirmations count only after the record has named it.
        }
        List<Report> primaries =
                databases.lookAtAll().values().stream()
                        .filter(one -> one.is(Report.State.PRIMARY))
                        .toList();
        Report source = basis.primary();
        if (primaries.stream().anyMatch(one -> one.backend() == source.backend())
                && primaries.stream()
                        .anyMatch(one ->
                                one.backend() != source.backend()
                                        && one.timeline() > source.timeline())) {
            boolean _ = database.local().orElseThrow().receiveFrom(Upstream.NONE);
        }
    }

    /// Starts the server if its files are intact. The failure of the step remains the trouble that is reported.
    void startAfterFailure() {
        try {
            if (!database.server().isHalfRewound()) {
                start(false);
            }
        } catch (StepFailure e) {
            tell(true, "is left stopped: " + e.trouble().cause());
        }
    }

    boolean isStillPrimary(Basis basis) {
        Report now = databases.look(basis.primary().backend());
        return now.is(Report.State.PRIMARY)
                && now.timeline() == basis.primary().timeline()
                && cluster.view().primary() == now.backend();
    }

    /// Has the primary write the checkpoint that a repair needs. The wait ends early if that server is replaced. It also ends if that
    /// server stops responding while this one is down, because a failover may need this server, and no other thread starts it.
    void awaitCheckpoint(Basis basis) throws StepFailure {
        int primary = basis.primary().backend();
        boolean hasCrashed =
                basis.own().is(Report.State.CRASHED_PRIMARY)
                        || basis.own().is(Report.State.CRASHED_STANDBY);
        CompletableFuture<Reply> reply = databases.post(Order.checkpoint(primary));
        int misses = 0;
        while (!Waits.completes(reply, CHECKPOINT_POLL)) {
            misses = hasCrashed && !isStillPrimary(basis) ? misses + 1 : 0;
            ClusterView view = cluster.view();
            if (misses > MISSED_REPORTS_MAX
                    || (view.inTouch() && view.primary() != primary)
                    || Thread.currentThread().isInterrupted()) {
                throw StepFailure.of(
                        "the repair has not begun, because the primary no longer answers or has been replaced");
            }
        }
        Reply _ = reply.join().orThrow();
    }

    private void follow(Basis basis) throws StepFailure {
        int primary = basis.primary().backend();
        Upstream upstream = admitted(basis);
        Report.Receiver before = basis.own().receiver();
        if (before.streams() && !before.slot().isEmpty() && !Slots.isOurs(before.slot())) {
            formerSlot = before.slot();
        }
        if (toldSource != primary && !(before.managed() && before.source() == primary)) {
            toldSource = primary;
            tell(false, "is being reconfigured to follow backend " + primary);
        }
        unlessOutdated(
                basis,
                () -> {
                    if (!connect(basis, upstream)) {
                        return;
                    }
                    if (timelineSwitch.redirect(basis.own(), basis.primary())) {
                        tell(
                                true,
                                "was restarted, because it was waiting for an abandoned timeline");
                    } else if (basis.own().has(Flag.REPLAY_BLOCKED)
                            && basis.primary().has(Flag.COMMITS_WAIT)) {
                        tell(
                                true,
                                "must stream for the primary to commit: terminating the queries that block its replay");
                        database.session().terminateQueries();
                    }
                });
    }

    /// Points the server at the primary, unless it turns out to have WAL beyond the primary's switch point.
    ///
    /// @return false if it is left disconnected, or was restarted
    private boolean connect(Basis basis, Upstream upstream)
            throws StepFailure, IOException, SessionException {
        Report own = basis.own();
        Report primary = basis.primary();
        if (database.local().isPresent() && own.timeline() < primary.timeline()) {
            if (own.has(Flag.USES_ARCHIVE) && !basis.history().isGoneFor(WalEnd.replayable(own))) {
                database.suspendArchive();
                // It may have restored a split record since its report.
                own = database.report();
            }
            if (own.receiver().streams() && own.receiver().source() != primary.backend()) {
                // The end of its WAL is read only while it receives none.
                database.cutOff();
                own = database.report();
                if (WalEnd.isUnknown(own) || basis.history().hasLeft(own, primary)) {
                    return false;
                }
            }
            if (basis.history().hasAbandonedRecordOf(own)) {
                if (timelineSwitch.restartWithoutRecord(WalEnd.of(own), upstream)) {
                    tell(
                            false,
                            "was restarted without an incomplete WAL record, which the new timeline has abandoned");
                }
                return false;
            }
        }
        database.receiveFrom(upstream);
        if (own.has(Flag.ISOLATED) && basis.history().isGoneFor(WalEnd.replayable(own))) {
            database.server().restoreArchiveAccess();
        }
        return true;
    }

    /// Keeps a standby with a split record from reconnecting by itself, because its source may be on a new timeline by then. The archive
    /// could deliver the later segment of that timeline too. The next [Upkeep.Step#FOLLOW] lets it stream again.
    void holdIfRecordIsSplit(Basis basis) {
        Report own = basis.own();
        // Only SQL would show that a starting server has no source.
        boolean hasSource =
                own.receiver().managed()
                        || (own.is(Report.State.STARTING) && Outage.mayStreamWithoutSql(own));
        boolean mayConnect =
                own.is(Report.State.CRASHED_STANDBY)
                        ? !own.has(Flag.ISOLATED)
                        : hasSource && !basis.primary().is(Report.State.PRIMARY);
        if (own.has(Flag.SPLIT_RECORD) && mayConnect) {
            try {
                unlessOutdated(
                        basis,
                        () -> {
                            database.server().timelineFiles().holdStreaming();
                            database.suspendArchive();
                        });
            } catch (StepFailure e) {
                LOG.debug("the next round keeps backend {} from reconnecting", backend, e);
            }
        }
    }

    /// Gets it a slot on the primary, and tries its login there before anything is changed.
    Upstream admitted(Basis basis) throws StepFailure {
        int primary = basis.primary().backend();
        Upstream upstream = database.upstream(primary, Slots.of(backend));
        try {
            if (database.local().isPresent()) {
                database.server().tryLogin(upstream, basis.primary().server().version());
            }
        } catch (IOException e) {
            throw new StepFailure(
                    Trouble.Code.LOGIN_REFUSED,
                    "the server cannot log in to the primary: " + e.getMessage(),
                    "correct the password of "
                            + databases.plan().user()
                            + " (replication_password, pool_passwd) or the primary's pg_hba.conf");
        }
        Reply _ = databases.send(new Request.Admit(primary, backend).order()).orThrow();
        return upstream;
    }

    /// Drops the slot that it had before, once it has let go of it.
    void releaseFormerSlot(Report own, int primary) {
        if (!formerSlot.isEmpty() && own.streamsFrom(primary) && own.receiver().managed()) {
            if (databases.send(new Request.DropSlot(primary, formerSlot).order()).succeeded()) {
                tell(
                        false,
                        "has the slot "
                                + Slots.of(backend)
                                + " now; its former slot "
                                + formerSlot
                                + " is dropped");
                formerSlot = "";
            }
        }
    }

    /// Detaching the cluster's primary is a failover, which may wait for this thread to start the server as a standby.
    private void detach() throws StepFailure {
        if (cluster.view().primary() == backend) {
            toldSource = -1;
            boolean _ =
                    Task.tryRun(
                            "detach-" + backend,
                            1,
                            () ->
                                    cluster.setAttached(backend, false)
                                            .ifPresentOrElse(
                                                    why ->
                                                            LOG.info(
                                                                    "backend {} cannot be detached yet: {}",
                                                                    backend,
                                                                    why),
                                                    () -> tell(true, DETACHED)));
        } else {
            setAttached(false, DETACHED);
        }
    }

    private void setAttached(boolean attached, String done) throws StepFailure {
        Optional<String> refusal = cluster.setAttached(backend, attached);
        if (refusal.isPresent()) {
            throw StepFailure.of(
                    "the server cannot be "
                            + (attached ? "attached: " : "detached: ")
                            + refusal.get());
        }
        toldSource = -1;
        tell(!attached, done);
    }

    void tell(boolean warning, String text) {
        cluster.tell(warning, "backend " + backend + " " + text);
    }
}
