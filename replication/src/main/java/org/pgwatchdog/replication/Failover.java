package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Succession;

/// Gives the cluster a new primary, by the steps that [Succession] names. Blocks. One thread.
final class Failover {
    /// Between two looks while nothing is safe.
    private static final Duration PAUSE = Duration.ofMillis(200);

    /// Until a successor has all that another standby has.
    private static final Duration CATCH_UP = Duration.ofSeconds(10);

    private final Databases databases;
    private final Cluster cluster;
    private final Succession.Wish wish;
    private final Succession succession;
    private final Map<Integer, String> names;
    private final boolean mayAttach;
    private final List<String> notes = new ArrayList<>();
    private SortedMap<Integer, Report> reports = new TreeMap<>();
    private ClusterRecord record = ClusterRecord.NONE;
    private String obstacle = "";
    private final long begun = System.nanoTime();
    private Duration grace = Order.Kind.LOOK.limit();
    private boolean promoted;

    /// @param mayAttach false within the cluster's own failover, behind which an attachment would wait
    Failover(
            ReplicationPlan plan,
            FailoverLimits limits,
            Databases databases,
            Cluster cluster,
            Succession.Wish wish,
            boolean mayAttach) {
        this.databases = databases;
        this.cluster = cluster;
        this.wish = wish;
        this.succession = new Succession(plan.names(), wish, limits);
        this.names = plan.names();
        this.mayAttach = mayAttach;
        if (!cluster.hasDaemon(wish.lost())) {
            succession.unfenced();
        }
    }

    /// Has it wait only a moment for the primary and for detached backends, because they have failed.
    Failover inAHurry() {
        grace = Duration.ofMillis(50);
        return this;
    }

    /// Has it lose no WAL at all, because an operator has asked for the change.
    Failover planned() {
        succession.planned();
        return this;
    }

    /// Takes one step after the other. If that brings no primary, it may be called again, and goes on.
    ///
    /// @param limit counted from the first look; later it takes only the steps that [#isOwed] names
    /// @return about the new primary
    Reply run(Duration limit) {
        look();
        // A server that does not answer can make the first look alone take longer than the limit.
        long start = System.nanoTime();
        Set<Class<?>> taken = new HashSet<>();
        while (cluster.mayFailOver()) {
            Succession.Step step =
                    succession.next(Pace.since(begun), cluster.view(), reports.values());
            if (step instanceof Succession.Step.Done(int primary)) {
                return done(primary);
            }
            boolean hopeless =
                    (step instanceof Succession.Step.Attach && !mayAttach)
                            || step.equals(new Succession.Step.Wait(MaintenanceMode.OBSTACLE));
            boolean late = !isOwed(step, taken) && Pace.since(start).compareTo(limit) > 0;
            if (hopeless || late || Thread.currentThread().isInterrupted()) {
                return Reply.failed(-1, "no standby is promoted: " + whyNotDone(step));
            }
            taken.add(step.getClass());
            take(step);
        }
        return Reply.failed(-1, "no standby is promoted: this node is not the leader");
    }

    /// Whether a step is taken even after the time limit. [Succession] counts a CutOff as tried as soon as it has named it. And
    /// if the CutOff of one standby used up the time of every attempt to fill a vacancy, no server would ever be promoted.
    private boolean isOwed(Succession.Step step, Set<Class<?>> taken) {
        return step instanceof Succession.Step.CutOff
                || (mayAttach
                        && !(step instanceof Succession.Step.Wait)
                        && !taken.contains(step.getClass()));
    }

    /// @param next the step that there is no time or no permission for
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
                                    + " has the most WAL, and has to be attached first";
                };
        return next instanceof Succession.Step.Wait || obstacle.isEmpty()
                ? step
                : step + " (" + obstacle + ")";
    }

    private void take(Succession.Step step) {
        switch (step) {
            case Succession.Step.Done _ -> {}
            case Succession.Step.Demote(int backend) -> {
                if (!heard(databases.send(Order.of(Order.Kind.DEMOTE, backend)))) {
                    notes.add("backend " + backend + " still runs as a primary (" + obstacle + ")");
                }
            }
            case Succession.Step.CutOff(List<Integer> backends) ->
                    backends.stream()
                            .map(id -> databases.post(Order.of(Order.Kind.CUT_OFF, id)))
                            .toList()
                            .forEach(reply -> heard(reply.join()));
            case Succession.Step.CatchUp(int backend, int source) -> catchUp(backend, source);
            case Succession.Step.Promote(int backend) -> {
                if (!recordSuccessor(Objects.requireNonNull(reports.get(backend)))) {
                    obstacle = "the cluster record could not be written";
                    lookAgain();
                    return;
                }
                promoted = true;
                long highest = databases.highestTimelineBesides(backend);
                long own = Objects.requireNonNull(reports.get(backend)).timeline();
                databases.noteTimeline(backend, Math.max(own, highest) + 1);
                if (!heard(databases.send(Order.of(Order.Kind.PROMOTE, backend, (int) highest)))) {
                    lookAgain();
                }
            }
            case Succession.Step.Attach(int backend) -> {
                cluster.setAttached(backend, true).ifPresent(why -> obstacle = why);
                lookAgain();
            }
            case Succession.Step.Wait _ -> lookAgain();
        }
    }

    /// Fails if the old primary has changed its synchronous standbys since the record was read.
    ///
    /// @return whether the standby may be promoted
    private boolean recordSuccessor(Report successor) {
        if (!record.isInUse()) {
            return true;
        }
        ClusterRecord next = record.promoting(successor, names);
        ClusterRecord stored = databases.records().replace(record, next);
        if (stored.equals(next)) {
            record = next;
            succession.recordIs(next);
        }
        return stored.equals(next) || (wish.forced() && stored.isUnknown());
    }

    private boolean heard(Reply reply) {
        if (reply.succeeded()) {
            reports.put(reply.report().backend(), reply.report());
        } else {
            obstacle = reply.failure().toString();
        }
        return reply.succeeded();
    }

    /// Each look waits longer than the last for those that have failed: they may be back.
    private void look() {
        record = databases.records().read();
        succession.recordIs(record);
        succession.maintenanceIs(cluster.isInMaintenance());
        ClusterView view = cluster.view();
        // Only its own host knows how much WAL the lost primary has.
        boolean told = cluster.isHostAlive(wish.lost());
        reports =
                databases.lookAtAll(id -> id == wish.lost() ? !told : !view.isAttached(id), grace);
        succession.primaryWasLast(databases.lastPrimary());
        grace = grace.compareTo(Order.Kind.LOOK.limit()) < 0 ? grace.multipliedBy(4) : grace;
    }

    private void lookAgain() {
        boolean _ = Waits.sleep(PAUSE);
        look();
    }

    private void catchUp(int backend, int source) {
        Report goal = Objects.requireNonNull(reports.get(source));
        boolean done =
                heard(databases.send(Order.of(Order.Kind.CATCH_UP, backend, source)))
                        && Pace.until(CATCH_UP, () -> databases.look(backend).hasAllOf(goal));
        if (done) {
            notes.add("it got the last writes from backend " + source);
        } else {
            obstacle =
                    "backend " + backend + " does not get the last writes from backend " + source;
            succession.catchUpFailed();
        }
        // Its report may show its settings of before.
        if (!heard(databases.send(Order.of(Order.Kind.CUT_OFF, backend)))) {
            lookAgain();
        }
    }

    /// The standbys are told at once: with synchronous replication no commit ends before one follows.
    private Reply done(int primary) {
        if (wish.forced() && record.isInUse() && record.primary() != primary) {
            long timeline = Objects.requireNonNull(reports.get(primary)).timeline();
            record =
                    databases
                            .records()
                            .replace(record, record.writtenBy(primary, timeline, Set.of()));
        }
        List<CompletableFuture<Reply>> told =
                reports.values().stream()
                        .filter(one -> one.is(Report.State.STANDBY) && one.receiver().isCutOff())
                        .filter(Objects.requireNonNull(reports.get(primary))::hasAllOf)
                        .map(one ->
                                databases.post(Order.of(Order.Kind.FOLLOW, one.backend(), primary)))
                        .toList();
        if (mayAttach) {
            // This process may end next.
            told.stream()
                    .map(CompletableFuture::join)
                    .filter(reply -> !reply.succeeded())
                    .forEach(reply ->
                            notes.add(
                                    "backend "
                                            + reply.report().backend()
                                            + " does not follow: "
                                            + reply.failure()));
        }
        if (promoted && succession.lossBytes() > 0) {
            notes.add(
                    succession.lossBytes()
                            + " bytes of the old primary's WAL had not reached any standby");
        }
        notes.addFirst(
                "backend "
                        + primary
                        + (promoted
                                ? " is promoted, on timeline "
                                        + Objects.requireNonNull(reports.get(primary)).timeline()
                                : " is the primary already"));
        return Reply.done(primary, String.join("; ", notes));
    }
}
