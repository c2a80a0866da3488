package org.pgwatchdog.simulator.replication;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.Receiver;
import org.pgwatchdog.replication.rules.Report.State;

/// One life of a daemon. It sends orders and carries them out, as `Databases` and `Database` do; they take time or get lost.
final class SimDaemon {
    final SimHost host;
    final Optional<SimStandbySupervisor> keeper;
    final SimLeader leader;
    final SimRecord record;

    /// The record that it has found in its file at its start.
    final ClusterRecord recordAtStart;

    private final World world;

    Report lastPrimary = Report.of(-1, State.UNKNOWN);

    /// The findings that it has last collected.
    Evidence evidence = Evidence.NONE;

    /// When the report of the primary was made.
    private long lastPrimaryAt = -1;

    /// The highest timeline that each server is known to have used.
    final SortedMap<Integer, Long> timelines = new TreeMap<>();

    /// How many steps of failovers its own database was ordered to take.
    long failoverOrders;

    /// Whether a step that takes long is changing its own database.
    boolean changing;

    /// The backend that it has told to be the primary; negative if none.
    private int promoting = -1;

    private long promotingSince;
    private final Optional<SimSynchronousKeeper> synchronous;

    SimDaemon(World world, SimHost host) {
        this.world = world;
        this.host = host;
        this.recordAtStart = host.copy.record();
        this.keeper =
                host.id < world.plan.size()
                        ? Optional.of(new SimStandbySupervisor(world, this))
                        : Optional.empty();
        this.leader = new SimLeader(world, this);
        this.record = new SimRecord(world, this);
        this.synchronous =
                keeper.filter(_ -> world.plan.isManaged())
                        .map(_ -> new SimSynchronousKeeper(world, this));
        keeper.ifPresent(_ -> after(0, new SimSlotKeeper(world, this)::round));
    }

    /// Has the keepers look now, because the backend status has changed.
    void hurry() {
        keeper.ifPresent(SimStandbySupervisor::hurry);
        synchronous.ifPresent(SimSynchronousKeeper::hurry);
    }

    /// Whether it has promoted its own database within the last minute.
    boolean wasToldToPromote() {
        return promoting == host.id && world.now() - promotingSince < 60_000;
    }

    /// Goes on after that many milliseconds, if it lives; not while it is frozen.
    void after(long millis, Runnable action) {
        world.after(
                millis,
                () -> {
                    if (host.daemon.filter(this::equals).isEmpty()) {
                        return;
                    }
                    if (host.isFrozen()) {
                        after(host.frozenUntil - world.now(), action);
                    } else {
                        action.run();
                    }
                });
    }

    /// Waits until it holds, or that many milliseconds; says which.
    void await(long millis, BooleanSupplier condition, Consumer<Boolean> then) {
        boolean holds = condition.getAsBoolean();
        if (holds || millis <= 0) {
            then.accept(holds);
        } else {
            after(100, () -> await(millis - 100, condition, then));
        }
    }

    void look(int backend, Consumer<Report> then) {
        send(
                Order.of(Order.Kind.LOOK, backend),
                reply -> then.accept(reply.orElse(Report.of(backend, State.UNKNOWN))));
    }

    /// Sends an order to the daemon beside the database. If that does not run, this one uses SQL.
    ///
    /// @param then gets the report after the order; empty if it has failed, or no reply has come
    void send(Order order, Consumer<Optional<Report>> then) {
        boolean[] over = {false};
        Consumer<Optional<Report>> once =
                reply -> {
                    if (!over[0]) {
                        over[0] = true;
                        reply.ifPresent(this::note);
                        then.accept(reply.map(this::withFindings));
                    }
                };
        after(
                Math.min(10_000, order.kind().limit().toMillis()),
                () -> once.accept(Optional.empty()));
        SimHost target = world.hosts.get(order.backend());
        SimDaemon actor = target.daemon.orElse(this);
        if (!getsThrough(target)) {
            return;
        }
        actor.after(
                world.latency(),
                () -> {
                    boolean refused =
                            order.kind().isOfFailover() && !world.cluster.obeys(actor, this);
                    Consumer<Boolean> reply =
                            done -> {
                                Optional<Report> report =
                                        done
                                                ? Optional.of(actor.report(order.backend()))
                                                : Optional.empty();
                                if (getsThrough(target)) {
                                    Report seen = actor.lastPrimary;
                                    long seenAt = actor.lastPrimaryAt;
                                    after(
                                            world.latency(),
                                            () -> {
                                                notePrimary(seen, seenAt);
                                                once.accept(report);
                                            });
                                }
                            };
                    if (refused) {
                        reply.accept(false);
                    } else {
                        actor.carryOut(order, reply);
                    }
                });
    }

    private Report withFindings(Report report) {
        return world.hasFindings && world.mutant != Mutant.PROMOTES_WITHOUT_FINDINGS
                ? evidence.mark(report)
                : report;
    }

    private void note(Report report) {
        if (report.is(State.PRIMARY) && report.backend() == host.view().primary()) {
            notePrimary(report, world.now());
        }
        lastPrimary = lastPrimary.advancedTo(report);
        timelines.merge(report.backend(), report.timeline(), Math::max);
    }

    private void notePrimary(Report report, long at) {
        lastPrimary =
                at > lastPrimaryAt
                        ? report.advancedTo(lastPrimary)
                        : lastPrimary.advancedTo(report);
        lastPrimaryAt = Math.max(at, lastPrimaryAt);
        timelines.merge(report.backend(), report.timeline(), Math::max);
    }

    boolean getsThrough(SimHost target) {
        return target.equals(host) || (host.reaches(target) && !world.faults.losesMessage());
    }

    Report report(int backend) {
        SimPostgres database = world.databases.get(backend);
        Report report = backend == host.id ? database.examine() : database.answer();
        if (promoting == backend && database.isPromoting()) {
            return report.with(State.PROMOTING);
        }
        return backend == host.id && report.trouble().isNone()
                ? report.with(keeper.orElseThrow().trouble())
                : report;
    }

    private void carryOut(Order order, Consumer<Boolean> done) {
        SimPostgres database = world.databases.get(order.backend());
        boolean here = database.id == host.id;
        if (!order.kind().isOfFailover()) {
            if (order.kind() == Order.Kind.ADMIT && database.answers()) {
                database.makeSlot(order.other());
            }
            done.accept(order.kind() != Order.Kind.ADMIT || database.answers());
            return;
        }
        failoverOrders += here ? 1 : 0;
        if (database.host.defects.has(Defect.DISK_FULL)) {
            done.accept(false);
            return;
        }
        if (here
                && !changing
                && order.kind() == Order.Kind.PROMOTE
                && database.isolated
                && database.phase == SimPostgres.Phase.RUNNING
                && !database.answers()) {
            promoting = database.id;
            promotingSince = world.now();
            database.promote(0);
            await(5000, database::isPrimary, done);
            return;
        }
        if ((here && changing) || !database.answers()) {
            after(1000, () -> done.accept(false));
            return;
        }
        switch (order.kind()) {
            case DEMOTE -> {
                if (here) {
                    demote(database, done);
                } else {
                    done.accept(false);
                }
            }
            case CUT_OFF -> {
                database.receiveFrom(Receiver.NOBODY, false);
                world.checker.cutOff(database);
                await(
                        3000,
                        () -> database.answer().receiver().isCutOff() || database.isMisconfigured(),
                        done);
            }
            case CATCH_UP, FOLLOW -> {
                database.receiveFrom(order.other(), order.kind() == Order.Kind.FOLLOW);
                if (order.kind() == Order.Kind.FOLLOW && world.plan.confirmations() > 0) {
                    database.blockedUntil = 0;
                }
                done.accept(true);
            }
            case PROMOTE -> promote(database, order.other(), done);
            default -> throw new IllegalArgumentException(order + " is no step of a failover");
        }
    }

    void demote(SimPostgres database, Consumer<Boolean> done) {
        changing = true;
        database.stop();
        database.markStandby();
        database.awaitsRestart = true;
        after(
                world.chance.between(100, 1500),
                () -> {
                    database.startAsStandby();
                    await(
                            30_000,
                            () -> database.answers() || database.phase != SimPostgres.Phase.RUNNING,
                            _ -> {
                                changing = false;
                                done.accept(database.answers());
                            });
                });
    }

    private void promote(SimPostgres database, int reserved, Consumer<Boolean> done) {
        if (database.needsRestart && database.id == host.id) {
            demote(database, _ -> done.accept(false));
            return;
        }
        database.blockedUntil = 0;
        await(
                2000,
                () -> database.replayed == database.end,
                replayed -> {
                    if (!replayed || !database.answers()) {
                        done.accept(false);
                        return;
                    }
                    if (database.standby && !database.isPromoting()) {
                        promoting = database.id;
                        promotingSince = world.now();
                        database.promote(reserved);
                    }
                    await(
                            5000,
                            database::isPrimary,
                            promoted -> {
                                if (promoted) {
                                    world.databases.stream()
                                            .filter(one -> one.id != database.id)
                                            .forEach(one -> database.makeSlot(one.id));
                                }
                                done.accept(promoted);
                            });
                });
    }
}
