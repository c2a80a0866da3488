package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.member.Acceptors;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.member.RecordStore;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.observation.Absence;
import org.pgwatchdog.replication.observation.CommitProbe;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.planned.HostShutdown;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Fitness;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Rehearsal;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Rollback;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Upkeep;
import org.pgwatchdog.replication.session.Connector;
import org.pgwatchdog.replication.step.LongRequests;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;

/// Gets an order to any database: directly on this host, else to the node beside it, else by SQL. Keeps the last report of
/// each. Thread-safe.
final class ClusterServers implements AutoCloseable {
    /// How much longer than for another node's reply this node waits for its own database.
    private static final Duration DISK_GRACE = Duration.ofSeconds(10);

    /// How long an unanswered request to a lost host stands for the following ones.
    private static final Duration SILENCE = Duration.ofSeconds(5);

    private final Roster roster;
    private final Optional<MemberExchange> exchange;
    private final Cluster cluster;
    private final Connector connector;
    private final Map<Integer, ManagedServer> direct = new ConcurrentSkipListMap<>();
    private final Map<Integer, StandbySupervisor> supervisors = new ConcurrentSkipListMap<>();
    private final Map<Integer, SynchronousKeeper> synchronousKeepers = new TreeMap<>();
    private final Map<Integer, CommitProbe> commitProbes = new TreeMap<>();
    private final RepeatedFailovers repeatedFailovers;
    private final RecordStore records;

    private final SlotKeepers slots;
    private final Map<Integer, Seen> seen = new ConcurrentHashMap<>();
    private final Map<Integer, CompletableFuture<Reply>> looks = new ConcurrentHashMap<>();

    /// The standbys that have been seen without a source of WAL since the cluster's primary was last seen.
    private final Set<Integer> cutOff = ConcurrentHashMap.newKeySet();

    /// The highest timeline that each server is known to have used.
    private final Map<Integer, Long> timelines = new ConcurrentHashMap<>();

    private final AtomicReference<Seen> lastPrimary =
            new AtomicReference<>(new Seen(Report.unknown(-1), 0));

    private final Absence absence = new Absence();

    private record Seen(Report report, long at) {}

    /// @param servers the databases of this host, by their numbers
    ClusterServers(
            Roster roster,
            Map<Integer, ? extends ServerControl> servers,
            Connector connector,
            Cluster cluster) {
        this.connector = connector;
        this.roster = roster;
        this.cluster = cluster;
        this.exchange = cluster.memberNode().map(node -> new MemberExchange(this, cluster, node));
        cluster.memberNode()
                .map(MemberNode::installed)
                .filter(Members::isStored)
                .ifPresent(this::useInRoster);
        this.repeatedFailovers = new RepeatedFailovers(this);
        this.records =
                new RecordStore(
                        this::acceptors,
                        cluster::localFullRecord,
                        roster.limits().synchronous(),
                        stored -> exchange.ifPresent(one -> one.learn(stored)));
        roster.plan()
                .members()
                .forEach(member -> add(member, Optional.ofNullable(servers.get(member.backend()))));
        this.slots = new SlotKeepers(this, cluster);
    }

    private void add(ReplicationPlan.Member member, Optional<ServerControl> local) {
        int id = member.backend();
        var database = new ManagedServer(roster, member, local, connector);
        local.ifPresent(server -> {
            commitProbes.put(id, new CommitProbe(database.session()));
            synchronousKeepers.put(id, new SynchronousKeeper(database, server, this, cluster));
        });
        supervisors.put(
                id,
                new StandbySupervisor(
                        database,
                        this,
                        cluster,
                        () -> local.isPresent() || (!cluster.hasDaemon(id) && cluster.leads())));
        direct.put(id, database);
    }

    /// Changes to other members. Each of them has a node, so the supervisors of new ones need not run here.
    void use(Members members) {
        members.all().stream()
                .filter(one -> !direct.containsKey(one.id()))
                .forEach(one -> add(Roster.serverOf(one), Optional.empty()));
        useInRoster(members);
        for (int id : List.copyOf(direct.keySet())) {
            if (!members.has(id) && !isHere(id)) {
                Optional.ofNullable(supervisors.remove(id)).ifPresent(StandbySupervisor::close);
                Optional.ofNullable(direct.remove(id)).ifPresent(ManagedServer::close);
            }
        }
        slots.followRoster();
        hurry();
    }

    private void useInRoster(Members members) {
        roster.use(members, cluster.memberNode().orElseThrow().keepsConfirmations());
    }

    private Acceptors acceptors() {
        return cluster.memberNode()
                .map(node -> new Acceptors(node.acceptors(), node.installed()))
                .orElseGet(() -> Acceptors.configured(cluster.recordMembers()));
    }

    private LongRequests longRequests() {
        return new LongRequests(direct.keySet(), this::look);
    }

    Roster roster() {
        return roster;
    }

    ReplicationPlan plan() {
        return roster.plan();
    }

    /// Empty if the members cannot change.
    Optional<MemberExchange> exchange() {
        return exchange;
    }

    /// Begins to keep these of them.
    void keep(IntPredicate backends) {
        supervisors.forEach((id, supervisor) -> {
            if (backends.test(id)) {
                supervisor.start();
            }
        });
    }

    /// Begins to manage `synchronous_standby_names` on the servers of this host, if the cluster does that.
    void keepSynchronousStandbys() {
        synchronousKeepers.values().forEach(SynchronousKeeper::start);
    }

    /// The `application_name` of each backend.
    Map<Integer, String> names() {
        return plan().names();
    }

    FailoverLimits limits() {
        return roster.limits();
    }

    Connector connector() {
        return connector;
    }

    SlotKeepers slots() {
        return slots;
    }

    RecordStore records() {
        return records;
    }

    Epochs epochs() {
        return new Epochs(this);
    }

    /// The warning about a server that streams from this one under the name of a backend.
    Trouble foreignStandbyOf(Report server) {
        SynchronousKeeper keeper = synchronousKeepers.get(server.backend());
        return keeper == null || !server.is(Report.State.PRIMARY)
                ? Trouble.NONE
                : keeper.foreignStandby();
    }

    /// Updates the record if this server is its primary and has gone back in time.
    ///
    /// @param earlier a version of the record that is older than the report
    void reviewPrimary(ClusterRecord earlier, Report server) {
        UnaryOperator<ClusterRecord> review =
                record ->
                        record.bound().equals(earlier.bound())
                                ? Rollback.review(
                                        record,
                                        server,
                                        server.has(Details.Flag.MAINTENANCE),
                                        names())
                                : record;
        if (!review.apply(earlier).equals(earlier) && records.update(review)) {
            cluster.tell(
                    true,
                    "backend "
                            + server.backend()
                            + " runs as the primary without the cluster's WAL up to "
                            + earlier.bound().confirmed()
                            + ", as after a restore or a major upgrade");
        }
    }

    /// Has the supervisors look now.
    void hurry() {
        synchronousKeepers.values().forEach(SynchronousKeeper::hurry);
        supervisors.values().forEach(StandbySupervisor::hurry);
    }

    Optional<StandbySupervisor> supervisor(int backend) {
        return Optional.ofNullable(supervisors.get(backend));
    }

    /// The databases of this host.
    List<ManagedServer> local() {
        return direct.values().stream().filter(one -> one.local().isPresent()).toList();
    }

    boolean isHere(int backend) {
        ManagedServer database = direct.get(backend);
        return database != null && database.local().isPresent();
    }

    boolean wasToldToPromote(int backend) {
        ManagedServer database = direct.get(backend);
        return database != null && database.promoter().wasToldRecently();
    }

    /// See [Promoter#whileResuming].
    <T> T whileResuming(int backend, Supplier<T> promotion) {
        ManagedServer database = direct.get(backend);
        return database == null ? promotion.get() : database.promoter().whileResuming(promotion);
    }

    /// What an automatic failover would do now.
    ///
    /// @param hostLost whether to assume that the primary's host fails, and not only its server
    Forecast forecast(Collection<Report> reports, boolean hostLost) {
        Forecast forecast =
                Rehearsal.forecast(
                        names(),
                        limits(),
                        cluster.view(),
                        reports.stream().filter(one -> takesPart(one.backend())).toList(),
                        records.localForOlderReports());
        forecast =
                forecast.with(
                        ReturningMember.warningsAmong(
                                reports.stream()
                                        .filter(one -> !takesPart(one.backend()))
                                        .toList()));
        if (cluster.isInMaintenance()) {
            return forecast.blockedBy(MaintenanceMode.OBSTACLE);
        }
        return forecast.primary() < 0
                ? forecast
                : cluster.failoverObstacle(forecast.primary(), hostLost)
                        .map(forecast::blockedBy)
                        .orElse(forecast);
    }

    Reply send(Order order) {
        return send(order, Terms.NONE);
    }

    Reply send(Order order, Terms terms) {
        long sent = Scheduler.now();
        Reply reply =
                isHere(order.backend())
                        ? carryOutHere(order, terms)
                        : longRequests()
                                .send(order, () -> cluster.send(order, terms))
                                .map(this::withPriority)
                                .orElseGet(() -> sendBySql(order, terms));
        if (reply.succeeded() || order.kind() == Order.Kind.LOOK) {
            note(reply.succeeded() ? reply.report() : Report.unknown(order.backend()));
        }
        Reply.LastPrimary told = reply.lastPrimary();
        if (told != null) {
            notePrimary(told.report(), sent - TimeUnit.MILLISECONDS.toNanos(told.ageMillis()));
        }
        return cluster.evidence()
                .map(source -> reply.with(source.last().mark(reply.report())))
                .orElse(reply);
    }

    /// PostgreSQL cannot check the epoch of a command. If the server has a node that could, no step of a failover uses SQL.
    private Reply sendBySql(Order order, Terms terms) {
        int backend = order.backend();
        boolean hasEpochs = terms.epoch().isStored() || records.known().epoch().isStored();
        if (!hasEpochs || !cluster.hasDaemon(backend)) {
            return carryOutHere(order, terms);
        }
        if (order.kind().isOfFailover()) {
            return Reply.failed(
                    backend, "pgwatchdog does not answer on the host of backend " + backend);
        }
        Reply reply = carryOutHere(order, terms);
        Report report = reply.report();
        return report.is(Report.State.STANDBY)
                ? reply.with(report.with(report.details().with(Details.Flag.NODE_UNREACHABLE)))
                : reply;
    }

    /// Calls [Cluster#send], and waits for a long request while it makes progress.
    Optional<Reply> sendToNode(Order order) {
        return longRequests().send(order, () -> cluster.send(order));
    }

    /// Sends a request to the node on a backend's host. The reply contains no report about the server.
    Reply askNode(Order order) {
        return isHere(order.backend())
                ? carryOutHere(order, Terms.NONE)
                : cluster.send(order).orElseGet(() -> Reply.failed(order.backend(), "no answer"));
    }

    /// Whether the leader follows the primary, and can stay on this host if this backend is promoted.
    boolean savesLeaderMove(int backend) {
        return isHere(backend) && cluster.leaderFollowsPrimary();
    }

    /// What the nodes know about the failovers of running primaries.
    RepeatedFailovers repeatedFailovers() {
        return repeatedFailovers;
    }

    private Reply withPriority(Reply reply) {
        return reply.with(Fitness.withPriority(reply.report(), limits()));
    }

    /// Carries out an order without another node. A disk of this host that hangs fails the order, and does not block the
    /// failover that waits for it.
    Reply carryOutHere(Order order, Terms terms) {
        int backend = order.backend();
        try {
            epochs().requireNotOutdated(terms);
        } catch (StepFailure e) {
            return Reply.failed(backend, e.trouble());
        }
        if (!isHere(backend)) {
            return carryOutOnThisThread(order, terms);
        }
        Task<Reply> task =
                Task.start(
                        "order-" + order.kind() + "-" + backend,
                        () -> carryOutOnThisThread(order, terms));
        return longRequests()
                .await(order, task, order.kind().limit().plus(DISK_GRACE))
                .orElseGet(() ->
                        Reply.failed(
                                backend,
                                "backend " + backend + " does not answer; its disk may hang"));
    }

    private Reply carryOutOnThisThread(Order order, Terms terms) {
        ManagedServer database = direct.get(order.backend());
        StandbySupervisor supervisor = supervisors.get(order.backend());
        if (database == null || supervisor == null) {
            return Reply.failed(
                    order.backend(), "backend " + order.backend() + " is not configured");
        }
        return switch (Request.of(order)) {
            case Request.ToServer request -> onServer(database, supervisor, request, terms);
            case Request.ToNode request ->
                    onNode(database, supervisor, request)
                            .orElseGet(() -> refusal(database, supervisor));
            case Request.ToLeader _, Request.ToDaemon _ -> refusal(database, supervisor);
        };
    }

    /// Returns no reply if this node is not beside the server, or for a rejoin is not in charge of it.
    private Optional<Reply> onNode(
            ManagedServer database, StandbySupervisor supervisor, Request.ToNode request) {
        int backend = database.member().backend();
        Optional<StandbySupervisor> here = Optional.of(supervisor).filter(_ -> isHere(backend));
        Optional<CommitProbe> probe = Optional.ofNullable(commitProbes.get(backend));
        return switch (request) {
            case Request.TestCommits _ ->
                    probe.map(it ->
                            Reply.done(
                                    backend,
                                    it.confirmingStandbys().stream()
                                            .map(String::valueOf)
                                            .collect(Collectors.joining(","))));
            case Request.IsLeaving _ ->
                    probe.map(_ ->
                            Reply.done(
                                    backend,
                                    database.isLeaving() || HostShutdown.hasBegun()
                                            ? "leaving"
                                            : ""));
            case Request.CountFailover _ -> {
                // A host with several servers receives this order for each of them.
                if (probe.isPresent() && backend == Collections.min(commitProbes.keySet())) {
                    repeatedFailovers.count();
                }
                yield probe.map(_ -> Reply.done(backend, ""));
            }
            case Request.Restart restart ->
                    here.map(it ->
                            it.complete(
                                    new Restarts(this, cluster)
                                            .here(database, it, restart.evenAsPrimary())));
            case Request.Rebuild rebuild ->
                    here.map(it ->
                            it.rebuild(
                                    new RebuildRequest(
                                            rebuild.method(), rebuild.mayDestroyCommits())));
            case Request.Rejoin _ -> {
                if (!supervisor.isResponsible()) {
                    yield Optional.empty();
                }
                supervisor.order(Upkeep.Order.FOLLOW);
                yield Optional.of(supervisor.complete(Reply.of(database.report())));
            }
        };
    }

    private Reply refusal(ManagedServer database, StandbySupervisor supervisor) {
        int backend = database.member().backend();
        return withLastPrimary(
                database.withProgress(
                        supervisor.complete(
                                Reply.failed(
                                        backend,
                                        "no pgwatchdog on the host of backend "
                                                + backend
                                                + " accepts this command"))));
    }

    private Reply onServer(
            ManagedServer database,
            StandbySupervisor supervisor,
            Request.ToServer request,
            Terms terms) {
        int backend = database.member().backend();
        if (request.order().kind().isOfFailover() && cluster.isInMaintenance()) {
            return Reply.failed(backend, MaintenanceMode.OBSTACLE);
        }
        boolean promotes = request instanceof Request.Promote;
        if (promotes && isHere(backend)) {
            long failoverOrders = database.failoverOrders();
            cluster.beforePromotion();
            if (database.failoverOrders() != failoverOrders) {
                return Reply.failed(backend, "a later failover has begun");
            }
        }
        ManagedServer.Change lastCheck =
                () -> {
                    if (promotes) {
                        confirmPromotion(database, terms);
                    } else if (request instanceof Request.CatchUp step) {
                        confirmSource(database, step.source(), true);
                    } else if (request instanceof Request.Follow step) {
                        confirmSource(database, step.primary(), false);
                    }
                };
        Reply reply =
                database.withProgress(
                        supervisor.complete(database.carryOut(request, terms, lastCheck)));
        if (request instanceof Request.Look look) {
            reply = supervisor.withResultOfCopy(reply, look.awaitsRebuild());
        }
        if (request instanceof Request.Follow) {
            supervisor.hurry();
        }
        if (promotes) {
            synchronousKeepers.values().forEach(SynchronousKeeper::hurry);
        }
        return withLastPrimary(reply);
    }

    private Reply withLastPrimary(Reply reply) {
        Seen primary = lastPrimary.get();
        return primary.report().backend() < 0 || reply.report().is(Report.State.PRIMARY)
                ? reply
                : reply.with(
                        new Reply.LastPrimary(
                                primary.report(), Polling.since(primary.at()).toMillis()));
    }

    /// A command without a daemon leaves no note, because nothing would complete it.
    private void confirmPromotion(ManagedServer database, Terms terms) throws StepFailure {
        epochs().requireCurrent(terms);
        if (cluster.hasDaemon(database.member().backend())) {
            database.promotion().begin(terms.epoch(), database.lastReport().timeline());
        }
    }

    private void confirmSource(ManagedServer database, int source, boolean catchesUp)
            throws StepFailure {
        int backend = database.member().backend();
        if (new ReturningMember(database, this).isLost() && isRemote(backend)) {
            throw StepFailure.of(
                    "backend "
                            + backend
                            + " was declared lost, so its node compares its WAL first");
        }
        if (!mayFollow(database, source, catchesUp)) {
            throw StepFailure.of(
                    "backend "
                            + backend
                            + " has been a primary, and may have WAL that backend "
                            + source
                            + " lacks");
        }
    }

    /// A former primary is compared with its new source here, because a leader of an earlier release does not do that, and because an
    /// earlier promotion may have finished since the leader saw the server.
    private boolean mayFollow(ManagedServer database, int other, boolean catchesUp) {
        if (!database.isIsolated()) {
            return !database.promoter().wasToldRecently()
                    || database.report().is(Report.State.STANDBY);
        }
        Report own = database.report();
        Reply source = send(Order.of(Order.Kind.INSPECT, other));
        if (catchesUp) {
            return own.timeline() == source.report().timeline() && source.report().hasAllOf(own);
        }
        return source.report().is(Report.State.PRIMARY)
                && own.timeline() != source.report().timeline()
                && !source.history().hasLeft(own, source.report());
    }

    private void note(Report report) {
        seen.put(report.backend(), new Seen(report, Scheduler.now()));
        if (report.is(Report.State.PRIMARY) && report.backend() == cluster.view().primary()) {
            notePrimary(report, Scheduler.now());
            cutOff.clear();
        } else if (report.is(Report.State.STANDBY) && report.receiver().isCutOff()) {
            cutOff.add(report.backend());
        } else if (report.is(Report.State.STANDBY)) {
            cutOff.remove(report.backend());
        }
        // What the files of a failed primary show must count even if its host falls silent next.
        lastPrimary.updateAndGet(last -> new Seen(last.report().advancedTo(report), last.at()));
        noteTimeline(report.backend(), report.timeline());
    }

    private void notePrimary(Report report, long at) {
        lastPrimary.updateAndGet(last ->
                last.report().backend() < 0 || at - last.at() > 0
                        ? new Seen(report.advancedTo(last.report()), at)
                        : new Seen(last.report().advancedTo(report), last.at()));
        noteTimeline(report.backend(), report.timeline());
    }

    /// Whether this server had no source of WAL when it was last a standby, and the cluster's primary has not been seen since.
    boolean isCutOff(int backend) {
        return cutOff.contains(backend);
    }

    /// Forgets that, because another leader may reconnect the standbys.
    void forgetCutOff() {
        cutOff.clear();
    }

    /// That server has used this timeline, or may have.
    void noteTimeline(int backend, long timeline) {
        timelines.merge(backend, timeline, Math::max);
    }

    /// The highest timeline that a server other than this one is known to have used.
    long highestTimelineBesides(int backend) {
        return timelines.entrySet().stream()
                .filter(entry -> entry.getKey() != backend)
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    Report look(int backend) {
        return send(Order.of(Order.Kind.LOOK, backend)).report();
    }

    /// Sends an order without waiting for its reply.
    CompletableFuture<Reply> post(Order order) {
        return post(order, Terms.NONE);
    }

    CompletableFuture<Reply> post(Order order, Terms terms) {
        return CompletableFuture.supplyAsync(
                () -> send(order, terms), task -> Task.run("order", task));
    }

    /// Sends a request to all of these backends at the same time, without waiting for the replies.
    Map<Integer, CompletableFuture<Reply>> postAll(
            Collection<Integer> backends, IntFunction<Request> request, Terms terms) {
        Map<Integer, CompletableFuture<Reply>> replies = new TreeMap<>();
        backends.forEach(id -> replies.put(id, post(request.apply(id).order(), terms)));
        return replies;
    }

    /// Waits for the results of [#postAll]. A backend that has not answered within the limit has a failed reply.
    static SortedMap<Integer, Reply> awaitAll(
            Map<Integer, CompletableFuture<Reply>> pending, Duration limit) {
        var time = new TimeLimit(limit);
        SortedMap<Integer, Reply> replies = new TreeMap<>();
        pending.values().forEach(reply -> Waits.completes(reply, time.remaining()));
        pending.forEach(
                (id, reply) -> replies.put(id, reply.getNow(Reply.failed(id, "no answer"))));
        return replies;
    }

    /// Asks these servers at the same time. One that has not answered within the limit has an unknown report.
    List<Report> lookAt(Collection<Integer> backends, Duration limit) {
        return awaitAll(postAll(backends, id -> new Request.Look(id, false), Terms.NONE), limit)
                .values()
                .stream()
                .map(Reply::report)
                .toList();
    }

    CompletableFuture<Reply> postLook(int backend) {
        return post(Order.of(Order.Kind.LOOK, backend));
    }

    /// Asks for a report, unless one is on its way.
    CompletableFuture<Reply> lookOnce(int backend) {
        return looks.compute(
                backend, (_, last) -> last != null && !last.isDone() ? last : postLook(backend));
    }

    /// Whether a cluster with a record has lost the host of this backend.
    boolean isMissing(int backend) {
        return records.local().isInUse() && !cluster.isHostAlive(backend);
    }

    /// Does not wait again for a server on a lost host.
    Report lookUnlessSilent(int backend) {
        return isSilent(backend) ? lookLater(backend) : look(backend);
    }

    private Report lookLater(int backend) {
        CompletableFuture<Reply> _ = lookOnce(backend);
        return Report.unknown(backend);
    }

    /// Whether the leader has lost this host, and has just asked its server in vain.
    private boolean isSilent(int backend) {
        return !isHere(backend)
                && recent(backend, SILENCE).filter(one -> one.is(Report.State.UNKNOWN)).isPresent()
                && cluster.leads()
                && isMissing(backend);
    }

    /// Whether this backend is at a site that is not active.
    boolean isRemote(int backend) {
        return roster.members().is(backend, Member.Stage.REMOTE);
    }

    /// No failover waits for another site, unless the record still names a server there.
    private boolean takesPart(int backend) {
        return !isRemote(backend) || records.known().reliesOn(backend);
    }

    /// Asks all servers that take part in a failover at the same time.
    SortedMap<Integer, Report> lookAtAll() {
        return lookAtAll(_ -> false, Duration.ZERO);
    }

    /// The same where some probably do not answer. A lost host delays only the first of several calls, and is then asked in the background.
    ///
    /// @param grace how much longer than for the others it waits for those
    SortedMap<Integer, Report> lookAtAll(IntPredicate doubtful, Duration grace) {
        SortedMap<Integer, Report> reports = new TreeMap<>();
        Map<Integer, CompletableFuture<Reply>> replies = new TreeMap<>();
        for (int id : direct.keySet().stream().filter(this::takesPart).toList()) {
            if (isSilent(id)) {
                reports.put(id, lookLater(id));
            } else {
                replies.put(id, postLook(id));
            }
        }
        replies.forEach((id, reply) -> {
            if (!doubtful.test(id)) {
                reply.join();
            }
        });
        awaitAll(replies, grace).forEach((id, reply) -> reports.put(id, reply.report()));
        return reports;
    }

    /// The last report of a database, if it is not older than that.
    Optional<Report> recent(int backend, Duration age) {
        return Optional.ofNullable(seen.get(backend))
                .filter(one -> Polling.since(one.at()).compareTo(age) < 0)
                .map(Seen::report);
    }

    /// The last report of the cluster's primary that this node or another one has seen, however old.
    Report lastPrimary() {
        return lastPrimary.get().report();
    }

    Absence absence() {
        return absence;
    }

    /// Whether the primary may have accepted writes for a long time after [#lastPrimary].
    boolean hasMissedWrites() {
        return absence.outdates(lastPrimary.get().at(), Scheduler.now());
    }

    @Override
    public void close() {
        slots.close();
        synchronousKeepers.values().forEach(SynchronousKeeper::close);
        supervisors.values().forEach(StandbySupervisor::close);
        direct.values().forEach(ManagedServer::close);
    }
}
