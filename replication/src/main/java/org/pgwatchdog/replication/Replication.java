package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.epoch.RecordAuthority;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.member.MemberChanges;
import org.pgwatchdog.replication.observation.LagSample;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Rollback;
import org.pgwatchdog.replication.session.Connector;
import org.pgwatchdog.replication.sql.SqlConnector;
import org.pgwatchdog.replication.step.StepFailure;

/// Replication as one node manages it. Thread-safe; all but [#start] and [#changed] block, with a limit.
public final class Replication implements AutoCloseable {

    /// How long a status waits for new reports, and the age from which it asks for them.
    private static final Duration STATUS = Duration.ofMillis(500);

    /// A status asks a standby again if it appears to lag by more than this many bytes.
    private static final long DOUBTFUL_LAG = 64 << 10;

    /// An older report is not shown.
    private static final Duration STALE = Duration.ofSeconds(10);

    private final Optional<MemberKeeper> members;
    private final Cluster cluster;
    private final ClusterServers databases;
    private final RecordedPrimary authority;
    private final SwitchoverProgress progress;
    private final HostDrain drain;
    private final SlowServers slowServers;
    private final Failovers failovers;
    private final VacancyWatch vacancyWatch;
    private final LagSample lagSample;
    private final List<CrashRecoveryWatch> crashRecoveries;
    private final AtomicBoolean switching = new AtomicBoolean();

    /// The standby that the current switchover has promoted; negative if there is none. If it fails while the switchover waits
    /// for the former primary, an ordinary failover replaces it.
    private volatile int switchedTo = -1;

    private volatile Duration pause = VacancyWatch.PERIOD;
    private final PeriodicWatch watch =
            new PeriodicWatch("primary-vacancy", this::watch, () -> pause);

    private volatile Duration crashRecoveryTimeout = CrashFailover.LOSSLESS_PERIOD;
    private boolean rehearsed;
    private TimeLimit untilWitnessRead = new TimeLimit(Duration.ZERO);

    /// @param servers the databases of this host, by their numbers
    public Replication(ReplicationPlan plan, Map<Integer, LocalServer> servers, Cluster cluster) {
        this(plan, FailoverLimits.NONE, servers, cluster);
    }

    /// The same with limits for automatic failovers.
    public Replication(
            ReplicationPlan plan,
            FailoverLimits limits,
            Map<Integer, LocalServer> servers,
            Cluster cluster) {
        var roster = new Roster(plan, limits);
        this(roster, servers, new SqlConnector(roster::plan, servers), cluster);
    }

    /// The same with servers that may be simulated. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public Replication(
            ReplicationPlan plan,
            FailoverLimits limits,
            Map<Integer, ? extends ServerControl> servers,
            Connector connector,
            Cluster cluster) {
        this(new Roster(plan, limits), servers, connector, cluster);
    }

    private Replication(
            Roster roster,
            Map<Integer, ? extends ServerControl> servers,
            Connector connector,
            Cluster cluster) {
        this.cluster = cluster;
        this.databases = new ClusterServers(roster, servers, connector, cluster);
        this.members =
                databases
                        .exchange()
                        .map(one -> new MemberKeeper(databases, cluster, one, this::carryOut));
        this.authority = new RecordedPrimary(databases, cluster);
        this.progress = new SwitchoverProgress(cluster);
        this.drain = new HostDrain(cluster, switching::get, progress);
        this.slowServers = new SlowServers(databases, cluster);
        this.failovers = new Failovers(databases, cluster, slowServers);
        this.vacancyWatch =
                new VacancyWatch(
                        databases,
                        cluster,
                        authority,
                        failovers,
                        switching::get,
                        () -> members.filter(MemberKeeper::isUrgent).isPresent());
        this.lagSample = new LagSample(databases::look);
        this.crashRecoveries =
                databases.local().stream()
                        .filter(one -> one.installed().isPresent())
                        .map(one ->
                                new CrashRecoveryWatch(
                                        one, databases, cluster, () -> crashRecoveryTimeout))
                        .toList();
    }

    /// Sets `replication_crash_recovery_timeout`.
    public void setCrashRecoveryTimeout(Duration timeout) {
        crashRecoveryTimeout = timeout;
    }

    /// Distinguishes slow servers from failed ones.
    public SlowServers slowServers() {
        return slowServers;
    }

    /// Begins to keep the databases, and to watch for a cluster without a primary.
    public void start() {
        databases.keep(_ -> true);
        databases.keepSynchronousStandbys();
        crashRecoveries.forEach(CrashRecoveryWatch::start);
        databases.slots().start();
        watch.start();
    }

    /// Begins to keep this one database only, for a command without a daemon.
    public void start(int backend) {
        databases.keep(id -> id == backend);
        databases.slots().tidyAtClose(backend);
    }

    SlotKeepers slots() {
        return databases.slots();
    }

    /// Whether pgwatchdog has told this server of its own host to become the primary within the last minute.
    public boolean wasToldToPromote(int backend) {
        return databases.wasToldToPromote(backend);
    }

    /// What fencing needs to know from the cluster record. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public RecordAuthority authority() {
        return authority;
    }

    /// The changes of the members; empty if they cannot change. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public Optional<MemberChanges> members() {
        return members.map(MemberChanges.class::cast);
    }

    /// Whether `primary_fencing` may make this server the primary again.
    public boolean mayResume(int backend) {
        return authority.mayResume(backend);
    }

    /// Whether the cluster record, or without one the other servers, show a successor of this suspended primary.
    public boolean wasReplaced(int backend) {
        return authority.wasReplaced(backend);
    }

    /// Whether this server runs as a primary whose promotion has not been verified, so that no client may be sent to it. Returns at once.
    public boolean awaitsVerification(Report server) {
        return !cluster.isInMaintenance() && databases.epochs().awaitsVerification(server);
    }

    /// The cluster has decided something about the backends.
    public void changed() {
        databases.hurry();
        if (vacancyWatch.isAlert() || !pause.equals(VacancyWatch.PERIOD)) {
            watch.lookNow();
        }
    }

    /// The one of these standbys that has the highest LSN; negative if none answers at once. This is only a preference:
    /// [Succession] compares the timelines.
    public int furthest(List<Integer> standbys) {
        return databases.lookAt(standbys, STATUS).stream()
                .filter(Report::answers)
                .max(
                        Comparator.comparingLong((Report one) -> one.position().offset())
                                .thenComparingLong(one -> -one.backend()))
                .map(Report::backend)
                .orElse(-1);
    }

    /// Promotes a standby, before the cluster's failover takes effect.
    ///
    /// @param old the primary that the cluster gives up
    /// @param successor the standby that an operator has chosen; negative if the best one is to be promoted
    public Reply failOver(int old, int successor) {
        boolean planned = switching.get() && old != switchedTo;
        Reply reply = failovers.afterVote(old, successor, planned);
        if (planned && reply.succeeded() && reply.report().backend() != old) {
            switchedTo = reply.report().backend();
        }
        return reply;
    }

    /// Stores in the cluster record whether an operator is detaching this standby, before the change takes effect. Does nothing
    /// in a cluster without a record.
    public Reply recordDetachment(int backend, boolean byOperator) {
        // A failed standby is detached without waiting for other nodes.
        return byOperator || databases.records().local().detached().contains(backend)
                ? storeDetached(backend, byOperator)
                : Reply.done(backend, "");
    }

    /// Removes an operator's detachment from the cluster record, before the backend is attached.
    public Reply recordAttachment(int backend) {
        return storeDetached(backend, false);
    }

    private Reply storeDetached(int backend, boolean byOperator) {
        return databases.records().update(record -> record.withDetached(backend, byOperator))
                ? Reply.done(backend, "")
                : Reply.failed(
                        backend,
                        "could not store in the cluster record whether an operator has detached backend "
                                + backend);
    }

    /// Carries out an operator's order, or has the node do so that it is for.
    public Reply carryOut(Order order) {
        return switch (Request.of(order)) {
            case Request.Leave leave when leave.primary() < 0 ->
                    drain.request(leave, databases.local(), this::carryOut);
            case Request.CheckLeave check when check.primary() < 0 ->
                    forLocalPrimary(
                            primary -> new Request.CheckLeave(primary, -1, check.checksHosts()));
            case Request.ListUnlogged list when list.backend() < 0 ->
                    forLocalPrimary(Request.ListUnlogged::new);
            case Request.Look look when look.awaitsRebuild() -> databases.askNode(order);
            case Request.Rebuild rebuild when rebuild.backend() == cluster.view().primary() ->
                    Reply.failed(order.backend(), "backend " + order.backend() + " is the primary");
            case Request.ToServer _, Request.ToNode _, Request.ToDaemon _ -> databases.send(order);
            case Request.ToLeader request ->
                    (cluster.leads() ? Optional.<Reply>empty() : databases.sendToNode(order))
                            .orElseGet(() -> lead(request));
        };
    }

    private Reply forLocalPrimary(IntFunction<Request> request) {
        int primary = cluster.view().primary();
        return databases.isHere(primary)
                ? carryOut(request.apply(primary).order())
                : Reply.done(-1, "");
    }

    /// Carries out the order of another node.
    ///
    /// @return empty if it is for a database that this node does not keep
    public Optional<Reply> answer(Order order) {
        return answer(order, Terms.NONE);
    }

    /// The same with the conditions of a step of a failover. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public Optional<Reply> answer(Order order, Terms terms) {
        if (Request.of(order) instanceof Request.ToLeader request) {
            return Optional.of(lead(request));
        }
        boolean isKept =
                databases.isHere(order.backend())
                        || (cluster.leads() && !cluster.hasDaemon(order.backend()));
        return isKept ? Optional.of(databases.carryOutHere(order, terms)) : Optional.empty();
    }

    private Reply lead(Request.ToLeader request) {
        try {
            return switch (request) {
                case Request.Vacancy _ -> Reply.done(-1, whyVacant());
                case Request.ReplacePrimary replace -> {
                    requireConfigured(replace.primary(), replace.successor());
                    yield failovers.replace(replace);
                }
                case Request.RestartPrimary restart -> {
                    requireConfigured(restart.primary());
                    Request prepared =
                            restart.prepared()
                                    ? restart
                                    : Switchover.prepare(restart, this::carryOut);
                    yield new Restarts(databases, cluster).ofPrimary(prepared.order().backend());
                }
                case Request.Handover handover -> {
                    requireConfigured(handover.primary(), handover.successor());
                    yield handOver(handover);
                }
            };
        } catch (StepFailure e) {
            return Reply.failed(-1, e.trouble());
        }
    }

    private Reply handOver(Request.Handover request) throws StepFailure {
        return switch (request) {
            case Request.SwitchOver switchover -> switchOver(switchover, switchover.prepared());
            case Request.Leave leave -> leave(leave);
            case Request.CheckSwitchover _, Request.CheckLeave _ -> {
                requireIdleLeader();
                yield new SwitchoverCheck(databases, cluster, request).run();
            }
        };
    }

    /// A leader that cannot be elected grants no permit, so no other remedy would help.
    private String whyVacant() {
        String reason = failovers.obstacle();
        return reason.isEmpty()
                ? reason
                : members.flatMap(MemberKeeper::obstacleToElections).orElse(reason);
    }

    private void requireConfigured(int... backends) throws StepFailure {
        for (int named : backends) {
            if (named >= 0) {
                ReplicationPlan.Member _ = databases.plan().member(named);
            }
        }
    }

    /// While the request waits for its turn, the switchover of another host can move the leadership.
    private Reply leave(Request.Leave request) throws StepFailure {
        boolean led = cluster.leads();
        return drain.grant(
                request.primary(),
                () ->
                        led && !cluster.leads()
                                ? carryOut(request.order())
                                : switchOver(request, request.prepared()));
    }

    private void requireIdleLeader() throws StepFailure {
        if (!cluster.leads()) {
            throw StepFailure.of(
                    "a switchover needs a leader that runs pgwatchdog with manage_replication = on");
        }
        if (switching.get()) {
            throw StepFailure.of("another switchover is in progress");
        }
    }

    /// A failover during the preparation is an ordinary one, so [#switching] is set only afterwards.
    private Reply switchOver(Request.Handover request, boolean isPrepared) throws StepFailure {
        requireIdleLeader();
        var prepared =
                isPrepared
                        ? request
                        : (Request.Handover) Switchover.prepare(request, this::carryOut);
        if (!switching.compareAndSet(false, true)) {
            throw StepFailure.of("another switchover is in progress");
        }
        Switchover.Outcome outcome;
        try {
            outcome = new Switchover(databases, cluster, progress).run(prepared);
        } finally {
            switchedTo = -1;
            switching.set(false);
        }
        return switch (outcome) {
            case Switchover.Outcome.Ended(Reply reply) -> reply;
            case Switchover.Outcome.HandedOver(Order checked) -> carryOut(checked);
        };
    }

    private void watch() {
        pause = VacancyWatch.PERIOD;
        if (cluster.view().inTouch()) {
            databases.absence().inTouch(Scheduler.now());
        }
        members.ifPresent(MemberKeeper::look);
        rehearseOnce();
        samplePrimary();
        databases.records().sampleBound();
        cluster.recordApplies(databases.records().local().isInUse() && !cluster.isInMaintenance());
        ClusterView view = cluster.view();
        if (!view.inTouch() && vacancyWatch.promotesByRecord() && !cluster.isInMaintenance()) {
            cluster.overruleWitnessIf(this::areCommitsLocal);
        }
        watchSwitchover(view.primary());
        pause = vacancyWatch.check(view);
        databases.absence().mayBegin(Scheduler.now());
    }

    /// For a switchover that `pcp_promote_node` has requested, the report comes from [VacancyWatch].
    private void watchSwitchover(int primary) {
        if (failovers.isRunning()) {
            progress.notePromotion();
        } else if (primary >= 0 && cluster.leads()) {
            if (switching.get()) {
                CompletableFuture<Reply> _ = databases.lookOnce(primary);
            }
            databases.recent(primary, STALE).ifPresent(progress::observe);
        }
    }

    /// Whether the cluster record shows that the servers of this host have every acknowledged commit. The witness store is read at most
    /// once in each period.
    private boolean areCommitsLocal() {
        if (!untilWitnessRead.spent()) {
            return false;
        }
        untilWitnessRead = new TimeLimit(VacancyWatch.PERIOD);
        ClusterRecord record = databases.records().read();
        long elsewhere = record.standbys().stream().filter(id -> !databases.isHere(id)).count();
        boolean allCommitsWait =
                databases.local().stream()
                        .map(ManagedServer::lastReport)
                        .allMatch(own ->
                                own.backend() >= 0
                                        && !own.is(Report.State.STARTING)
                                        && !own.has(Details.Flag.COMMITS_LOCALLY));
        return databases.isHere(record.primary())
                || (allCommitsWait
                        && !record.standbys().isEmpty()
                        && elsewhere < record.confirmations());
    }

    /// Java needs some tenths of a second for the first use of the rules, which clients would otherwise wait in a failover. Any
    /// node may lead next.
    private void rehearseOnce() {
        if (!rehearsed && cluster.view().primary() >= 0) {
            rehearsed = true;
            Forecast _ = databases.forecast(reports(), true);
        }
    }

    /// The limit on lost WAL needs a recent LSN of the primary, and the leader may be lost together with the primary.
    private void samplePrimary() {
        int primary = databases.limits().maxLossBytes() < 0 ? -1 : cluster.view().primary();
        if (primary >= 0 && !cluster.leads() && !databases.isHere(primary)) {
            CompletableFuture<Reply> _ = databases.lookOnce(primary);
        }
    }

    /// See [MaintenanceMode#successorOf]. Asks all servers. Only for pgwatchdog's own modules.
    public Optional<Integer> successorOf(int backend) {
        Map<Integer, Report> reports = databases.lookAtAll();
        return MaintenanceMode.successorOf(
                reports.getOrDefault(backend, Report.unknown(backend)),
                reports.values(),
                databases.records().readOrLocal(Duration.ZERO));
    }

    /// Why the end of maintenance mode would change the primary, which the operator may not expect; empty if it would not.
    public Optional<String> whyMaintenanceMustLast() {
        ClusterRecord earlier = databases.records().read();
        Collection<Report> reports = databases.lookAtAll().values();
        if (!cluster.isInMaintenance() && !MaintenanceMode.isReported(reports)) {
            return Optional.empty();
        }
        reports.forEach(one -> databases.reviewPrimary(earlier, one));
        Optional<String> choice = Rollback.openChoice(databases.records().read());
        if (choice.isPresent()) {
            return Optional.of(
                    choice.get()
                            + ". First repeat this command with --force, which stops the primary");
        }
        // The cluster loses nothing if it brings a primary that was set back up to date.
        boolean catchesUp =
                reports.stream().anyMatch(one -> Rollback.isHeldBack(earlier, one))
                        && reports.stream().noneMatch(one -> one.is(Report.State.PRIMARY))
                        && reports.stream()
                                .anyMatch(one -> one.answers() && earlier.bound().isReachedBy(one));
        return catchesUp
                ? Optional.empty()
                : MaintenanceMode.objectionToEnding(reports)
                        .or(() -> MaintenanceMode.objectionToNewPrimary(earlier, reports));
    }

    /// Why the leader has promoted no standby although there is no primary; empty if it gives no reason within a second.
    public Optional<String> vacancy() {
        return Optional.of(carryOut(Order.of(Order.Kind.VACANCY, -1)).text())
                .filter(text -> !text.isEmpty());
    }

    /// What an automatic failover would do now.
    ///
    /// @param reports the result of [#reports]
    public Forecast forecast(List<Report> reports) {
        Evidence evidence = cluster.evidence().map(EvidenceSource::recent).orElse(null);
        return evidence == null
                ? databases.forecast(reports, true)
                : evidence.applyTo(
                        databases.forecast(reports.stream().map(evidence::mark).toList(), true));
    }

    /// Like [#report], but returns the last answer of a server of this host while its queries only time out.
    public Report reportOrLastAnswer(int backend) {
        Report report = report(backend);
        boolean isSilent = report.is(Report.State.UNKNOWN) || report.is(Report.State.STARTING);
        return databases.local().stream()
                .filter(one -> isSilent && one.member().backend() == backend)
                .map(one -> one.lastAnswer().orElse(report))
                .findFirst()
                .orElse(report);
    }

    /// Whether this server of the local host was a primary that completes commits when it was last examined. Returns at once.
    public boolean completesCommits(int backend) {
        return databases
                .supervisor(backend)
                .filter(StandbySupervisor::completesCommits)
                .isPresent();
    }

    /// Whether each server of the local host has been examined at least once. Returns at once.
    public boolean hasExaminedLocalServers() {
        return databases.local().stream().allMatch(one -> one.lastReport().backend() >= 0);
    }

    /// The reports of the primary and of this host's standby, taken so that their positions can be compared; empty if there are
    /// no recent ones. Waits half a second at most.
    public List<Report> reportsForLag(int primary, int standby) {
        return lagSample.of(primary, standby);
    }

    /// Creates the readiness checks for the servers of this host.
    public List<ServerReadiness> readiness() {
        return databases.local().stream()
                .map(one -> new ServerReadiness(databases.roster(), one))
                .toList();
    }

    /// Creates the objects that change the configuration of this host's servers.
    public List<ServerConfigurator> configurators(ClusterLogins logins) {
        return databases.local().stream()
                .map(one ->
                        new ServerConfigurator(
                                one.member().backend(),
                                one.installed().orElseThrow(),
                                () ->
                                        databases.roster().members().isStored()
                                                ? new ClusterLogins(
                                                        databases.plan(), logins.checkRoles())
                                                : logins,
                                one::change))
                .toList();
    }

    /// A recent report of each database, for a status. Waits half a second at most.
    ///
    /// If a standby's report is older than the primary's, the WAL that was written in between looks like lag, and like a loss in
    /// a failover. A standby that appears to lag is therefore asked again.
    public List<Report> reports() {
        TimeLimit time = new TimeLimit(STATUS);
        int primary = cluster.view().primary();
        // A host that is down must not use up the time for the second request.
        refresh(databases.plan().backends().stream().filter(this::isOutdated), STATUS.dividedBy(2));
        Report source = latest(primary);
        boolean isCurrent = databases.recent(primary, STATUS.multipliedBy(2)).isPresent();
        refresh(
                databases.plan().backends().stream()
                        .filter(id ->
                                isOutdated(id)
                                        || (latest(id).streamsFrom(primary)
                                                && latest(id).lagBehind(source) > DOUBTFUL_LAG)),
                time.remaining());
        return databases.plan().backends().stream()
                .map(id -> id == primary && isCurrent ? source : latest(id))
                .toList();
    }

    /// The same for one database, which does not wait for the others.
    public Report report(int backend) {
        refresh(Stream.of(backend).filter(this::isOutdated), STATUS);
        return latest(backend);
    }

    private boolean isOutdated(int backend) {
        return databases.recent(backend, STATUS).isEmpty();
    }

    private void refresh(Stream<Integer> backends, Duration limit) {
        boolean _ =
                Waits.completes(
                        CompletableFuture.allOf(
                                backends.map(databases::lookOnce)
                                        .toArray(CompletableFuture<?>[]::new)),
                        limit);
    }

    private Report latest(int backend) {
        return databases.recent(backend, STALE).orElseGet(() -> Report.unknown(backend));
    }

    @Override
    public void close() {
        crashRecoveries.forEach(CrashRecoveryWatch::close);
        watch.close();
        databases.close();
    }
}
