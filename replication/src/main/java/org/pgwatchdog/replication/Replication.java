package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Rollback;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.session.Connector;
import org.pgwatchdog.replication.sql.SqlConnector;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;

/// Replication as one node manages it. Thread-safe; all but [#start] and [#changed] block, with a limit.
public final class Replication implements AutoCloseable {
    /// How long the cluster's failover waits for a standby that is safe to promote. Afterwards the cluster has no primary, and
    /// the leader goes on trying.
    private static final Duration FAILOVER = Duration.ofSeconds(25);

    /// How often the leader looks whether there is a primary.
    private static final Duration WATCH = Duration.ofSeconds(2);

    /// The same while this node knows of no running primary.
    private static final Duration WATCH_CLOSELY = Duration.ofMillis(250);

    /// How long there must have been no primary, and no server must have changed its state, before the leader promotes one by
    /// itself. `primary_fencing` is faster in resuming a held-back primary.
    private static final Duration VACANCY = Duration.ofSeconds(6);

    /// The same with `replication_synchronous`, where fencing resumes no primary. A failover may be about to begin.
    private static final Duration VACANCY_WITH_RECORD = Duration.ofSeconds(3);

    /// How long the watch waits for a server whose node is missing.
    private static final Duration MISSING_HOST_GRACE = Duration.ofMillis(100);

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
    private final LagSample lagSample;
    private final List<CrashRecoveryWatch> crashRecoveries;
    private final FailoverTurns turns = new FailoverTurns();
    private final AtomicBoolean switching = new AtomicBoolean();

    /// The standby that the current switchover has promoted; negative if there is none. If it fails while the switchover waits
    /// for the former primary, an ordinary failover replaces it.
    private volatile int switchedTo = -1;

    private volatile Duration pause = WATCH;
    private final PeriodicWatch watch =
            new PeriodicWatch("primary-vacancy", this::watch, () -> pause);

    /// The primary for which this leader has found no successor yet; negative if there is none.
    private volatile int lost = -1;

    /// The last failover, if it was the cluster's own and has found no successor.
    private volatile @Nullable Failover unsuccessful;

    private volatile Duration crashRecoveryTimeout = CrashFailover.LOSSLESS_PERIOD;
    private volatile String vacancy = "";
    private volatile List<Report.State> states = List.of();
    private long statesSince;
    private boolean rehearsed;
    private TimeLimit untilWitnessRead = new TimeLimit(Duration.ZERO);

    /// What has been tried so far to fill the present vacancy.
    private @Nullable Failover filling;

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
        if (!vacancy.isEmpty() || !states.isEmpty() || pause.equals(WATCH_CLOSELY)) {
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
        Failover failover = failover(old, successor, false, false);
        boolean planned = switching.get() && old != switchedTo;
        Reply reply = run(planned ? failover.planned() : failover.inAHurry(), old, FAILOVER);
        unsuccessful = reply.succeeded() ? null : failover;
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

    private Failover failover(int old, int successor, boolean forced, boolean mayAttach) {
        Succession.Wish wish = new Succession.Wish(old, successor, forced, databases.lastPrimary());
        return new Failover(databases, cluster, turns, wish, mayAttach);
    }

    /// Another request can take its turn between two attempts.
    private Reply runWhileItProgresses(Failover failover, int old) {
        Reply reply;
        do {
            reply = run(failover, old, FAILOVER);
        } while (failover.onlyNeedsTime() && !Thread.currentThread().isInterrupted());
        return reply;
    }

    private Reply run(Failover failover, int old, Duration limit) {
        return turns.take(failover.mayAttach(), () -> runInTurn(failover, old, limit));
    }

    private Reply runInTurn(Failover failover, int old, Duration limit) {
        Report former = databases.lastPrimary();
        unsuccessful = null;
        Reply reply = failover.run(limit);
        if (failover.isOvertaken()) {
            return reply;
        }
        lost = reply.succeeded() ? -1 : old;
        vacancy = reply.failure().toString();
        if (reply.succeeded()) {
            cluster.promoted(reply.report().backend());
            slowServers.replaced(old);
            if (!former.details().logicalSlots().isEmpty()) {
                LogicalSlots.lost(databases.look(reply.report().backend()), former)
                        .ifPresent(text -> cluster.tell(true, text));
            }
        }
        return reply;
    }

    /// Carries out an operator's order, or has the node do so that it is for.
    public Reply carryOut(Order order) {
        if (order.kind() == Order.Kind.LEAVE && order.backend() < 0) {
            return drain.request(order, databases.local(), this::carryOut);
        }
        boolean isForLocalPrimary =
                order.kind() == Order.Kind.LIST_UNLOGGED || order.kind() == Order.Kind.CHECK_LEAVE;
        if (isForLocalPrimary && order.backend() < 0) {
            int primary = cluster.view().primary();
            return databases.isHere(primary)
                    ? carryOut(new Order(order.kind(), primary, -1, "", order.forced()))
                    : Reply.done(-1, "");
        }
        if (order.kind() == Order.Kind.LOOK && order.forced()) {
            return databases.askNode(order);
        }
        if (!order.kind().isForLeader()) {
            boolean isPrimary =
                    order.kind().isRebuild() && cluster.view().primary() == order.backend();
            return isPrimary
                    ? Reply.failed(
                            order.backend(), "backend " + order.backend() + " is the primary")
                    : databases.send(order);
        }
        Optional<Reply> ofLeader = cluster.leads() ? Optional.empty() : databases.sendToNode(order);
        return ofLeader.orElseGet(() -> lead(order));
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
        if (order.kind().isForLeader()) {
            return Optional.of(lead(order));
        }
        boolean isKept =
                databases.isHere(order.backend())
                        || (cluster.leads() && !cluster.hasDaemon(order.backend()));
        return isKept ? Optional.of(databases.carryOutHere(order, terms)) : Optional.empty();
    }

    private Reply lead(Order order) {
        if (order.kind() == Order.Kind.VACANCY) {
            // A leader that cannot be elected grants no permit, so no other remedy would help.
            String reason = vacancy;
            return Reply.done(
                    -1,
                    reason.isEmpty()
                            ? reason
                            : members.flatMap(MemberKeeper::obstacleToElections).orElse(reason));
        }
        try {
            for (int named : List.of(order.backend(), order.other())) {
                if (named >= 0) {
                    ReplicationPlan.Member _ = databases.plan().member(named);
                }
            }
            if (order.kind() == Order.Kind.REPLACE_PRIMARY) {
                int old = order.backend() < 0 ? lost : order.backend();
                Failover failover = failover(old, order.other(), order.forced(), true);
                if (order.equals(ForcedQuorum.PROMOTION)) {
                    failover.keepsWalOfVoters();
                }
                return runWhileItProgresses(failover, old);
            }
            return switch (order.kind()) {
                case RESTART_PRIMARY ->
                        new Restarts(databases, cluster)
                                .ofPrimary(Switchover.prepared(order, this::carryOut).backend());
                case LEAVE -> leave(order);
                case CHECK_SWITCHOVER, CHECK_LEAVE -> {
                    requireIdleLeader();
                    yield new SwitchoverCheck(databases, cluster, order).run();
                }
                default -> switchOver(order);
            };
        } catch (StepFailure e) {
            return Reply.failed(-1, e.trouble());
        }
    }

    /// While the request waits for its turn, the switchover of another host can move the leadership.
    private Reply leave(Order request) throws StepFailure {
        boolean led = cluster.leads();
        return drain.grant(
                request.backend(),
                () -> led && !cluster.leads() ? carryOut(request) : switchOver(request));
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
    private Reply switchOver(Order request) throws StepFailure {
        requireIdleLeader();
        Order prepared = Switchover.prepared(request, this::carryOut);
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
        pause = WATCH;
        members.ifPresent(MemberKeeper::look);
        rehearseOnce();
        samplePrimary();
        databases.records().sampleBound();
        cluster.recordApplies(databases.records().local().isInUse() && !cluster.isInMaintenance());
        ClusterView view = cluster.view();
        if (!view.inTouch() && promotesByRecord() && !cluster.isInMaintenance()) {
            cluster.overruleWitnessIf(this::areCommitsLocal);
        }
        watchSwitchover(view.primary());
        if (!isVacant(view)) {
            states = List.of();
            filling = null;
            boolean isCalm =
                    view.inTouch()
                            && lost < 0
                            && cluster.view().primary() == view.primary()
                            && members.filter(MemberKeeper::isUrgent).isEmpty();
            pause = isCalm ? WATCH : WATCH_CLOSELY;
        } else if (hasSettled(view) && isStillOpen(view)) {
            fillVacancy(view);
        } else {
            pause = WATCH_CLOSELY;
        }
    }

    /// For a switchover that `pcp_promote_node` has requested, the report comes from [#isVacant].
    private void watchSwitchover(int primary) {
        if (turns.isTaken()) {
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
        untilWitnessRead = new TimeLimit(WATCH);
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

    private boolean promotesByRecord() {
        return databases.limits().synchronous() != SynchronousMode.OFF;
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

    /// A primary that does not answer is left to the cluster's vote, unless no other attached backend runs for that vote.
    private boolean isVacant(ClusterView view) {
        if (!cluster.leads() || !view.inTouch()) {
            databases.forgetCutOff();
            lost = -1;
            vacancy = "";
            return false;
        }
        if (turns.isTaken() || switching.get()) {
            return false;
        }
        if (authority.contradicts(view)
                && authority.contradicts(databases.records().read(), view)) {
            // The failover finds the recorded primary, or replaces it.
            return true;
        }
        Report primary =
                view.primary() < 0
                        ? Report.of(-1, Report.State.STANDBY)
                        : databases.lookUnlessSilent(view.primary());
        if (primary.is(Report.State.PRIMARY)) {
            lost = -1;
            vacancy = "";
        }
        boolean isLostAlone =
                Outage.isLasting(primary)
                        && databases.records().local().isInUse()
                        && areAllStandbysDown(view);
        return (Outage.needsPromotion(primary) || isLostAlone)
                && (!view.paused() || promotesByRecord() || cluster.isInMaintenance());
    }

    private boolean areAllStandbysDown(ClusterView view) {
        return view.attached().stream()
                .filter(id -> id != view.primary())
                .allMatch(id -> isStillOpen(view) && staysDown(databases.look(id)));
    }

    private static boolean staysDown(Report server) {
        return Outage.isLasting(server) || Outage.staysStarting(server);
    }

    /// Asking the servers takes time. If the cluster's own failover has begun, it would terminate a primary that was promoted again.
    private boolean isStillOpen(ClusterView vacant) {
        return cluster.view().primary() == vacant.primary() && !cluster.isReplacingPrimary();
    }

    private boolean hasSettled(ClusterView view) {
        IntPredicate doubtful = id -> view.primary() < 0 && databases.isMissing(id);
        Collection<Report> reports = databases.lookAtAll(doubtful, MISSING_HOST_GRACE).values();
        // A server that only sometimes answers within the grace must not prolong the wait.
        List<Report.State> now =
                reports.stream()
                        .filter(one -> !doubtful.test(one.backend()))
                        .map(Report::state)
                        .toList();
        if (!now.equals(states)) {
            states = now;
            statesSince = Scheduler.now();
        }
        // The wait is for a server that is still starting, or for a failover that is about to
        // begin. Neither can be expected from a missing host. Without a primary, its backend is
        // about to be detached, and a promotion that began earlier would wait for its report.
        boolean hostIsMissing =
                reports.stream()
                        .filter(one -> one.is(Report.State.UNKNOWN))
                        .map(Report::backend)
                        .anyMatch(id ->
                                databases.isMissing(id)
                                        && (view.primary() >= 0 || !view.isAttached(id)));
        // After a restart of all hosts there is nothing to wait for once every server is up.
        boolean allHaveBooted =
                promotesByRecord()
                        && databases.lastPrimary().backend() < 0
                        && reports.stream().allMatch(one -> one.is(Report.State.STANDBY));
        Duration patience = promotesByRecord() ? VACANCY_WITH_RECORD : VACANCY;
        return lost >= 0
                || isOnlyTheStatusWrong(view, reports)
                || hostIsMissing
                || allHaveBooted
                || Polling.since(statesSince).compareTo(patience) >= 0;
    }

    /// Just after a promotion, the status is about to be corrected anyway.
    private boolean isOnlyTheStatusWrong(ClusterView view, Collection<Report> reports) {
        int recorded = databases.records().known().base().primary();
        return Polling.since(statesSince).compareTo(WATCH_CLOSELY) >= 0
                && (authority.contradicts(view) || !view.isAttached(recorded))
                && reports.stream()
                        .anyMatch(one -> one.backend() == recorded && one.is(Report.State.PRIMARY));
    }

    private void fillVacancy(ClusterView view) {
        if (lost >= 0 && (lost == view.primary() || (filling == null && view.isAttached(lost)))) {
            // The lost server is back, and another leader may have promoted it since.
            lost = -1;
            filling = null;
        }
        if (filling != null) {
            authority.detachIfLost(view);
        }
        String before = vacancy;
        Failover failover =
                filling == null ? failover(lost, formerPrimary(view), false, true) : filling;
        Failover earlier = unsuccessful;
        if (filling == null && lost >= 0 && earlier != null) {
            failover.continueAfter(earlier);
        }
        boolean hurries =
                filling == null
                        && lost < 0
                        && databases.plan().backends().stream()
                                .allMatch(id ->
                                        view.isAttached(id)
                                                || databases.isMissing(id)
                                                || databases.isRemote(id));
        Reply reply = run(hurries ? failover.inAHurry() : failover, lost, WATCH);
        if (failover.isOvertaken()) {
            filling = null;
            return;
        }
        filling = reply.succeeded() ? null : failover;
        pause = failover.onlyNeedsTime() ? WATCH_CLOSELY : pause;
        if (reply.succeeded() || !vacancy.equals(before)) {
            cluster.tell(
                    true,
                    "the cluster had no primary: " + (reply.succeeded() ? reply.text() : vacancy));
        }
    }

    /// The server that keeps its role if it can; negative if there is none.
    private int formerPrimary(ClusterView view) {
        int named = authority.contradicts(view) ? -1 : view.primary();
        return named >= 0 || lost >= 0 ? named : databases.records().known().base().primary();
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
        return catchesUp ? Optional.empty() : MaintenanceMode.objectionToEnding(reports);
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
