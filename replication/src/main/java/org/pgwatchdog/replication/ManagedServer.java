package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.observation.LastAnswer;
import org.pgwatchdog.replication.observation.ReplayMonitor;
import org.pgwatchdog.replication.observation.StatusCollector;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.replication.session.Connector;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.replication.session.SlotSession;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.sql.SqlSession;
import org.pgwatchdog.replication.sql.UnloggedData;
import org.pgwatchdog.replication.sql.WalReceiverProcess;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;

/// Carries out orders on one database: with its files and programs if it is on this host, otherwise by SQL as far as that
/// goes. It decides nothing. Blocks, with a limit. Thread-safe.
final class ManagedServer implements AutoCloseable {
    /// Until a receiver has ended.
    private static final Duration CUT_OFF = Duration.ofSeconds(3);

    /// From this version on PostgreSQL takes up a new `primary_conninfo` without a restart.
    static final int RELOADS = 13;

    /// From this version on it takes up a new `restore_command` without a restart.
    private static final int RELOADS_RESTORE_COMMAND = 14;

    /// If its host has not shut down after this time, the database returns to service.
    private static final Duration LEAVING_MAX = Duration.ofMinutes(5);

    private final Roster roster;
    private final ReplicationPlan.Member member;
    private final Optional<ServerControl> local;
    private final Connector connector;
    private final ServerSession session;
    private final StatusCollector examination;
    private final Promoter promoter;
    private final PromotionNote promotion;
    private final ReplayMonitor replay;
    private final WalReceiverProcess receiver;
    private final SilentStandby silent;
    private final LastAnswer lastAnswer = new LastAnswer(Scheduler::now);

    private final ReentrantLock changing = new ReentrantLock();
    private final AtomicLong failoverOrders = new AtomicLong();
    private volatile Set<String> blockedSlots = Set.of();
    private volatile boolean repairing;
    private volatile boolean rebuiltWhileRunning;
    private volatile boolean recoveryAbandoned;
    private volatile boolean promotedByMistake;

    private volatile TimeLimit leaving = new TimeLimit(Duration.ZERO);
    private volatile Report lastReport = Report.unknown(-1);

    /// PostgreSQL 12 has been told to receive from nobody, and shows that only after its next start.
    private volatile boolean cutOffInFile;

    /// A change of the database.
    interface Change {
        void make() throws StepFailure, IOException, SessionException;
    }

    ManagedServer(
            Roster roster,
            ReplicationPlan.Member member,
            Optional<ServerControl> local,
            Connector connector) {
        this.roster = roster;
        this.member = member;
        this.local = local;
        this.connector = connector;
        this.session = connector.open(member, this::managedConninfo);
        this.examination = new StatusCollector(session, local);
        this.promoter = new Promoter(roster, this);
        this.replay = new ReplayMonitor(installed());
        this.promotion = new PromotionNote(local);
        this.receiver = new WalReceiverProcess(session, local);
        this.silent = new SilentStandby(local);
    }

    ReplicationPlan.Member member() {
        return member;
    }

    Optional<ServerControl> local() {
        return local;
    }

    ServerSession session() {
        return session;
    }

    /// The server of this host, for work that the simulation leaves out, such as archiving WAL or reading `/proc`. Empty for a simulated server.
    Optional<LocalServer> installed() {
        return local.filter(LocalServer.class::isInstance).map(LocalServer.class::cast);
    }

    /// The connection to a real server, for queries that the simulation leaves out.
    Sql sql() {
        return sqlSession().sql();
    }

    private SqlSession sqlSession() {
        return (SqlSession) session;
    }

    long freeBytes() {
        return examination.freeBytes();
    }

    private String managedConninfo(int source) {
        try {
            Upstream upstream = upstream(source, "");
            return local.map(server -> server.conninfo(upstream)).orElse(upstream.conninfo());
        } catch (StepFailure _) {
            return "";
        }
    }

    /// From PostgreSQL 17 on, a standby needs a database name in `primary_conninfo` to synchronize failover slots.
    Upstream upstream(int source, String slot) throws StepFailure {
        Upstream plain = roster.plan().upstream(member, roster.plan().member(source), slot);
        return hasFailoverSlots() && !roster.plan().options().contains("dbname")
                ? new Upstream(
                        plain.conninfo() + " dbname=" + ReplicationPlan.DATABASE,
                        slot,
                        plain.password())
                : plain;
    }

    private boolean hasFailoverSlots() {
        try {
            return local.isPresent() && local.get().data().version() >= LogicalSlots.FAILOVER_SINCE;
        } catch (IOException _) {
            return false; // The data directory is empty. After the copy, the setting is written
            // again.
        }
    }

    SlotSession slots() {
        return session.slots();
    }

    /// Sets the slots that [Order.Kind#ADMIT] refuses. A standby that connects would move its new slot back to the WAL that is to be removed.
    void blockSlots(Set<String> names) {
        blockedSlots = Set.copyOf(names);
    }

    private void admit(int standby) throws StepFailure, SessionException {
        String name = Slots.of(standby);
        if (blockedSlots.contains(name)) {
            throw StepFailure.of("the primary is removing WAL, because its disk is nearly full");
        }
        slots().ensureValid(name);
    }

    ReplayMonitor replay() {
        return replay;
    }

    PromotionNote promotion() {
        return promotion;
    }

    SilentStandby silent() {
        return silent;
    }

    Promoter promoter() {
        return promoter;
    }

    Report report() {
        return withSteps(examine());
    }

    /// Adds the long steps that this process is running for the server.
    private Report withSteps(Report report) {
        if (local.isEmpty()) {
            return report;
        }
        Measurements measurements = report.details().measurements();
        for (StepProgress step : LongStep.runningIn(local.get().data().path())) {
            measurements = measurements.with(step);
        }
        return report.with(report.details().with(measurements));
    }

    private Report examine() {
        if (repairing
                || local.filter(it -> it.hasPendingRewind() || it.hasPendingCopy()).isPresent()) {
            return Report.of(member.backend(), Report.State.REPAIRING);
        }
        boolean disconnected = silent.isDisconnected();
        Report report =
                silent.addTo(promotion.addTo(promoter.observe(examination::report)), disconnected);
        if (promotedByMistake && report.has(Flag.ISOLATED)) {
            report = report.with(report.details().with(Flag.PROMOTED_BY_MISTAKE));
        }
        lastReport = report;
        lastAnswer.note(report);
        if (report.answers()) {
            recoveryAbandoned = false;
        } else if (recoveryAbandoned) {
            report = report.with(report.details().with(Flag.RECOVERY_ABANDONED));
        }
        return cutOffInFile && report.is(Report.State.STANDBY)
                ? report.withoutSource(report.receiver().activity())
                : report;
    }

    /// The result of the last examination. Returns at once.
    Report lastReport() {
        return lastReport;
    }

    /// Adds [Flag#RECOVERY_ABANDONED] to its reports until it answers again.
    void abandonRecovery() {
        recoveryAbandoned = true;
    }

    /// Sets whether its reports have [Flag#PROMOTED_BY_MISTAKE] while it is isolated.
    void promotedByMistake(boolean mistaken) {
        promotedByMistake = mistaken;
    }

    boolean wasPromotedByMistake() {
        return promotedByMistake;
    }

    LastAnswer lastAnswer() {
        return lastAnswer;
    }

    /// Carries out an order that is for this database itself.
    ///
    /// @param lastCheck runs immediately before a promotion or a change of the source, while no other change is possible
    Reply carryOut(Request.ToServer request, Terms terms, Change lastCheck) {
        try {
            if (request.order().kind().isOfFailover()) {
                failoverOrders.incrementAndGet();
            }
            switch (request) {
                case Request.Look _ -> {}
                case Request.Inspect inspect -> {
                    return inspect(inspect.wantedBy() >= 0);
                }
                case Request.SwitchWal wal -> session.switchWal(wal.evenIfEmpty());
                case Request.WriteBack _ -> installed().ifPresent(LocalServer::writeBackDirtyPages);
                case Request.Checkpoint checkpoint -> {
                    installed().ifPresent(LocalServer::writeBackDirtyPages);
                    session.checkpoint();
                    removeEmptyLostAndFound();
                    long bytes = checkpoint.reportsSize() ? sqlSession().databaseBytes() : 0;
                    return new Reply(Trouble.NONE, "", report(), WalHistory.NONE, bytes, false);
                }
                case Request.TryPort port -> {
                    String failure =
                            local.isPresent()
                                    ? connector.tryPort(
                                            roster.plan().member(port.target()),
                                            BlockedPort.CONNECT)
                                    : "";
                    return Reply.of(report()).withText(failure);
                }
                case Request.Settings _ -> {
                    return Restarts.settings(this, sql());
                }
                case Request.ListUnlogged _ -> {
                    return Reply.done(
                                    member.backend(),
                                    new UnloggedData(sqlSession()::sqlIn).describe())
                            .with(report());
                }
                case Request.LastCommit _ -> {
                    return new ServerQuestions(this).lastCommit();
                }
                case Request.WalChecksum checksum -> {
                    return new ServerQuestions(this).checksumAt(checksum.lsn());
                }
                case Request.ReadClock _ -> {
                    return new ServerQuestions(this).clock();
                }
                case Request.Admit admit -> admit(roster.plan().member(admit.standby()).backend());
                case Request.DropSlot drop -> slots().drop(drop.slot());
                case Request.Demote _ -> change(this::demote);
                case Request.CutOff _ ->
                        change(terms.withoutArchive() ? this::suspendArchive : this::cutOff);
                case Request.CatchUp step ->
                        changeAfter(lastCheck, () -> catchUpWith(step.source()));
                case Request.Follow step ->
                        changeAfter(lastCheck, () -> followSuccessor(step.primary()));
                case Request.Promote step ->
                        change(() -> {
                            promoter.promote(step.highestTimeline(), terms, lastCheck);
                            cutOffInFile = false;
                        });
            }
            return Reply.of(report());
        } catch (StepFailure e) {
            return Reply.failed(member.backend(), e.trouble());
        } catch (SessionException e) {
            return Reply.failed(
                    member.backend(), "backend " + member.backend() + ": " + e.getMessage());
        }
    }

    /// Returns the report, with the timeline history if this is a primary or `evenOfStandby` is set.
    private Reply inspect(boolean evenOfStandby) throws SessionException {
        Report report = report();
        WalHistory history =
                (report.is(Report.State.PRIMARY) || (report.answers() && evenOfStandby))
                        ? session.history(report.timeline())
                        : WalHistory.NONE;
        return new Reply(Trouble.NONE, "", report, history, 0, false);
    }

    private void changeAfter(Change check, Change change) throws StepFailure {
        change(() -> {
            check.make();
            change.make();
        });
    }

    /// How many steps of failovers it has been ordered to take. What was decided before one of them is outdated.
    long failoverOrders() {
        return failoverOrders.get();
    }

    /// Makes one change at a time.
    void change(Change change) throws StepFailure {
        if (!Polling.until(Duration.ofSeconds(1), changing::tryLock)) {
            throw StepFailure.of("backend " + member.backend() + " is busy with another step");
        }
        try {
            change.make();
        } catch (IOException | SessionException e) {
            throw StepFailure.of(e);
        } finally {
            changing.unlock();
        }
    }

    /// Call this before the server is started with a source or with other files.
    void forgetCutOff() {
        silent.forget();
        cutOffInFile = false;
    }

    /// Makes a change during which its files say nothing.
    void repair(Change change) throws StepFailure, IOException, SessionException {
        repairing = true;
        forgetCutOff();
        try {
            change.make();
            promotion.clear();
            promotedByMistake = false;
        } finally {
            repairing = false;
        }
    }

    /// Whether a base backup is replacing a standby that may still stream.
    boolean isRebuiltWhileRunning() {
        return rebuiltWhileRunning;
    }

    void setRebuiltWhileRunning(boolean now) {
        rebuiltWhileRunning = now;
    }

    ServerControl server() throws StepFailure {
        return local.orElseThrow(this::notLocal);
    }

    /// See [#installed].
    LocalServer installedServer() throws StepFailure {
        return installed().orElseThrow(this::notLocal);
    }

    private StepFailure notLocal() {
        return StepFailure.of(
                "backend "
                        + member.backend()
                        + " cannot be stopped or started: no pgwatchdog on its host manages it");
    }

    /// Restarts the server as a standby. The caller's report can be seconds old, so an operator may have stopped the server since.
    void demote() throws StepFailure, IOException {
        if (server().data().role() == DataDirectory.Role.STOPPED) {
            return;
        }
        server().stop();
        if (!isLeaving()) {
            server().start(false);
        }
    }

    /// While its host is shutting down, the server is neither started nor attached. systemd starts no unit during a shutdown.
    void setLeaving(boolean now) {
        leaving = new TimeLimit(now ? LEAVING_MAX : Duration.ZERO);
    }

    boolean isLeaving() {
        return !leaving.spent();
    }

    /// Restarts a standby whose replay cannot go on. The start raises the settings that are too low.
    void restart(Report before) throws StepFailure, IOException {
        if (before.has(Flag.RESTORE_HANGS)) {
            try {
                server().restartWithoutArchive();
            } finally {
                promoter.restartedWithoutArchive();
            }
        } else {
            demote();
        }
    }

    /// Keeps a standby from the archive until its replay has reached the next primary's timeline. It could otherwise follow an unverified
    /// successor, or read a segment of its own timeline that continues beyond the switch point.
    void suspendArchive() throws IOException {
        if (local.isPresent()) {
            local.get().suspendArchiveAccess();
        }
    }

    /// Leaves a standby without a source and without a WAL receiver.
    void cutOff() throws StepFailure, IOException, SessionException {
        Report before;
        try {
            before = session.freshReport();
        } catch (SessionException e) {
            if (!silent.cutOff()) {
                throw e;
            }
            // A report from the last moments does not show it yet, and would have the server
            // reconnected.
            failoverOrders.incrementAndGet();
            return;
        }
        if (!before.is(Report.State.STANDBY)) {
            return;
        }
        if (before.has(Flag.RELOAD_FAILS)) {
            // It will connect again, but not to a primary that is gone.
            terminateReceiver();
            return;
        }
        if (before.server().version() < RELOADS
                && before.receiver().activity() == Report.Activity.ABSENT) {
            // Its primary refuses connections. A restart would only delay the failover.
            boolean _ = write(Upstream.NONE);
            cutOffInFile = true;
            if (report().receiver().isCutOff()) {
                return;
            }
        }
        receiveFrom(Upstream.NONE);
        if (before.has(Flag.DELAYED)) {
            // Its startup process would stop the WAL receiver only after the delay.
            terminateReceiver();
        } else if (!Polling.until(CUT_OFF, this::terminateLingeringReceiver)) {
            throw StepFailure.of(
                    "the WAL receiver of backend " + member.backend() + " has not stopped");
        }
    }

    /// Terminates a receiver that has stopped streaming but still runs, or that the startup process would stop only when it has
    /// replayed its current segment.
    ///
    /// @return whether the standby had no receiver any more
    private boolean terminateLingeringReceiver() throws IOException {
        Report report = report();
        Report.Receiver now = report.receiver();
        boolean busy = now.activity() == Report.Activity.BUSY;
        if (busy
                || (now.streams()
                        && now.source() == Report.Receiver.NOBODY
                        && (ReplayTime.backlog(report) > 0 || report.has(Flag.NEEDS_RESTART)))) {
            receiver.terminate();
        }
        if (busy
                && report.position().offset() == report.server().replayed()
                && ReplayTime.toReplay(report).compareTo(CUT_OFF) > 0) {
            // After a restart, it finds the end of its WAL only by replaying all of it.
            throw new IOException("backend " + member.backend() + " is still replaying its WAL");
        }
        return now.isCutOff();
    }

    private void terminateReceiver() throws IOException, SessionException {
        receiver.terminate();
        boolean _ = Polling.until(CUT_OFF, () -> !session.hasWalReceiver());
    }

    /// The WAL receiver starts only after all WAL has been replayed.
    private void catchUpWith(int source) throws StepFailure, IOException, SessionException {
        Report before = report();
        if (before.is(Report.State.STANDBY) && ReplayTime.backlog(before) > 0) {
            boolean _ =
                    promoter.releaseReplay(
                            before, () -> session.hasReplayed(WalEnd.of(before).offset()));
        }
        receiveFrom(upstream(source, ""));
    }

    /// With synchronous replication the new primary commits nothing until a standby streams, and the WAL receiver starts only
    /// after all WAL has been replayed.
    private void followSuccessor(int primary) throws StepFailure, IOException, SessionException {
        if (lastReport.has(Flag.SPLIT_RECORD)) {
            return; // Its supervisor compares that record with the primary's history first.
        }
        receiveFrom(upstream(primary, Slots.of(member.backend())));
        Report now = report();
        if (now.has(Flag.REPLAY_BLOCKED) && !now.server().synchronousNames().isBlank()) {
            session.terminateQueries();
        }
    }

    /// Whether it is a former primary that has not been compared with the current one yet.
    boolean isIsolated() {
        try {
            return local.isPresent() && local.get().isIsolated();
        } catch (IOException _) {
            return true;
        }
    }

    /// Points a standby at a source.
    void receiveFrom(Upstream upstream) throws StepFailure, IOException, SessionException {
        int version =
                local.isPresent()
                        ? local.get().data().version()
                        : session.report().server().version();
        boolean released = isIsolated() && !upstream.conninfo().isEmpty();
        if (!upstream.conninfo().isEmpty()) {
            silent.forget();
            promotion.clear();
        }
        boolean changed = write(upstream);
        if ((version < RELOADS && (changed || !runsWith(upstream)))
                || (version < RELOADS_RESTORE_COMMAND && released)) {
            if (local.isEmpty()) {
                throw new StepFailure(
                        Trouble.Code.NOT_STREAMING,
                        "PostgreSQL 12 applies a new primary_conninfo only after a restart",
                        "restart it");
            }
            if (local.get().data().role() == DataDirectory.Role.STANDBY) {
                demote();
            }
        } else if (lastReport.receiver().activity() == Report.Activity.BUSY) {
            receiver.terminateIfAwaitingUpstream();
        }
        cutOffInFile = false;
    }

    /// False if an earlier restart for this source was interrupted.
    private boolean runsWith(Upstream upstream) {
        try {
            String wanted = local.map(it -> it.conninfo(upstream)).orElse(upstream.conninfo());
            return session.setting("primary_conninfo").equals(wanted);
        } catch (SessionException _) {
            return true; // It is starting, and so has just read the file.
        }
    }

    /// @return whether that may be new to it
    private boolean write(Upstream upstream) throws IOException, SessionException {
        if (local.isPresent()) {
            return local.get().receiveFrom(upstream);
        }
        session.setUpstream(upstream);
        return true;
    }

    /// Every base backup and every rewind asks its source for a checkpoint first, so this is done in time for both.
    private void removeEmptyLostAndFound() {
        try {
            if (installed().isPresent()) {
                installed().get().data().removeEmptyLostAndFound();
            }
        } catch (IOException _) {
            // If the directory is in the way, pg_basebackup or pg_rewind names it.
        }
    }

    /// Adds the progress of the base backup that it is receiving, if any.
    Reply withProgress(Reply reply) {
        return installed()
                .flatMap(LocalServer::backupProgress)
                .map(now -> reply.with(new Reply.Progress(now.copiedBytes(), now.totalBytes())))
                .orElse(reply);
    }

    @Override
    public void close() {
        session.close();
    }
}
