package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Rehearsal;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Rollback;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Upkeep;
import org.pgwatchdog.replication.rules.WalHistory;

/// Runs the real [Upkeep] for one database, as `StandbySupervisor` and `StandbyActions` do.
final class SimStandbySupervisor {
    private static final Trouble FAILED =
            new Trouble(Trouble.Code.STEP_FAILED, "a step has failed", "");

    private final World world;
    private final SimDaemon daemon;
    private final SimPostgres database;
    private final Upkeep upkeep;
    private final long started;
    private long alertUntil;
    private long roundAt;
    private Object lastSeen = "";

    /// What the step under way was decided on.
    private Report source = Report.of(-1, State.UNKNOWN);

    private WalHistory history = WalHistory.NONE;
    private long failoverOrders;

    /// Whether it is taking a step.
    boolean acts;

    SimStandbySupervisor(World world, SimDaemon daemon) {
        this.world = world;
        this.daemon = daemon;
        this.database = world.databases.get(daemon.host.id);
        this.upkeep =
                new Upkeep(
                        database.id,
                        new Upkeep.Means(Plan.nameOf(database.id), true, world.plan.autoCopy()),
                        world.plan.limits());
        this.started = world.now();
        this.roundAt = started;
    }

    Trouble trouble() {
        return upkeep.trouble();
    }

    /// Has it look now, unless it is in a round.
    void hurry() {
        alertUntil = world.now() + 10_000;
        roundAt = roundAt == Long.MAX_VALUE ? roundAt : world.now();
    }

    void tick() {
        if (world.now() >= roundAt) {
            roundAt = Long.MAX_VALUE;
            daemon.after(world.latency(), this::round);
        }
    }

    private Duration time() {
        return Duration.ofMillis(world.now() - started);
    }

    private void round() {
        failoverOrders = daemon.failoverOrders;
        ClusterView view = daemon.host.view();
        Report own = world.mutant.forKeeper(database.examine());
        Report examined =
                database.isPromoting() ? own.with(daemon.report(database.id).state()) : own;
        if (world.mutant == Mutant.ATTACHES_WHATEVER_STREAMS && own.streamsFrom(view.primary())) {
            upkeep.ordered(time(), Upkeep.Order.FOLLOW);
        }
        ClusterRecord earlier = daemon.host.copy.record();
        upkeep.compareWith(world.mutant.forKeeper(earlier));
        reviewPrimary(
                world.mutant.forKeeper(earlier),
                examined,
                () -> inspectPrimary(view, own, examined));
    }

    private void reviewPrimary(ClusterRecord earlier, Report own, Runnable then) {
        UnaryOperator<ClusterRecord> review =
                record ->
                        record.bound().equals(earlier.bound())
                                ? Rollback.review(record, own, false, world.plan.names())
                                : record;
        if (!own.is(State.PRIMARY) || review.apply(earlier).equals(earlier)) {
            then.run();
        } else {
            daemon.record.update(review, _ -> then.run());
        }
    }

    private void inspectPrimary(ClusterView view, Report own, Report examined) {
        if (!upkeep.needsPrimary(view, examined)) {
            source = Report.of(-1, State.UNKNOWN);
            decide(view, examined);
            return;
        }
        daemon.look(
                view.primary(),
                report -> {
                    if (report.answers()
                            || world.mutant != Mutant.BELIEVES_AN_OLD_REPORT_OF_THE_PRIMARY) {
                        source = report;
                        history =
                                new WalHistory(
                                        report.details().history(),
                                        world.databases.get(view.primary()).history().oldest());
                    }
                    readRecord(view, own, () -> decide(view, examined));
                });
    }

    /// The model of the watchdogs does not record who has detached a backend, so there [Upkeep] has to infer it.
    private void readRecord(ClusterView view, Report own, Runnable then) {
        if (!world.plan.joint()
                || view.isAttached(database.id)
                || !own.streamsFrom(view.primary())) {
            then.run();
            return;
        }
        Consumer<ClusterRecord> use =
                record -> {
                    upkeep.recordIs(record);
                    then.run();
                };
        ClusterRecord local = daemon.host.copy.record();
        if (local.detached().contains(database.id)) {
            use.accept(local);
        } else {
            daemon.record.read(use);
        }
    }

    private void decide(ClusterView view, Report own) {
        Upkeep.Step step = upkeep.next(time(), view, own, source, history);
        world.checker.reported(database.id, upkeep.trouble());
        if (own.receiver().streams()) {
            database.heldBack = false;
        }
        Object seen = List.of(view, own.state(), own.receiver().source());
        if (!seen.equals(lastSeen)) {
            lastSeen = seen;
            alertUntil = world.now() + 10_000;
        }
        if (step == Upkeep.Step.REST) {

            rest();
            return;
        }
        world.log(
                "keeper "
                        + database.id
                        + ": "
                        + step
                        + " as "
                        + own.state()
                        + " at "
                        + own.position());
        acts = true;
        take(
                step,
                own,
                result -> {
                    acts = false;
                    upkeep.ended(time(), step, result);
                    rest();
                });
    }

    private void rest() {
        roundAt = world.now() + (world.now() < alertUntil ? 250 : 2000);
    }

    private void take(Upkeep.Step step, Report own, Consumer<Trouble> end) {
        switch (step) {
            case REST -> end.accept(Trouble.NONE);
            case START -> start(end);
            case START_HELD_BACK -> {
                database.holdBack();
                start(end);
            }
            case DEMOTE ->
                    unlessOutdated(
                            end,
                            () ->
                                    daemon.demote(
                                            database,
                                            done -> end.accept(done ? Trouble.NONE : FAILED)));
            case FOLLOW ->
                    admitted(
                            end,
                            () -> {
                                database.receiveFrom(source.backend(), true);
                                end.accept(Trouble.NONE);
                            });
            case RESTART ->
                    unlessOutdated(
                            end,
                            () ->
                                    daemon.demote(
                                            database,
                                            done -> end.accept(done ? Trouble.NONE : FAILED)));
            case CHECKPOINT -> {
                database.checkpointDue = false;
                end.accept(Trouble.NONE);
            }
            case TERMINATE -> terminate(end);
            case REWIND -> requireNoLoss(own, end, () -> admitted(end, () -> rewind(end)));
            case COPY -> requireNoLoss(own, end, () -> admitted(end, () -> copy(end)));
            case ATTACH, DETACH -> {
                boolean attached = step == Upkeep.Step.ATTACH;
                if (attached) {
                    world.checker.keeperAsksToAttach(database.id);
                }
                world.cluster.request(
                        daemon,
                        database.id,
                        attached,
                        done -> {
                            if (done && attached) {
                                world.checker.attachedByKeeper(database.id);
                            }
                            end.accept(done ? Trouble.NONE : FAILED);
                        });
            }
        }
    }

    private void terminate(Consumer<Trouble> end) {
        ClusterRecord earlier = daemon.host.copy.record();
        SimLeader.lookAtAll(
                world,
                daemon,
                reports -> {
                    boolean ready =
                            Rehearsal.forecast(
                                            world.plan.names(),
                                            world.plan.limits(),
                                            daemon.host.view(),
                                            reports.values(),
                                            earlier)
                                    .isReady();
                    if (ready) {
                        database.crash();
                    }
                    end.accept(ready ? Trouble.NONE : FAILED);
                });
    }

    private void requireNoLoss(Report own, Consumer<Trouble> end, Runnable change) {
        if (!world.plan.isManaged()) {
            change.run();
            return;
        }
        daemon.record.read(read ->
                daemon.look(
                        source.backend(),
                        primary -> {
                            ClusterRecord record =
                                    read.isUnknown() ? daemon.host.copy.record() : read;
                            Trouble loss =
                                    primary.is(State.PRIMARY)
                                            ? Rollback.ofStandby(
                                                    world.mutant.forKeeper(record), own, primary)
                                            : FAILED;
                            if (loss.isNone()) {
                                change.run();
                            } else {
                                end.accept(loss);
                            }
                        }));
    }

    private void start(Consumer<Trouble> end) {
        world.checker.startedByKeeper(database.id);
        boolean runs = database.startAsStandby();
        daemon.after(
                200,
                () ->
                        end.accept(
                                runs
                                        ? Trouble.NONE
                                        : new Trouble(
                                                Trouble.Code.START_FAILED,
                                                "it does not start",
                                                "")));
    }

    private void admitted(Consumer<Trouble> end, Runnable change) {
        if (world.mutant == Mutant.ASKS_FOR_NO_SLOT
                || world.mutant == Mutant.BELIEVES_AN_OLD_REPORT_OF_THE_PRIMARY) {
            unlessOutdated(end, change);
            return;
        }
        daemon.send(
                Order.of(Order.Kind.ADMIT, source.backend(), database.id),
                reply -> {
                    if (reply.isPresent()) {
                        unlessOutdated(end, change);
                    } else {
                        end.accept(FAILED);
                    }
                });
    }

    private void unlessOutdated(Consumer<Trouble> end, Runnable change) {
        if (daemon.changing || daemon.host.defects.has(Defect.DISK_FULL)) {
            end.accept(FAILED);
        } else if (daemon.failoverOrders == failoverOrders) {
            change.run();
        } else {
            end.accept(Trouble.NONE);
        }
    }

    private void rewind(Consumer<Trouble> end) {
        if (world.mutant == Mutant.NEVER_REWINDS) {
            end.accept(Trouble.NONE);
            return;
        }
        database.stop();
        database.markStandby();
        database.awaitsRestart = true;
        database.phase = SimPostgres.Phase.REPAIRING;
        daemon.changing = true;
        Consumer<Trouble> finish =
                result -> {
                    daemon.changing = false;
                    if (database.phase == SimPostgres.Phase.REPAIRING) {
                        database.phase = SimPostgres.Phase.STOPPED;
                    }
                    database.startAsStandby();
                    end.accept(result);
                };
        daemon.after(
                world.chance.between(200, 2000),
                () ->
                        askIfStillPrimary(still -> {
                            if (!still) {
                                finish.accept(FAILED);
                            } else if (database.refusesRewind) {
                                finish.accept(
                                        Trouble.needsCopy(
                                                Trouble.Code.REWIND_REFUSED,
                                                database.id,
                                                "pg_rewind refuses"));
                            } else {
                                world.checker.overwritten(database, primary());
                                database.damaged = true;
                                daemon.after(
                                        world.chance.between(200, 3000),
                                        () -> {
                                            if (primaryServes()) {
                                                database.becomeCopyOf(primary());
                                            }
                                            finish.accept(database.damaged ? FAILED : Trouble.NONE);
                                        });
                            }
                        }));
    }

    /// The old files are replaced only when the copy is whole.
    private void copy(Consumer<Trouble> end) {
        daemon.changing = true;
        daemon.after(
                world.chance.between(1000, 8000),
                () ->
                        askIfStillPrimary(still -> {
                            daemon.changing = false;
                            if (!still || !primaryServes()) {
                                world.checker.copyFailed(database.id);
                                end.accept(
                                        new Trouble(
                                                Trouble.Code.COPY_FAILED, "the copy failed", ""));
                                return;
                            }
                            world.checker.overwritten(database, primary());
                            database.stop();
                            database.becomeCopyOf(primary());
                            start(end);
                        }));
    }

    private SimPostgres primary() {
        return world.databases.get(source.backend());
    }

    private boolean primaryServes() {
        return primary().isPrimary()
                && primary().host.carriesReplication()
                && daemon.host.carriesReplication();
    }

    private void askIfStillPrimary(Consumer<Boolean> then) {
        if (world.mutant == Mutant.BELIEVES_AN_OLD_REPORT_OF_THE_PRIMARY) {
            then.accept(true);
            return;
        }
        daemon.look(
                source.backend(),
                now ->
                        then.accept(
                                now.is(State.PRIMARY)
                                        && now.timeline() == source.timeline()
                                        && daemon.host.view().primary() == now.backend()));
    }
}
