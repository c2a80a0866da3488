package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.archive.ArchiveBacklog;
import org.pgwatchdog.replication.archive.InheritedWal;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Upkeep;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;

/// Keeps one database following the primary. It asks [Upkeep] for the next step, and has [StandbyActions] take it.
final class StandbySupervisor implements AutoCloseable {

    /// Between two looks while nothing changes.
    private static final Duration CALM = Duration.ofSeconds(2);

    /// Between two looks for some time after a change.
    private static final Duration ALERT = Duration.ofMillis(250);

    private static final Duration ALERT_FOR = Duration.ofSeconds(10);

    /// How long a stop waits for a rewind, because a shutdown of the host or the container may follow and terminate it.
    private static final Duration REWIND_AT_END = Duration.ofSeconds(30);

    /// How long a rewind waits for each of the segments that the server had not archived.
    private static final Duration ARCHIVE_BEFORE_REWIND = Duration.ofSeconds(20);

    private static final String NOT_BEGUN =
            "no base backup was taken, because no primary answers or the cluster has no quorum; see pgwatchdog status";

    private final ManagedServer database;
    private final ClusterServers databases;
    private final Cluster cluster;
    private final int backend;

    private final Upkeep upkeep;
    private final StandbyActions actions;
    private final ReturningMember returning;
    private final Optional<ArchiveBacklog> backlog;
    private final Optional<InheritedWal> inherited;
    private final BooleanSupplier responsible;
    private final PeriodicWatch watch;
    private final long started = Scheduler.now();
    private final AtomicReference<Upkeep.Order> ordered = new AtomicReference<>(Upkeep.Order.NONE);
    private volatile Trouble trouble = Trouble.NONE;
    private volatile Trouble discardedCommits = Trouble.NONE;
    private volatile boolean lacksFiles;
    private volatile boolean busy;
    private volatile boolean rewinds;
    private volatile boolean closed;
    private volatile long changedAt = started;

    /// Why the base backup that an operator has ordered last was not taken; empty if it was. The trouble itself can be gone
    /// before the command asks, because a standby whose files are unchanged is attached again at once.
    private volatile String copyNotTaken = "";

    /// Whether this process has accepted or completed a rebuild. A request whose program has not started is lost in a restart.
    private volatile boolean knowsRebuild;

    /// Counts only while the operator's request is pending, so that no automatic rebuild discards files.
    private volatile RebuildRequest requested = RebuildRequest.COPY;

    /// Whether this node was in charge of the server at the last check.
    private boolean keeps;

    private Object lastSeen = "";
    private List<Trouble> toldWarnings = List.of();

    /// @param responsible whether this node is to keep the database now
    StandbySupervisor(
            ManagedServer database,
            ClusterServers databases,
            Cluster cluster,
            BooleanSupplier responsible) {
        this.database = database;
        this.databases = databases;
        this.cluster = cluster;
        this.responsible = responsible;
        this.backend = database.member().backend();
        ReplicationPlan plan = databases.plan();
        this.upkeep =
                new Upkeep(
                        backend,
                        new Upkeep.Means(
                                database.member().name(),
                                database.local().isPresent(),
                                plan.autoCopy()),
                        databases.limits());
        upkeep.permanentSlotsAre(plan.slotPolicy().permanent());
        this.actions = new StandbyActions(database, databases, cluster);
        this.returning = new ReturningMember(database, databases);
        this.backlog = database.installed().map(ArchiveBacklog::new);
        this.inherited =
                database.installed()
                        .map(server ->
                                new InheritedWal(server.data(), text -> actions.tell(false, text)));
        this.busy = actions.pendingRepair().isPresent();
        this.watch = new PeriodicWatch("keeper-" + backend, this::check, this::pause);
    }

    void start() {
        watch.start();
    }

    boolean isResponsible() {
        return responsible.getAsBoolean();
    }

    /// See [Replication#completesCommits].
    boolean completesCommits() {
        return trouble.code() != Trouble.Code.WAL_STALLED
                && database.lastAnswer().showsWritablePrimary();
    }

    /// Has it look now, because something has changed.
    void hurry() {
        changedAt = Scheduler.now();
        watch.lookNow();
    }

    /// Takes an operator's order; returns at once.
    synchronized void order(Upkeep.Order order) {
        database.setLeaving(false);
        copyNotTaken = order == Upkeep.Order.COPY ? NOT_BEGUN : "";
        if (order == Upkeep.Order.COPY) {
            knowsRebuild = true;
        }
        ordered.set(order);
        busy = true;
        hurry();
    }

    /// Takes an operator's request for a rebuild; returns at once. If one is running, the request gets its result.
    Reply rebuild(RebuildRequest request) {
        if (request.method().usesCommand()
                && database.local().filter(it -> it.rebuild().hasCommand()).isEmpty()) {
            return Reply.failed(
                    backend,
                    "replication_rebuild_command is not set on host " + database.member().host());
        }
        if (databases.roster().members().dependsOnlyOn(backend)) {
            return Reply.failed(
                    backend,
                    "no other server can become the primary from which this one could be copied; restore a backup as in \"Point-in-time recovery\" in docs/operate/backup.md");
        }
        requested = request;
        order(Upkeep.Order.COPY);
        return complete(Reply.of(database.report()));
    }

    /// Adds to the answer to [Order.Kind#LOOK] why an ordered base backup was not taken. Call this after [#complete].
    ///
    /// @param awaitsRebuild whether the sender has requested a rebuild
    Reply withResultOfCopy(Reply reply, boolean awaitsRebuild) {
        String text =
                awaitsRebuild && !knowsRebuild
                        ? "pgwatchdog was restarted on its host, so the rebuild may not have begun; see pgwatchdog events"
                        : copyNotTaken;
        return reply.busy() ? reply : reply.withText(text);
    }

    /// Adds what only the supervisor knows.
    Reply complete(Reply reply) {
        boolean stillBusy = busy;
        Trouble found = reply.report().trouble();
        Trouble known = trouble;
        Report report =
                found.isNone() || found.code() == known.code()
                        ? reply.report().with(known)
                        : reply.report();
        return new Reply(
                reply.failure(),
                reply.text(),
                withNodeFlags(withWarnings(report)),
                reply.history(),
                reply.bytes(),
                stillBusy);
    }

    private void reviewLocalServer(LocalServer server, Report own) {
        lacksFiles = new MissingFilesMark(server.data().path()).read().isPresent();
        if (!own.answers()) {
            server.dismissSilentClients();
        }
    }

    private Report withNodeFlags(Report report) {
        Details details =
                databases.limits().isEligible(backend)
                        ? report.details()
                        : report.details().with(Flag.NEVER_PROMOTED);
        details = databases.isRemote(backend) ? details.with(Flag.REMOTE) : details;
        details = lacksFiles ? details.with(Flag.LACKS_FILES) : details;
        boolean unfenced = cluster.isInMaintenance() && database.local().isPresent();
        return report.with(unfenced ? details.with(Flag.MAINTENANCE) : details);
    }

    private Report withWarnings(Report report) {
        return report.with(
                databases
                        .slots()
                        .withWarnings(report)
                        .details()
                        .with(backlog.map(ArchiveBacklog::warning).orElse(Trouble.NONE))
                        .with(inherited.map(InheritedWal::warning).orElse(Trouble.NONE))
                        .with(discardedCommits)
                        .with(databases.foreignStandbyOf(report))
                        .with(databases.repeatedFailovers().warningFor(report)));
    }

    private void check() {
        keeps = isResponsible() && !database.isLeaving();
        if (keeps) {
            actions.pendingRepair().ifPresentOrElse(this::resume, this::round);
        } else {
            trouble = Trouble.NONE;
        }
    }

    private Duration pause() {
        return busy || (keeps && Polling.since(changedAt).compareTo(ALERT_FOR) < 0) ? ALERT : CALM;
    }

    private void round() {
        Upkeep.Order order = ordered.getAndSet(Upkeep.Order.NONE);
        if (order != Upkeep.Order.NONE) {
            upkeep.ordered(Polling.since(started), order);
        }
        long failoverOrders = database.failoverOrders();
        ClusterView view = cluster.view();
        ClusterRecord earlier = databases.records().local();
        boolean wasMistaken = database.wasPromotedByMistake();
        Report own = withNodeFlags(database.report());
        if (wasMistaken && isOnClusterTimeline(own, view)) {
            database.promotedByMistake(false);
        }
        databases.reviewPrimary(earlier, own);
        upkeep.compareWith(earlier);
        upkeep.noteAttachment(Polling.since(started), view, own);
        Reply source = inspectPrimary(view, own);
        upkeep.promotionsAre(databases.records().known().promotions());
        database.replay().catchesUpWith(source.report());
        if (view.inTouch() && !view.isAttached(backend) && own.streamsFrom(view.primary())) {
            upkeep.recordIs(recordForAttachment());
        }
        boolean maintenance = cluster.isInMaintenance();
        upkeep.maintenanceIs(maintenance);
        upkeep.aloneIs(databases.roster().members().hasOnlyVoter(backend));
        Upkeep.Step step =
                upkeep.next(Polling.since(started), view, own, source.report(), source.history());
        publish();
        discardedCommits = returning.warning();
        database.installed().ifPresent(server -> reviewLocalServer(server, own));
        tellNewWarnings(withWarnings(own));
        if (view.inTouch() && own.streamsFrom(view.primary())) {
            backlog.ifPresent(it -> it.advance(own.timeline()));
        } else if (own.is(Report.State.PRIMARY)
                && database.promoter().wasToldRecently()
                && isAnyHostLost()) {
            inherited.ifPresent(it -> it.begin(own.timeline()));
        }
        StandbyActions.Basis basis =
                new StandbyActions.Basis(own, source.report(), source.history(), failoverOrders);
        actions.updatePromotionNote(basis);
        actions.guardArchive(own);
        if (!maintenance || own.streamsFrom(view.primary())) {
            actions.removeStartOverrides(basis);
            actions.repairWal(own);
        }
        Object seen = List.of(view, own.state(), own.receiver().source());
        if (!seen.equals(lastSeen)) {
            lastSeen = seen;
            changedAt = Scheduler.now();
        }
        actions.keepFailoverSlots(view, basis);
        if (!maintenance && !view.paused()) {
            actions.holdIfRecordIsSplit(basis);
        }
        if (!maintenance) {
            actions.disconnectIfDiverged(basis);
        }
        if (step == Upkeep.Step.REST && !maintenance && view.inTouch()) {
            actions.releaseFormerSlot(own, view.primary());
        } else if (step != Upkeep.Step.REST && !closed) {
            take(step, basis);
        }
    }

    private boolean isOnClusterTimeline(Report own, ClusterView view) {
        return own.streamsFrom(view.primary())
                || (own.is(Report.State.PRIMARY) && view.primary() == backend);
    }

    /// A primary whose promotion has not been verified is treated as if it did not answer.
    private Reply inspectPrimary(ClusterView view, Report own) {
        Reply none = Reply.of(Report.unknown(-1));
        if (!upkeep.needsPrimary(view, own)) {
            return none;
        }
        Reply source = databases.send(Order.of(Order.Kind.INSPECT, view.primary()));
        return databases.epochs().admits(own, source.report()) ? source : none;
    }

    /// A former primary whose host is alive archives its own WAL, and two hosts should not store the same file at once.
    private boolean isAnyHostLost() {
        return databases.plan().backends().stream()
                .anyMatch(
                        id -> id != backend && !cluster.isHostAlive(id) && !databases.isRemote(id));
    }

    /// The record is read from a majority only before an attachment. An outdated local copy merely delays it until the copy is repaired.
    private ClusterRecord recordForAttachment() {
        ClusterRecord local = databases.records().local();
        return local.detached().contains(backend) ? local : databases.records().read();
    }

    private void take(Upkeep.Step step, StandbyActions.Basis basis) {
        Trouble result = Trouble.NONE;
        rewinds = step == Upkeep.Step.REWIND;
        try {
            boolean copiesUnasked = step == Upkeep.Step.COPY && upkeep.order() != Upkeep.Order.COPY;
            boolean discardsWal =
                    rewinds
                            || (copiesUnasked
                                    && basis.own().timeline() > 0
                                    && !WalEnd.isUnknown(basis.own()));
            if ((discardsWal || step == Upkeep.Step.FOLLOW) && database.local().isPresent()) {
                returning.requireCommonWal(basis);
            }
            if (rewinds || copiesUnasked) {
                requireNoLoss(basis);
            }
            if (rewinds) {
                long divergence = basis.history().divergenceOf(basis.own(), basis.primary());
                backlog.ifPresent(it -> it.drain(divergence, ARCHIVE_BEFORE_REWIND));
                // Archiving may have taken a long time.
                requireNoLoss(basis);
            }
            actions.take(
                    step,
                    basis,
                    upkeep.order() == Upkeep.Order.COPY ? requested : RebuildRequest.COPY);
        } catch (StepFailure e) {
            result = e.trouble();
            if (result.code() == Trouble.Code.HAS_LOST_COMMITS
                    || (rewinds && result.code() == Trouble.Code.SECOND_PRIMARY)) {
                // A server that is left to an operator is started, so that its data can be saved.
                actions.startAfterFailure();
            }
        } finally {
            rewinds = false;
        }
        ended(step, result);
    }

    private void resume(Upkeep.Step step) {
        rewinds = step == Upkeep.Step.REWIND;
        busy = true;
        try {
            if (actions.resume(step)) {
                if (step == Upkeep.Step.COPY) {
                    order(Upkeep.Order.FOLLOW);
                }
                ended(step, Trouble.NONE);
            }
        } catch (StepFailure e) {
            ended(step, e.trouble());
        } finally {
            rewinds = false;
        }
    }

    private synchronized void ended(Upkeep.Step step, Trouble result) {
        if (step == Upkeep.Step.COPY) {
            copyNotTaken = result.isNone() ? "" : result.toString();
            knowsRebuild = true;
            ordered.compareAndSet(
                    Upkeep.Order.COPY, result.isNone() ? Upkeep.Order.FOLLOW : Upkeep.Order.NONE);
        }
        if (!closed) {
            upkeep.ended(Polling.since(started), step, result);
            publish();
        }
    }

    private void requireNoLoss(StandbyActions.Basis basis) throws StepFailure {
        new RepairCheck(database, databases, cluster).requireNoLoss(basis);
    }

    /// A blocked replay comes and goes with ordinary queries, so it is shown only in the status.
    private void tellNewWarnings(Report own) {
        if (!own.answers()) {
            return;
        }
        List<Trouble> warnings = own.details().warnings();
        warnings.stream()
                .filter(one -> one.code() != Trouble.Code.REPLAY_BLOCKED)
                .filter(one -> !toldWarnings.contains(one) && !one.equals(trouble))
                .forEach(one -> cluster.tell(true, "backend " + backend + ": " + one));
        toldWarnings = warnings;
    }

    private synchronized void publish() {
        Trouble now = upkeep.trouble();
        if (!now.isNone() && !now.equals(trouble)) {
            cluster.tell(true, "backend " + backend + ": " + now);
        }
        trouble = now;
        busy = upkeep.order() != Upkeep.Order.NONE || ordered.get() != Upkeep.Order.NONE;
    }

    @Override
    public void close() {
        closed = true;
        watch.finish();
        backlog.ifPresent(ArchiveBacklog::close);
        inherited.ifPresent(InheritedWal::close);
        database.installed()
                .ifPresent(server -> {
                    boolean _ =
                            Polling.until(
                                    REWIND_AT_END,
                                    () ->
                                            !rewinds
                                                    || !server.isHalfRewound()
                                                    || cluster.isRestarting());
                    server.detachFromProgram();
                });
    }
}
