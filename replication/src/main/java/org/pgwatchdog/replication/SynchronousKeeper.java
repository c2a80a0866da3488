package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.member.RecordStore;
import org.pgwatchdog.replication.observation.CommitWaitCheck;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.SynchronousSet;
import org.pgwatchdog.replication.rules.SynchronousSet.Step;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps `synchronous_standby_names` of a server on this host. On the primary it takes the steps that [SynchronousSet] names.
/// It is a watch of its own, because commits can wait for it while the [StandbySupervisor] waits for a checkpoint.
final class SynchronousKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SynchronousKeeper.class);

    /// Between two rounds while nothing changes.
    private static final Duration CALM = Duration.ofSeconds(2);

    /// Between two rounds while a change is in progress.
    private static final Duration BRIEF = Duration.ofMillis(100);

    /// How often the copies of the record are compared, so that a member that has lost its copy gets it back.
    private static final Duration REFRESH = Duration.ofMinutes(1);

    /// How often the members are asked whether they support epochs, as long as one does not.
    private static final Duration FORMAT_REVIEW = Duration.ofSeconds(5);

    private final ManagedServer database;
    private final ServerControl server;
    private final ClusterServers databases;
    private final RecordStore records;
    private final BlockedPort blockedPort;
    private final FormerPrimary formerPrimary;
    private final CommitWaitCheck commitWait;
    private final Cluster cluster;

    private final int backend;
    private final PeriodicWatch watch;
    private final long started = Scheduler.now();

    /// The reports that the check of the WAL senders has requested, by backend.
    private final Map<Integer, CompletableFuture<Reply>> requested = new TreeMap<>();

    private volatile Trouble foreignStandby = Trouble.NONE;
    private Duration pause = CALM;
    private volatile long hurriedAt = started;

    /// Null unless the server is a primary.
    private @Nullable SynchronousSet rules;

    /// The generation of the members with which [#rules] work.
    private long generation;

    /// Whether the server has got the setting of a standby since it was last the cluster's primary.
    private boolean prepared;

    /// The primary's setting in the previous round.
    private String lastSetting = "";

    /// The setting that [#rules] have last had written; null if there is none.
    private @Nullable String configured;

    private TimeLimit untilFormatReview = new TimeLimit(Duration.ZERO);

    private ClusterView refreshedFor = ClusterView.OUT_OF_TOUCH;
    private long refreshedAt = started;
    private String told = "";

    SynchronousKeeper(
            ManagedServer database,
            ServerControl server,
            ClusterServers databases,
            Cluster cluster) {
        this.database = database;
        this.server = server;
        this.databases = databases;
        this.records = databases.records();
        this.cluster = cluster;

        this.backend = database.member().backend();
        this.blockedPort = new BlockedPort(databases, backend);
        this.formerPrimary = new FormerPrimary(database, databases, cluster);
        this.commitWait = new CommitWaitCheck(database.session());
        this.watch = new PeriodicWatch("synchronous-" + backend, this::check, this::pause);
    }

    void start() {
        watch.start();
    }

    /// Has the rounds follow each other closely for a moment, because the primary may be changing.
    void hurry() {
        hurriedAt = Scheduler.now();
        watch.lookNow();
    }

    /// The warning about a server that streams from this primary under the name of a backend. Returns at once.
    Trouble foreignStandby() {
        return foreignStandby;
    }

    private void check() {
        pause = CALM;
        try {
            if (records.isRelevant() || server.hasManagedSynchronousStandbys()) {
                pause = round(cluster.view());
            }
        } catch (SessionException e) {
            LOG.debug("backend {} does not answer", backend, e);
        } catch (StepFailure e) {
            tell(true, "could not change synchronous_standby_names: " + e.trouble().cause());
        }
    }

    private Duration pause() {
        return rules == null && Polling.since(hurriedAt).compareTo(CALM) < 0 ? BRIEF : pause;
    }

    /// @return the pause before the next round
    private Duration round(ClusterView view) throws SessionException, StepFailure {
        refresh(view);
        if (rules == null || configured == null) {
            keepRecordedSetting();
        }
        if (view.inTouch() && view.primary() != backend) {
            rules = null;
            asStandby(view);
            return CALM;
        }
        if (!view.inTouch() && rules == null) {
            return CALM;
        }
        prepared = false;
        long failoverOrders = database.failoverOrders();
        passOnReports();
        Optional<Confirmations> own = database.session().confirmations();
        if (own.isEmpty()) {
            rules = null;
            return CALM;
        }
        if (!isPromotionVerified()) {
            return BRIEF.multipliedBy(5);
        }
        SynchronousSet current = rules;
        Roster.Version roster = databases.roster().current();
        if (current == null
                || current.timeline() != own.get().timeline()
                || generation != roster.members().generation()) {
            var next =
                    new SynchronousSet(
                            backend,
                            roster.limitsForCommitsOf(backend),
                            roster.plan().names(),
                            Polling.since(started),
                            own.get());
            if (current != null) {
                next.continueFrom(current);
            }
            current = next;
            generation = roster.members().generation();
            rules = current;
            requested.clear();
            configured = null;
            lastSetting = own.get().setting();
        }
        releaseCommits(own.get().setting());
        verifyCommitsWait(current, own.get(), failoverOrders);
        reviewFormat();
        current.noteCopy(records.local());
        current.maintenanceIs(cluster.isInMaintenance());
        cluster.evidence().map(EvidenceSource::last).ifPresent(current::evidenceIs);
        Step step = current.next(Polling.since(started), view, own.get());
        foreignStandby = current.senders().warning();
        current.senders()
                .reportsToRequest()
                .forEach(id -> requested.put(id, databases.postLook(id)));
        return formerPrimary.postpones(step, own.get())
                ? BRIEF
                : take(current, step, failoverOrders);
    }

    /// The record relies on the setting of its primary from the moment of its choice, which is before [#rules] have written one.
    /// A standby that a failover has disconnected can be chosen at any time.
    private void keepRecordedSetting() throws StepFailure {
        ClusterRecord record = records.known().base();
        Report last = database.lastReport();
        boolean isNeeded =
                record.primary() == backend
                        ? !record.standbys().isEmpty()
                        : record.isInUse()
                                && last.is(Report.State.STANDBY)
                                && last.receiver().isCutOff();
        if (isNeeded && !cluster.isInMaintenance() && isOnlyInMemory(last)) {
            database.change(() -> {
                Report own = database.report();
                if (isOnlyInMemory(own)) {
                    server.manageSynchronousStandbys(own.server().synchronousNames());
                }
            });
        }
    }

    private boolean isOnlyInMemory(Report own) {
        String running = own.server().synchronousNames();
        return !running.isEmpty() && hasLost(running);
    }

    /// Completes the promotion of this server if the leader has not done so. Until then, the record and the setting stay as they are.
    private boolean isPromotionVerified() {
        FullRecord record = records.known();
        if (!record.epoch().awaitsVerificationOf(backend)) {
            return true;
        }
        Report own = database.report();
        if (!own.is(Report.State.PRIMARY)) {
            return false;
        }
        if (cluster.isInMaintenance() && !record.epoch().isReachedBy(own)) {
            FullRecord _ =
                    records.replace(
                            record,
                            record.accepting(record.base().accepting(own, databases.names())));
            return false;
        }
        try {
            FullRecord _ = databases.epochs().verify(record, record.epoch(), own);
            return true;
        } catch (StepFailure e) {
            tell(true, "cannot have standbys yet: " + e.trouble().cause());
            return false;
        }
    }

    /// The running value does not show what the next reload will do, or whether PostgreSQL acts on it.
    private void verifyCommitsWait(SynchronousSet current, Confirmations own, long failoverOrders)
            throws StepFailure {
        String setting = configured;
        if (setting == null || setting.isEmpty()) {
            return;
        }
        if (hasLost(setting)) {
            current.commitsMayNotHaveWaited();
            tell(
                    true,
                    "has lost the managed synchronous_standby_names from postgresql.auto.conf: writing it again");
            configure(current, setting, failoverOrders);
        }
        if (commitWait.findsFault(own)) {
            // While the record lists no standby, the setting may merely not be in effect yet.
            if (!records.local().standbys().isEmpty()) {
                tell(
                        true,
                        "has acknowledged a commit that no standby had, probably because a diverged server has connected under a standby's name: switching to a new WAL segment, in which commits wait again");
            }
            current.commitsMayNotHaveWaited();
            Reply _ = databases.epochs().leaveSegment(backend).orThrow();
        }
    }

    /// A file that cannot be read must not keep the record from being updated. A reload skips it, and the record then follows the running value.
    private boolean hasLost(String setting) {
        try {
            return server.lacksSynchronousStandbys(setting);
        } catch (IOException e) {
            LOG.debug("could not read the settings of backend {}", backend, e);
            return false;
        }
    }

    private void reviewFormat() {
        if (untilFormatReview.spent()
                && records.local().primary() == backend
                && configured != null) {
            untilFormatReview =
                    new TimeLimit(records.known().epoch().isStored() ? REFRESH : FORMAT_REVIEW);
            boolean _ = Task.tryRun("cluster-record-format", 2, records::reviewFormat);
        }
    }

    /// PostgreSQL applies a new setting to the waiting commits only when a standby next reports its position. Without new WAL, that
    /// takes up to `wal_receiver_status_interval`, even if the standby already has these commits.
    private void releaseCommits(String setting) throws SessionException {
        boolean changed = !setting.equals(lastSetting);
        lastSetting = setting;
        if (changed && !setting.isEmpty()) {
            database.session().writeIfCommitsWait();
        }
    }

    private void passOnReports() {
        for (Map.Entry<Integer, CompletableFuture<Reply>> entry :
                new TreeMap<>(requested).entrySet()) {
            if (rules != null && entry.getValue().isDone()) {
                requested.remove(entry.getKey());
                rules.senders()
                        .answered(
                                entry.getKey(),
                                entry.getValue()
                                        .thenApply(Reply::report)
                                        .exceptionally(_ -> Report.unknown(-1))
                                        .join());
            }
        }
    }

    private void refresh(ClusterView view) {
        if (view.inTouch()
                && (!view.equals(refreshedFor)
                        || Polling.since(refreshedAt).compareTo(REFRESH) > 0)) {
            refreshedAt = Scheduler.now();
            boolean _ = Task.tryRun("cluster-record-refresh", 2, records::read);
        }
        refreshedFor = view;
    }

    /// A server that does not follow another primary keeps its setting, because it may resume as the primary that the record
    /// describes.
    private void asStandby(ClusterView view) throws StepFailure {
        ClusterRecord record = records.local();
        if (!record.isInUse()) {
            prepared = false;
            if (record.version() > 0) {
                release();
            }
            return;
        }
        Roster.Version roster = databases.roster().current();
        String setting =
                SynchronousSet.standbySetting(
                        backend, roster.limitsForCommitsOf(backend), roster.plan().names());
        Report own = database.lastReport();
        boolean follows =
                view.primary() >= 0
                        && own.streamsFrom(view.primary())
                        && record.primary() != backend;
        if (follows
                && (!prepared
                        || !own.server().synchronousNames().equals(setting)
                        || hasLost(setting))) {
            database.change(() -> prepareStandby(setting, view.primary()));
            prepared = true;
        }
    }

    /// `ALTER SYSTEM RESET ALL` also removes `primary_conninfo`, so the reload would disconnect the standby.
    private void prepareStandby(String setting, int primary) throws StepFailure, IOException {
        if (hasLost(setting)) {
            Report now = database.report();
            if (now.streamsFrom(primary) && now.receiver().managed()) {
                boolean _ = server.receiveFrom(database.upstream(primary, Slots.of(backend)));
            }
        }
        server.manageSynchronousStandbys(setting);
    }

    private Duration take(SynchronousSet current, Step step, long failoverOrders)
            throws StepFailure {
        switch (step) {
            case Step.Rest(boolean briefly) -> {
                return briefly ? BRIEF : CALM;
            }
            case Step.Store(ClusterRecord expected, ClusterRecord next) -> {
                return store(current, expected, next);
            }
            case Step.Configure(String setting) -> configure(current, setting, failoverOrders);
            case Step.Checkpoint _ -> {
                boolean _ = Task.tryRun("checkpoint-" + backend, 1, this::checkpoint);
            }
            case Step.Release _ -> {
                release();
                return CALM;
            }
        }
        return BRIEF;
    }

    private Duration store(SynchronousSet current, ClusterRecord expected, ClusterRecord next) {
        boolean goesAlone = next.standbys().isEmpty() && !expected.standbys().isEmpty();
        if (goesAlone && !cluster.isInMaintenance() && blockedPort.expectsFailover(cluster::view)) {
            tell(true, "cannot be reached from the other hosts; its commits wait for the failover");
            return BRIEF;
        }
        ClusterRecord result =
                records.change(next, latest -> changed(latest, expected, next)).base();
        current.stored(result);
        tellRecord(result, result.equals(next));
        return result.isUnknown() || (result.equals(expected) && generation > 0)
                ? CALM
                : Duration.ZERO;
    }

    /// In maintenance mode, a primary or timeline that no failover has chosen is the operator's choice.
    private FullRecord changed(FullRecord latest, ClusterRecord expected, ClusterRecord next) {
        if (!latest.base().equals(expected) || latest.epoch().awaitsVerificationOf(backend)) {
            return latest;
        }
        FullRecord result = latest.followedBy(next);
        return cluster.isInMaintenance() && !result.epoch().equals(latest.epoch())
                ? latest.accepting(next)
                : result;
    }

    private void configure(SynchronousSet current, String setting, long failoverOrders)
            throws StepFailure {
        configured = null;
        try {
            write(setting, failoverOrders);
            configured = setting;
        } catch (StepFailure e) {
            current.configureFailed();
            throw e;
        }
    }

    /// A failover that has begun meanwhile relies on the setting that it has seen.
    private void write(String setting, long failoverOrders) throws StepFailure {
        database.change(() -> {
            if (database.failoverOrders() != failoverOrders) {
                throw new IOException("a failover has begun");
            }
            server.manageSynchronousStandbys(setting);
        });
    }

    private void checkpoint() {
        try {
            database.session().checkpoint();
        } catch (SessionException e) {
            LOG.debug("the checkpoint of backend {} has not finished", backend, e);
        }
    }

    private void release() throws StepFailure {
        if (server.hasManagedSynchronousStandbys()) {
            database.change(server::releaseSynchronousStandbys);
            tell(
                    false,
                    "uses synchronous_standby_names from its configuration files again, because replication_synchronous is off");
        }
    }

    private void tellRecord(ClusterRecord record, boolean changed) {
        if (record.isUnknown()) {
            tell(
                    true,
                    "cannot change its synchronous standbys, because too few nodes store the"
                            + " cluster record; the first record requires all nodes, each with"
                            + " replication_synchronous set, and later records require a majority");
        } else if (changed && record.isInUse()) {
            String standbys =
                    record.standbys().stream()
                            .map(id -> "backend " + id)
                            .collect(
                                    Collectors.joining(record.confirmations() > 1 ? ", " : " or "));
            String count = record.confirmations() > 1 ? record.confirmations() + " of " : "";
            tell(
                    standbys.isEmpty(),
                    standbys.isEmpty()
                            ? "has no synchronous standby; no standby is promoted automatically until one has caught up"
                            : "has its commits confirmed by " + count + standbys);
        }
    }

    private void tell(boolean warning, String text) {
        if (!text.equals(told)) {
            told = text;
            cluster.tell(warning, "backend " + backend + " " + text);
        }
    }

    @Override
    public void close() {
        watch.finish();
    }
}
