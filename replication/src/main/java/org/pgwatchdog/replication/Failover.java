package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.advice.Obstacle;
import org.pgwatchdog.replication.epoch.Choice;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.report.Circumstances;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;

/// Carries out a PostgreSQL failover or switchover by executing the steps that [Succession] returns. Its methods block,
/// and only one thread may use it.
final class Failover {
    /// The pause between two polls of the servers while no step is safe.
    private static final Duration PAUSE = Duration.ofMillis(200);

    /// How long one attempt to fetch the missing WAL from another standby lasts. The servers are compared again before the next one.
    private static final Duration CATCH_UP = Duration.ofSeconds(10);

    /// The part of that attempt after which the source is asked whether it still has the WAL, if none has arrived.
    /// An attempt to fetch WAL that is not required ends then.
    private static final Duration WAL_PATIENCE = Duration.ofSeconds(2);

    /// How long the leader waits for the reply of a node that answers no beacon.
    private static final Duration SILENCE = Duration.ofSeconds(2);

    /// How many timeline IDs are left for failovers that a lost site may have made by itself.
    private static final int TIMELINES_OF_LOST_SITE = 10;

    private final ClusterServers databases;
    private final Cluster cluster;
    private final FailoverTurns turns;
    private final Succession.Wish wish;
    private final Succession succession;
    private final Map<Integer, String> names;
    private final long generation;
    private final boolean mayAttach;
    private final boolean unfenced;
    private final PromotionLog log;
    private final SequencedSet<String> notes = new LinkedHashSet<>();

    /// The backends whose nodes this node has heard during this failover.
    private final Set<Integer> alive = new HashSet<>();

    private SortedMap<Integer, Report> reports = new TreeMap<>();
    private FullRecord record = FullRecord.NONE;

    /// The epoch of that record or, if it has none, that of the last choice of this failover.
    private Epoch epoch = Epoch.NONE;

    private Report lastPrimary;
    private IntPredicate isUnreplaced = _ -> false;
    private boolean maintenance;
    private boolean planned;
    private boolean keepsWalOfVoters;
    private String obstacle = "";
    private final long begun = Scheduler.now();
    private Duration grace = Order.Kind.LOOK.limit();
    private boolean promoted;
    private boolean onlyNeedsTime;
    private boolean overtaken;

    /// Prepares a failover.
    ///
    /// @param mayAttach whether backends may be attached; false inside the cluster's own failover, because an attach
    ///     request would be queued behind that failover
    Failover(
            ClusterServers databases,
            Cluster cluster,
            FailoverTurns turns,
            Succession.Wish wish,
            boolean mayAttach) {
        this.turns = turns;
        this.databases = databases;
        this.cluster = cluster;
        this.wish = wish;
        Roster.Version roster = databases.roster().current();
        this.generation = roster.members().generation();
        this.names = roster.plan().names();
        this.succession = new Succession(names, wish, roster.limits());
        this.mayAttach = mayAttach;
        this.log = new PromotionLog(wish, cluster::recordEvent, cluster::recordPromotion);
        this.unfenced = !cluster.hasDaemon(wish.lost());
        this.lastPrimary = wish.lastPrimary();
        // A cluster record names each successor before its promotion.
        if (cluster.isResumingFailover() && roster.limits().synchronous() == SynchronousMode.OFF) {
            succession.resumed();
        }
    }

    /// Shortens the wait for reports from the lost primary and from detached backends, because these servers have
    /// failed.
    Failover inAHurry() {
        grace = Duration.ofMillis(50);
        return this;
    }

    /// See [Circumstances#keepsWalOfVoters].
    void keepsWalOfVoters() {
        keepsWalOfVoters = true;
    }

    /// See [Circumstances#lastPrimaryIsCertain].
    void knowsLastPrimary(IntPredicate unreplaced) {
        isUnreplaced = unreplaced;
    }

    /// Whether it has told a server to become the primary.
    boolean hasPromoted() {
        return promoted;
    }

    /// Makes this the continuation of the cluster's own failover, which has ended without a primary.
    void continueAfter(Failover earlier) {
        succession.continueAfter(earlier.succession);
    }

    /// Makes this a switchover that an operator has requested, which must not lose any WAL.
    Failover planned() {
        planned = true;
        log.planned();
        return this;
    }

    /// Executes steps until there is a primary or the failover cannot continue. After a failure, this method may be
    /// called again and continues the same failover.
    ///
    /// @param limit the time limit, counted from the end of the first poll; after it, only steps that [#isOwed] accepts
    ///     are executed
    /// @return the reply that names the new primary, or the reason why there is none
    Reply run(Duration limit) {
        onlyNeedsTime = false;
        look();
        // If a server does not respond, the first poll alone can take longer than the limit.
        long start = Scheduler.now();
        List<Report> initial = List.copyOf(reports.values());
        Set<Class<?>> taken = new HashSet<>();
        while (cluster.mayFailOver()) {
            if (hasOtherMembers()) {
                overtaken = true;
                return Reply.failed(
                        -1, "no standby was promoted: the members of the cluster have changed");
            }
            Duration elapsed = Polling.since(begun);
            ClusterView view = cluster.view();
            Succession.Step step =
                    succession.decide(elapsed, view, reports.values(), circumstances());
            if (step instanceof Succession.Step.Done(int primary)) {
                try {
                    return done(primary);
                } catch (StepFailure e) {
                    step = new Succession.Step.Wait(e.trouble().cause());
                }
            }
            noteTimelineOfSilentSuccessor();
            boolean hopeless =
                    (needsBackendChange(step) && !mayAttach)
                            || succession.obstacle().kind() == Obstacle.Kind.MAINTENANCE;
            boolean late = !isOwed(step, taken) && Polling.since(start).compareTo(limit) > 0;
            if (hopeless || late || Thread.currentThread().isInterrupted()) {
                onlyNeedsTime = late && !hopeless && awaitsProgress(initial);
                return Reply.failed(-1, "no standby was promoted: " + whyNotDone(step));
            }
            boolean isFirst = taken.isEmpty();
            taken.add(step.getClass());
            log.step(step, view, reports);
            take(step);
            if (overtaken) {
                return Reply.failed(
                        -1, "another failover has run meanwhile; see pgwatchdog status");
            }
            if (isFirst && step instanceof Succession.Step.Demote) {
                // A shutdown lasts as long as it makes progress.
                start = Scheduler.now();
            }
        }
        return Reply.failed(-1, "no standby was promoted: this node is not the leader");
    }

    /// The record can rely on a standby of which this failover does not know.
    private boolean hasOtherMembers() {
        return generation != databases.roster().members().generation()
                || (!record.base().isUnknown() && generation != record.members().generation());
    }

    /// Whether the last [#run] has ended only because a server is still replaying WAL or being promoted, and makes progress.
    boolean onlyNeedsTime() {
        return onlyNeedsTime;
    }

    boolean mayAttach() {
        return mayAttach;
    }

    /// Whether the cluster's own failover has run in the middle of this one, or the members have changed. It must not be continued then.
    boolean isOvertaken() {
        return overtaken;
    }

    private boolean awaitsProgress(List<Report> before) {
        Report named = reports.get(cluster.view().primary());
        // The standbys stay away from a primary that may still run only for a limited time.
        if (named != null && (named.is(Report.State.PRIMARY) || named.is(Report.State.UNKNOWN))) {
            return false;
        }
        // A standby that still streams could advance without end.
        return reports.values().stream().noneMatch(one -> one.receiver().streams())
                && (reports.values().stream().anyMatch(ReplayTime::isAdvancing)
                        || before.stream()
                                .anyMatch(one ->
                                        ReplayTime.hasAdvanced(
                                                one, reports.getOrDefault(one.backend(), one))));
    }

    /// Whether the failover can continue only after a backend has been attached or detached.
    private boolean needsBackendChange(Succession.Step step) {
        Obstacle wait = succession.obstacle();
        return step instanceof Succession.Step.Attach
                || (wait.kind() == Obstacle.Kind.SILENT_SUCCESSOR
                        && !cluster.isHostAlive(wait.backend()));
    }

    /// Whether a step is executed even after the time limit. A CutOff always is, because [Succession] counts it as
    /// attempted as soon as it has returned it. If backends may be attached, so is any other kind of step, except Wait,
    /// that this attempt has not executed yet. Otherwise a slow CutOff of one standby could use up the time of every
    /// attempt, and a cluster without a primary would never get one.
    private boolean isOwed(Succession.Step step, Set<Class<?>> taken) {
        return step instanceof Succession.Step.CutOff
                || (mayAttach
                        && !(step instanceof Succession.Step.Wait)
                        && !taken.contains(step.getClass()));
    }

    /// Explains why the failover has not finished.
    ///
    /// @param next the step for which there is no time or no permission
    private String whyNotDone(Succession.Step next) {
        String step =
                switch (next) {
                    case Succession.Step.Wait(String reason) -> reason;
                    case Succession.Step.Done _ -> "";
                    case Succession.Step.Demote(int backend) ->
                            "backend " + backend + " still runs as a primary";
                    case Succession.Step.CutOff(List<Integer> backends) ->
                            "the WAL receivers of backends " + backends + " have not stopped yet";
                    case Succession.Step.CatchUp(int backend, int source) ->
                            "backend "
                                    + backend
                                    + " has not received the last WAL from backend "
                                    + source
                                    + " yet";
                    case Succession.Step.Promote(int backend) ->
                            "the promotion of backend " + backend + " has not finished yet";
                    case Succession.Step.Attach(int backend) ->
                            "backend "
                                    + backend
                                    + " has the highest LSN and must be attached first";
                };
        return next instanceof Succession.Step.Wait || obstacle.isEmpty()
                ? step
                : step + " (" + obstacle + ")";
    }

    private void take(Succession.Step step) {
        switch (step) {
            case Succession.Step.Done _ -> {}
            case Succession.Step.Demote(int backend) -> {
                if (!heard(send(Order.of(Order.Kind.DEMOTE, backend)))) {
                    notes.add("backend " + backend + " still runs as a primary (" + obstacle + ")");
                }
            }
            case Succession.Step.CutOff(List<Integer> backends) ->
                    databases
                            .postAll(backends, Request.CutOff::new, Terms.of(epoch))
                            .forEach((id, reply) -> heard(await(id, reply)));
            case Succession.Step.CatchUp(int backend, int source) -> catchUp(backend, source);
            case Succession.Step.Promote(int backend) -> promote(backend);
            case Succession.Step.Attach(int backend) -> {
                overtaken = turns.yieldDuring(() -> attach(backend));
                if (!overtaken) {
                    lookAgain();
                }
            }
            case Succession.Step.Wait _ -> lookAgain();
        }
    }

    /// Without a record, nothing else keeps the next successor from choosing the ID of a timeline that this server may have begun.
    private void noteTimelineOfSilentSuccessor() {
        Obstacle wait = succession.obstacle();
        if (wait.kind() == Obstacle.Kind.SILENT_SUCCESSOR && !record.base().isInUse()) {
            long latest = reports.values().stream().mapToLong(Report::timeline).max().orElse(0);
            databases.noteTimeline(wait.backend(), latest + 1);
        }
    }

    /// The pools would take a promoted server for a second primary while their own primary is attached and accepts no connections.
    private void attach(int backend) {
        ClusterView view = cluster.view();
        int named = view.primary();
        if (isIn(backend, Report.State.PRIMARY)
                && isIn(named, Report.State.STARTING)
                && view.isAttached(named)
                && !record.base().isInUse()) {
            cluster.setAttached(named, false).ifPresent(why -> obstacle = why);
        }
        cluster.setAttached(backend, true).ifPresent(why -> obstacle = why);
    }

    private boolean isIn(int backend, Report.State state) {
        Report report = reports.get(backend);
        return report != null && report.is(state);
    }

    private Reply send(Order order) {
        return send(order, Terms.of(epoch));
    }

    private Reply send(Order order, Terms terms) {
        return isWatched(order.backend())
                ? await(order.backend(), databases.post(order, terms))
                : databases.send(order, terms);
    }

    /// Whether this node leads, and therefore hears regularly from the node of this backend.
    private boolean isWatched(int backend) {
        return epoch.isStored()
                && !databases.isHere(backend)
                && alive.contains(backend)
                && cluster.leads();
    }

    private boolean isLost(int backend) {
        return isWatched(backend) && !cluster.isHostAlive(backend);
    }

    /// The loss of a host ends the wait before the order's own time limit. The epoch makes a late execution harmless.
    private Reply await(int backend, CompletableFuture<Reply> reply) {
        var silence = new TimeLimit(SILENCE);
        while (!Waits.completes(reply, PAUSE)) {
            silence = isLost(backend) ? silence : new TimeLimit(SILENCE);
            if (silence.spent() || Thread.currentThread().isInterrupted()) {
                return Reply.failed(backend, "the host of backend " + backend + " does not answer");
            }
        }
        return reply.join();
    }

    private void promote(int backend) {
        Report successor = WalEnd.replayable(Objects.requireNonNull(reports.get(backend)));
        if (hasOvertaken(suspendArchives(backend), successor)) {
            lookAgain();
            return;
        }
        // A forced failover may be unable to read the record, and must still not reuse its
        // timeline.
        FullRecord latest = record.base().isUnknown() ? databases.records().known() : record;
        long highest =
                Math.max(
                                databases.highestTimelineBesides(backend),
                                latest.highestTimelineBesides(backend))
                        + (databases.isRemote(record.base().primary())
                                ? TIMELINES_OF_LOST_SITE
                                : 0);
        Choice choice =
                new Choice(
                        record,
                        successor,
                        List.copyOf(reports.values()),
                        wish.forced(),
                        allowance());
        if (!store(choice)) {
            obstacle = "the cluster record could not be written";
            lookAgain();
            return;
        }
        orderPromotion(backend, choice, highest);
    }

    /// @param highest the highest timeline ID that another server may have used
    private void orderPromotion(int backend, Choice choice, long highest) {
        Report successor = choice.successor();
        promoted = true;
        log.promoting(successor, reports, succession.lossBytes(), succession.keepsAllCommits());
        databases.noteTimeline(backend, Math.max(successor.timeline(), highest) + 1);
        if (!heard(
                send(
                        new Request.Promote(backend, (int) highest).order(),
                        new Terms(epoch, choice.replayGoal(), false)))) {
            lookAgain();
        }
    }

    /// How much of the successor's WAL may be lost in addition to what it lacks; negative if there is no limit.
    private long allowance() {
        long limit = databases.limits().maxLossBytes();
        if (planned || record.base().isInUse() || succession.keepsAllCommits()) {
            return 0;
        }
        return limit < 0 ? limit : Math.max(0, limit - succession.lossBytes());
    }

    /// A standby that follows a new timeline through the archive removes its own WAL after the switch point. One that cannot
    /// be kept from doing so is treated like an unreachable standby: it does not prevent the promotion.
    ///
    /// @return the new reports of the standbys that have stopped reading the archive
    private List<Report> suspendArchives(int successor) {
        List<Integer> others =
                reports.values().stream()
                        .filter(one ->
                                one.backend() != successor
                                        && Outage.isCutOffStandby(one)
                                        && (one.has(Details.Flag.USES_ARCHIVE) || !one.answers()))
                        .map(Report::backend)
                        .toList();
        List<Report> suspended = new ArrayList<>();
        ClusterServers.awaitAll(
                        databases.postAll(others, Request.CutOff::new, new Terms(epoch, 0, true)),
                        Order.Kind.LOOK.limit())
                .forEach((id, reply) -> {
                    if (reply.succeeded()) {
                        suspended.add(reply.report());
                    } else {
                        notes.add(
                                "backend "
                                        + id
                                        + " may have read the WAL archive during the promotion ("
                                        + reply.failure().cause()
                                        + ")");
                    }
                });
        return suspended;
    }

    /// Whether one of these standbys has restored WAL from the archive since the comparison, and is now ahead of the successor. It could
    /// not follow that successor, and its additional commits would be taken for acknowledged ones.
    private boolean hasOvertaken(List<Report> standbys, Report successor) {
        return standbys.stream()
                .filter(now -> now.timeline() > 0 && !WalEnd.isUnknown(now))
                .anyMatch(now ->
                        !WalEnd.hasRecordsOf(successor, now)
                                && WalEnd.hasRecordsOf(
                                        successor,
                                        Objects.requireNonNull(reports.get(now.backend()))));
    }

    /// Stores the successor in the cluster record. This fails if the old primary has changed its synchronous standbys
    /// since the record was read.
    ///
    /// For example, the record listed only B as a standby of A, so the failover chose B without waiting for C.
    /// Meanwhile A added C, and C alone confirmed a commit. Because the record has changed, B is not promoted, and the
    /// servers are compared again.
    ///
    /// @return whether the standby may be promoted
    private boolean store(Choice choice) {
        if (record.base().isInUse() && cluster.hasLostLease()) {
            // The next leader may have read the record already, and would not learn of this choice.
            return false;
        }
        if (record.members().yieldingSite().isPresent()
                && !cluster.memberNode().orElseThrow().leadsIn(generation)) {
            // The former voters could still elect a leader by themselves.
            return false;
        }
        // With stored members, a missing majority calls for a forced quorum, and no promotion
        // bypasses the record.
        boolean needsRecord = generation > 0;
        if (needsRecord && record.base().isUnknown()) {
            return false;
        }
        FullRecord next = choice.record(names);
        if (next.base().primary() != record.base().primary()) {
            cluster.primaryChanges(record.base().version());
        }
        FullRecord stored =
                record.base().isInUse() ? databases.records().replace(record, next) : next;
        Epoch chosen = choice.epoch(next.base());
        if (stored.equals(next)) {
            use(next, chosen);
            announce(next);
        } else if (wish.forced() && stored.base().isUnknown() && !needsRecord) {
            use(record, chosen.unstored());
            announce(FullRecord.UNKNOWN);
        } else {
            return false;
        }
        return true;
    }

    /// Moves the permit to the primary of this record. Without a record, the leader infers which server gets it.
    private void announce(FullRecord stored) {
        ClusterRecord base = stored.base();
        if (databases.records().isRelevant()) {
            cluster.primaryRecorded(
                    base.isUnknown()
                            ? databases.records().known().base().version()
                            : base.version(),
                    base.primary());
        }
    }

    private void use(FullRecord current, Epoch itsEpoch) {
        record = current;
        epoch = itsEpoch;
    }

    private Circumstances circumstances() {
        return new Circumstances(
                planned,
                keepsWalOfVoters,
                unfenced,
                maintenance,
                lastPrimary,
                isUnreplaced.test(lastPrimary.backend()),
                databases.hasMissedWrites(),
                record.base(),
                record.promotions().with(epoch),
                record::admitsAsPrimary,
                databases::savesLeaderMove);
    }

    private boolean heard(Reply reply) {
        if (reply.succeeded()) {
            reports.put(reply.report().backend(), reply.report());
        } else {
            obstacle = reply.failure().toString();
        }
        return reply.succeeded();
    }

    /// Reads the cluster record and then polls all servers. Each poll waits longer for the failed servers than the
    /// previous poll did, up to a limit, because they may have recovered.
    private void look() {
        FullRecord current = databases.records().readFull();
        // If the record cannot be read, orders must still show how old this leader's knowledge is.
        Epoch last =
                current.base().isUnknown() && !wish.forced()
                        ? databases.records().known().epoch()
                        : current.epoch();
        use(current, last.isStored() || epoch.isStored() ? last : epoch);
        if (current.base().isInUse() && !wish.forced()) {
            // A write can take effect although it has reported a failure.
            announce(current);
        }
        maintenance = cluster.isInMaintenance();
        ClusterView view = cluster.view();
        names.keySet().stream().filter(cluster::isHostAlive).forEach(alive::add);
        // Only the lost primary's own host knows how much WAL that server has.
        boolean told = cluster.isHostAlive(wish.lost());
        reports =
                databases.lookAtAll(id -> id == wish.lost() ? !told : !view.isAttached(id), grace);
        lastPrimary = databases.lastPrimary();
        grace = grace.compareTo(Order.Kind.LOOK.limit()) < 0 ? grace.multipliedBy(4) : grace;
    }

    private void lookAgain() {
        boolean _ = Waits.sleep(PAUSE);
        look();
    }

    private void catchUp(int backend, int source) {
        Report goal = Objects.requireNonNull(reports.get(source));
        Report before = Objects.requireNonNull(reports.get(backend));
        FullRecord next = record.beforeCatchUpOf(before, source);
        if (!next.equals(record) && databases.records().replace(record, next).equals(next)) {
            use(next, epoch.equals(record.epoch()) ? next.epoch() : epoch);
        } else if (!next.equals(record) && !wish.forced()) {
            obstacle = "the cluster record could not be written";
            lookAgain();
            return;
        }
        boolean accepted = heard(send(new Request.CatchUp(backend, source).order()));
        Report after = accepted ? awaitCatchUp(before, goal) : Report.unknown(backend);
        if (after.hasAllOf(goal)) {
            notes.add("it fetched the missing WAL from backend " + source);
        } else if (!succession.shouldRepeatCatchUp(before, after, goal)) {
            obstacle =
                    "backend "
                            + backend
                            + " could not fetch the missing WAL from backend "
                            + source;
            succession.catchUpFailed();
        }
        // The saved report may still show the standby's earlier settings, so get a new one.
        if (isLost(backend)
                || !heard(send(Order.of(Order.Kind.CUT_OFF, backend)))
                || isLost(source)) {
            lookAgain();
        }
    }

    private Report awaitCatchUp(Report before, Report source) {
        int backend = before.backend();
        var time = new TimeLimit(succession.isCatchUpOptional() ? WAL_PATIENCE : CATCH_UP);
        Report now = before;
        Report earlier;
        do {
            earlier = now;
            now = awaitWal(backend, source);
        } while (!now.hasAllOf(source)
                && !isLost(backend)
                && !isLost(source.backend())
                && !time.spent()
                && !Thread.currentThread().isInterrupted()
                && !isFutile(earlier, now, source.backend()));
        return now;
    }

    private boolean isFutile(Report earlier, Report now, int source) {
        return now.answers()
                && !ReplayTime.hasAdvanced(earlier, now)
                && send(new Request.Inspect(source, now.backend()).order())
                        .history()
                        .isGoneFor(now);
    }

    /// Returns the standby's report when it has all WAL of its source, when one of their hosts is lost, or when the time is over.
    private Report awaitWal(int backend, Report source) {
        var last = new AtomicReference<>(Report.unknown(backend));
        boolean _ =
                Polling.until(
                        WAL_PATIENCE,
                        () -> {
                            last.set(databases.look(backend));
                            return last.get().hasAllOf(source)
                                    || isLost(backend)
                                    || isLost(source.backend());
                        });
        return last.get();
    }

    /// Verifies the promotion of this primary, or records that an operator accepts it as it is.
    private void confirm(Report primary) throws StepFailure {
        ClusterRecord base = record.base();
        boolean lacksWal =
                !base.bound().isReachedBy(primary)
                        || !epoch.isReachedBy(primary)
                        || reports.values().stream()
                                .anyMatch(one ->
                                        record.promotions().mayHaveConfirmed(one)
                                                && !primary.hasAllOf(one));
        if (wish.forced() && base.isInUse() && (base.primary() != primary.backend() || lacksWal)) {
            FullRecord next = record.accepting(base.accepting(primary, names));
            boolean stored = databases.records().replace(record, next).equals(next);
            epoch = stored ? next.epoch() : epoch;
            notes.add(
                    stored
                            ? "the loss of any commits that it lacks is accepted"
                            : "the cluster record could not be written, so repeat this command");
        } else if (epoch.awaitsVerificationOf(primary.backend())) {
            record = databases.epochs().verify(record, epoch, primary);
        } else if (base.isInUse()
                && base.primary() != primary.backend()
                && !cluster.isInMaintenance()) {
            adopt(primary);
        }
    }

    /// A primary that fencing has not suspended must also enter the record before it gets standbys and clients.
    private void adopt(Report primary) throws StepFailure {
        FullRecord next = record.adopting(primary);
        if (!record.mayAdopt(primary, names)
                || !new RecordedPrimary(databases, cluster).enter(record, primary).equals(next)) {
            throw StepFailure.of(
                    "backend "
                            + primary.backend()
                            + " is a primary, but could not enter the cluster record; to accept it, run: pgwatchdog database promote --force");
        }
        use(next, next.epoch());
        announce(next);
    }

    /// Finishes the failover and points the standbys at the new primary. This is done as soon as its promotion is verified, because with
    /// synchronous replication no commit completes until a standby streams from the new primary.
    private Reply done(int primary) throws StepFailure {
        Report chosen = Objects.requireNonNull(reports.get(primary));
        confirm(chosen);
        List<Integer> followers =
                reports.values().stream()
                        .filter(Outage::isCutOffStandby)
                        .filter(one ->
                                WalEnd.hasRecordsOf(chosen, one)
                                        && !record.base().forked().contains(one.backend()))
                        .filter(one -> record.promotions().abandonedFrom(one).isEmpty())
                        .map(Report::backend)
                        .toList();
        Collection<CompletableFuture<Reply>> told =
                databases
                        .postAll(followers, id -> new Request.Follow(id, primary), Terms.of(epoch))
                        .values();
        log.done(chosen);
        if (mayAttach) {
            // Wait for the replies, because this process may exit right after the failover.
            told.stream()
                    .map(CompletableFuture::join)
                    .filter(reply -> !reply.succeeded())
                    .forEach(reply ->
                            notes.add(
                                    "backend "
                                            + reply.report().backend()
                                            + " does not follow the new primary: "
                                            + reply.failure()));
        }
        if (promoted && succession.lossBytes() > 0) {
            notes.add(
                    succession.lossBytes()
                            + " bytes of the old primary's WAL had not reached any standby");
        }
        String result =
                promoted
                        ? " is promoted, on timeline " + chosen.timeline()
                        : " is already the primary";
        notes.addFirst("backend " + primary + result);
        return Reply.done(primary, String.join("; ", notes));
    }
}
