package org.pgwatchdog.simulator.replication;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.SynchronousMode;

/// What a daemon does while it leads, as `Replication` does: the cluster's failovers, and its own watch for a vacancy.
final class SimLeader {
    private final World world;
    private final SimDaemon daemon;
    private boolean replacing;
    private boolean switching;
    private int switchedTo = -1;
    private int lost = -1;
    private List<State> states = List.of();
    private long statesSince;
    private Optional<SimFailover> filling = Optional.empty();

    /// Why it has promoted no standby; empty if there is no such thing.
    String vacancy = "";

    SimLeader(World world, SimDaemon daemon) {
        this.world = world;
        this.daemon = daemon;
        daemon.after(0, this::watch);
    }

    /// The cluster gives this primary up.
    ///
    /// @param then gets whether there is a new one
    void failOver(int old, int successor, Consumer<Boolean> then) {
        if (replacing) {
            daemon.after(100, () -> failOver(old, successor, then));
        } else {
            SimFailover failover = failover(old, successor, false);
            boolean planned = switching && old != switchedTo;
            replace(
                    planned ? failover.planned() : failover.inAHurry(),
                    old,
                    25_000,
                    () -> {
                        if (planned && vacancy.isEmpty() && failover.primary() != old) {
                            switchedTo = failover.primary();
                        }
                        then.accept(vacancy.isEmpty());
                    });
        }
    }

    /// Carries out a switchover and waits for the former primary to follow, as `Switchover` does.
    ///
    /// @param request passes the switchover to the bridge, which tells its argument the result
    void switchOver(int successor, Consumer<Consumer<Boolean>> request) {
        int old = daemon.host.view().primary();
        if (switching || old < 0) {
            return;
        }
        switching = true;
        world.log("leader " + daemon.host.id + " switches over to backend " + successor);
        request.accept(done ->
                daemon.await(
                        done ? 20_000 : 0,
                        () ->
                                daemon.host.view().isAttached(old)
                                        && world.databases.get(old).streamsFrom(successor),
                        _ -> {
                            switching = false;
                            switchedTo = -1;
                        }));
    }

    /// Stores in the record whether an operator has detached this standby.
    void recordDetached(int backend, boolean byOperator, Consumer<Boolean> then) {
        daemon.record.update(record -> record.withDetached(backend, byOperator), then);
    }

    private SimFailover failover(int old, int successor, boolean mayAttach) {
        Succession.Wish wish =
                new Succession.Wish(
                        old, successor, false, world.mutant.forLeader(daemon.lastPrimary));
        return new SimFailover(world, daemon, wish, mayAttach);
    }

    private void replace(SimFailover failover, int old, long limit, Runnable then) {
        replacing = true;
        failover.run(
                limit,
                obstacle -> {
                    replacing = false;
                    lost = obstacle.isEmpty() ? -1 : old;
                    vacancy = obstacle;
                    filling = filling.filter(_ -> !obstacle.isEmpty());
                    if (obstacle.isEmpty()) {
                        world.cluster.promoted(daemon, failover.primary());
                    }
                    then.run();
                });
    }

    private void watch() {
        Runnable again = () -> daemon.after(2000, this::watch);
        askIfVacant(vacant -> {
            if (!vacant) {
                states = List.of();
                filling = Optional.empty();
                daemon.after(daemon.host.view().inTouch() ? 2000 : 250, this::watch);
                return;
            }
            IntPredicate doubtful = id -> daemon.host.view().primary() < 0 && isMissing(id);
            lookAtAll(
                    world,
                    daemon,
                    doubtful,
                    100,
                    reports -> {
                        List<State> now =
                                reports.values().stream()
                                        .filter(one -> !doubtful.test(one.backend()))
                                        .map(Report::state)
                                        .toList();
                        if (!now.equals(states)) {
                            states = now;
                            statesSince = world.now();
                        }
                        if (!replacing && hasSettled(reports)) {
                            filling = filling.or(() -> Optional.of(failoverForVacancy()));
                            replace(filling.orElseThrow(), lost, 2000, again);
                        } else {
                            daemon.after(250, this::watch);
                        }
                    });
        });
    }

    private boolean hasSettled(SortedMap<Integer, Report> reports) {
        boolean byRecord =
                world.plan.synchronous() != SynchronousMode.OFF
                        && world.mutant != Mutant.RESUMES_A_PRIMARY_WITHOUT_THE_RECORD;
        boolean allHaveBooted =
                byRecord
                        && daemon.lastPrimary.backend() < 0
                        && reports.values().stream().allMatch(one -> one.is(State.STANDBY));
        return lost >= 0
                || isHostMissing(reports)
                || allHaveBooted
                || world.now() - statesSince >= (byRecord ? 3000 : 6000);
    }

    private int formerPrimary() {
        int named = daemon.host.view().primary();
        return named >= 0 || lost >= 0 ? named : daemon.host.copy.record().primary();
    }

    private SimFailover failoverForVacancy() {
        SimFailover failover = failover(lost, formerPrimary(), true);
        boolean hurries =
                lost < 0
                        && world.plan.names().keySet().stream()
                                .allMatch(id -> daemon.host.view().isAttached(id) || isMissing(id));
        return hurries ? failover.inAHurry() : failover;
    }

    private boolean isMissing(int backend) {
        return daemon.host.copy.record().isInUse() && !world.cluster.isHostAlive(daemon, backend);
    }

    private boolean isHostMissing(SortedMap<Integer, Report> reports) {
        ClusterView view = daemon.host.view();
        return reports.values().stream()
                .filter(one -> one.is(State.UNKNOWN))
                .map(Report::backend)
                .anyMatch(id -> isMissing(id) && (view.primary() >= 0 || !view.isAttached(id)));
    }

    private void askIfVacant(Consumer<Boolean> then) {
        ClusterView view = daemon.host.view();
        if (!world.cluster.leads(daemon) || !view.inTouch()) {
            lost = -1;
            vacancy = "";
            if (view.primary() >= 0 && world.plan.maxLoss() >= 0) {
                daemon.look(view.primary(), _ -> {});
            }
            then.accept(false);
        } else if (replacing || switching || view.primary() < 0) {
            then.accept(!replacing && !switching);
        } else {
            daemon.look(
                    view.primary(),
                    primary -> {
                        if (primary.is(State.PRIMARY)) {
                            lost = -1;
                            vacancy = "";
                        }
                        boolean isLostAlone =
                                primary.is(State.UNKNOWN)
                                        && view.attached().size() == 1
                                        && daemon.host.copy.record().isInUse();
                        then.accept(primary.is(State.STANDBY) || isLostAlone);
                    });
        }
    }

    static void lookAtAll(
            World world, SimDaemon daemon, Consumer<SortedMap<Integer, Report>> then) {
        lookAtAll(world, daemon, _ -> false, 0, then);
    }

    /// @param grace how many milliseconds longer than for the others it waits for the doubtful backends
    static void lookAtAll(
            World world,
            SimDaemon daemon,
            IntPredicate doubtful,
            long grace,
            Consumer<SortedMap<Integer, Report>> then) {
        SortedMap<Integer, Report> reports = new TreeMap<>();
        List<Integer> awaited =
                world.plan.names().keySet().stream().filter(id -> !doubtful.test(id)).toList();
        boolean[] over = {false};
        Runnable end =
                () -> {
                    if (!over[0]) {
                        over[0] = true;
                        SortedMap<Integer, Report> all = new TreeMap<>(reports);
                        world.plan
                                .names()
                                .keySet()
                                .forEach(id -> all.putIfAbsent(id, Report.unknown(id)));
                        then.accept(all);
                    }
                };
        for (SimPostgres database : world.databases) {
            daemon.look(
                    database.id,
                    report -> {
                        reports.put(database.id, report);
                        if (reports.size() == world.plan.size()) {
                            end.run();
                        } else if (reports.keySet().containsAll(awaited)) {
                            daemon.after(grace, end);
                        }
                    });
        }
    }
}
