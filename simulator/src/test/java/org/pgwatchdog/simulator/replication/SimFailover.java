package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.Succession.Step;
import org.pgwatchdog.replication.rules.WalBound;

/// Takes the steps that the real [Succession] names, as `Failover` does.
final class SimFailover {
    private final Set<Class<?>> taken = new HashSet<>();
    private final World world;
    private final SimDaemon daemon;
    private final Succession succession;

    /// Gets the same input, except that its record has no WAL bound.
    private final Succession unbounded;

    private final Succession.Wish wish;
    private final boolean mayAttach;
    private final long start;
    private Report known = Report.unknown(-1);
    private ClusterRecord record = ClusterRecord.NONE;
    private long until;
    private long limit;
    private long grace = Order.Kind.LOOK.limit().toMillis();
    private int primary = -1;
    private Consumer<String> end = _ -> {};
    private SortedMap<Integer, Report> reports = new TreeMap<>();

    SimFailover(World world, SimDaemon daemon, Succession.Wish wish, boolean mayAttach) {
        this.world = world;
        this.daemon = daemon;
        this.wish = wish;
        this.succession = newSuccession();
        this.unbounded = newSuccession();
        this.mayAttach = mayAttach;
        this.start = world.now();
    }

    private Succession newSuccession() {
        var rules =
                new Succession(
                        world.plan.names(),
                        wish,
                        world.mutant == Mutant.IGNORES_THE_LOSS_LIMIT
                                ? FailoverLimits.NONE
                                : world.plan.limits());
        if (!world.plan.fenced()) {
            rules.unfenced();
        }
        rules.preferBesideLeader(id -> world.followsPrimary && id == daemon.host.id);
        return rules;
    }

    private void recordIs(ClusterRecord current) {
        record = current;
        succession.recordIs(world.mutant.forLeader(current, world.hosts));
        var onlySystemId = new WalBound(current.bound().systemId(), WalBound.NONE.confirmed(), 0);
        unbounded.recordIs(current.with(onlySystemId, Set.of()));
    }

    /// Has it wait only a moment for the primary and for detached backends, because they have failed.
    SimFailover inAHurry() {
        grace = 50;
        return this;
    }

    /// Makes it a switchover.
    SimFailover planned() {
        succession.planned();
        unbounded.planned();
        return this;
    }

    /// The new primary; negative until there is one.
    int primary() {
        return primary;
    }

    /// Goes on for that many milliseconds at most, counted from the end of the first look.
    ///
    /// @param then gets the obstacle; empty if there is a primary
    void run(long limit, Consumer<String> then) {
        this.limit = limit;
        until = Long.MAX_VALUE;
        end = then;
        taken.clear();
        run();
    }

    private void run() {
        daemon.record.read(current -> {
            recordIs(current);
            look();
        });
    }

    private void look() {
        ClusterView view = daemon.host.view();
        boolean told = world.cluster.isHostAlive(daemon, wish.lost());
        SimLeader.lookAtAll(
                world,
                daemon,
                id -> id == wish.lost() ? !told : !view.isAttached(id),
                grace,
                all -> {
                    until = Math.min(until, world.now() + limit);
                    grace *= grace < Order.Kind.LOOK.limit().toMillis() ? 4 : 1;
                    reports = all;
                    known = daemon.lastPrimary;
                    succession.primaryWasLast(world.mutant.forLeader(known));
                    unbounded.primaryWasLast(known);
                    next();
                });
    }

    private void next() {
        if (!world.cluster.leads(daemon)) {
            end.accept("this node is not the leader");
            return;
        }
        Duration elapsed = Duration.ofMillis(world.now() - start);
        Step step =
                succession.next(
                        elapsed,
                        daemon.host.view(),
                        reports.values().stream().map(world.mutant::forLeader).toList());
        world.log("leader " + daemon.host.id + ", for " + wish.lost() + ": " + step);
        if (world.checker.expectsNoAlarm()) {
            world.checker.requireSameStep(
                    step, unbounded.next(elapsed, daemon.host.view(), reports.values()));
        }
        boolean isFirstOfItsKind = taken.add(step.getClass());
        boolean isOwed =
                step instanceof Step.CutOff
                        || (mayAttach && !(step instanceof Step.Wait) && isFirstOfItsKind);
        boolean late = world.now() > until && !isOwed;
        boolean givesUp = late || (!mayAttach && needsBackendChange(step));
        if (givesUp && !(step instanceof Step.Done)) {
            end.accept(step.toString());
        } else {
            take(step);
        }
    }

    private boolean needsBackendChange(Step step) {
        return step instanceof Step.Attach
                || reports.keySet().stream()
                        .filter(id -> Succession.awaitsDetachment(step, id))
                        .anyMatch(id -> !world.cluster.isHostAlive(daemon, id));
    }

    private void take(Step step) {
        switch (step) {
            case Step.Done(int backend) -> {
                primary = backend;
                reports.values().stream()
                        .filter(one -> one.is(Report.State.STANDBY) && one.receiver().isCutOff())
                        .filter(one -> reports.get(primary).hasAllOf(one))
                        .filter(one -> !record.forked().contains(one.backend()))
                        .forEach(one ->
                                daemon.send(
                                        Order.of(Order.Kind.FOLLOW, one.backend(), primary),
                                        _ -> {}));
                end.accept("");
            }
            case Step.Demote(int backend) ->
                    order(Order.of(Order.Kind.DEMOTE, backend), _ -> next());
            case Step.CutOff(List<Integer> backends) -> {
                int[] open = {backends.size()};
                backends.forEach(id ->
                        order(
                                Order.of(Order.Kind.CUT_OFF, id),
                                _ -> {
                                    if (--open[0] == 0) {
                                        next();
                                    }
                                }));
                world.faults.failoverUnderWay();
            }
            case Step.CatchUp(int backend, int source) -> {
                if (world.mutant == Mutant.PROMOTES_WITHOUT_CATCHING_UP) {
                    take(new Step.Promote(backend));
                } else {
                    catchUp(backend, source);
                }
            }
            case Step.Promote(int backend) -> recordAndPromote(backend);
            case Step.Attach(int backend) ->
                    world.cluster.request(
                            daemon,
                            backend,
                            true,
                            done -> {
                                if (done) {
                                    world.checker.attachedAsSuccessor(backend);
                                }
                                goOn(false);
                            });
            case Step.Wait _ -> goOn(false);
        }
    }

    private void recordAndPromote(int backend) {
        long highest =
                daemon.timelines.entrySet().stream()
                        .filter(entry -> entry.getKey() != backend)
                        .mapToLong(Map.Entry::getValue)
                        .reduce(record.highestTimelineBesides(backend), Math::max);
        if (!record.isInUse()) {
            promote(backend, highest);
            return;
        }
        ClusterRecord next = record.promoting(reports.get(backend), world.plan.names());
        daemon.record.replace(
                record,
                next,
                stored -> {
                    world.log("leader " + daemon.host.id + " has " + stored);
                    if (stored.equals(next)) {
                        recordIs(next);
                        if (succession.mustAnnounce(backend, daemon.host.view())) {
                            world.cluster.promoted(daemon, backend);
                        }
                        promote(backend, highest);
                    } else {
                        goOn(false);
                    }
                });
    }

    private void promote(int backend, long highest) {
        world.checker.ordersPromotion(
                reports.get(backend),
                known.backend() == wish.lost()
                                && reports.get(wish.lost()) != null
                                && !reports.get(wish.lost()).answers()
                        ? known
                        : Report.unknown(-1));

        daemon.timelines.merge(
                backend, Math.max(highest, reports.get(backend).timeline()) + 1, Math::max);
        long ordered = world.now();
        order(
                Order.of(Order.Kind.PROMOTE, backend, (int) highest),
                heard -> {
                    if (heard && world.now() - ordered >= Succession.SLOW_PROMOTION.toMillis()) {
                        lookIfTheRecordHasChanged();
                    } else {
                        goOn(heard);
                    }
                });
        world.faults.failoverUnderWay();
    }

    private void lookIfTheRecordHasChanged() {
        daemon.record.read(current -> {
            if (current.equals(record)) {
                next();
            } else {
                run();
            }
        });
    }

    private void order(Order order, Consumer<Boolean> then) {
        daemon.send(
                order,
                reply -> {
                    reply.ifPresent(report -> reports.put(report.backend(), report));
                    then.accept(reply.isPresent());
                });
    }

    private void goOn(boolean heard) {
        if (heard) {
            next();
        } else {
            daemon.after(200, this::run);
        }
    }

    private void catchUp(int backend, int source) {
        Report goal = reports.get(source);
        order(
                Order.of(Order.Kind.CATCH_UP, backend, source),
                heard ->
                        daemon.await(
                                heard ? 10_000 : 0,
                                () -> world.databases.get(backend).answer().hasAllOf(goal),
                                done -> {
                                    if (!done) {
                                        succession.catchUpFailed();
                                        unbounded.catchUpFailed();
                                    }
                                    order(Order.of(Order.Kind.CUT_OFF, backend), this::goOn);
                                }));
    }
}
