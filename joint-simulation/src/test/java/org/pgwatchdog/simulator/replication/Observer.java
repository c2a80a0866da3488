package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.report.Circumstances;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.SynchronousSet;
import org.pgwatchdog.replication.rules.Upkeep;
import org.pgwatchdog.replication.rules.WalBound;

/// Tells the [Checker] and the story of one run what the daemons decide.
final class Observer {
    /// For each failover, a planner that gets the same input, except that its record has no WAL bound.
    private final Map<Succession, Succession> unbounded = new HashMap<>();

    /// Whether the planner is running only for a prediction, which never waits.
    private boolean predicts;

    List<Hook> hooks() {
        return List.of(
                Hook.before("rules.Rehearsal.forecast", _ -> predicts = true),
                Hook.after("rules.Rehearsal.forecast", _ -> predicts = false),
                mirror("catchUpFailed", (twin, _) -> twin.catchUpFailed()),
                mirror(
                        "continueAfter",
                        (twin, call) -> {
                            Succession earlier = call.argument(Succession.class);
                            twin.continueAfter(unbounded.getOrDefault(earlier, earlier));
                        }),
                mirror("decide", Observer::failoverStep),
                Hook.before(
                        "epoch.FullRecord.withEpochs",
                        call ->
                                call.change(
                                        Boolean.class,
                                        supported -> supported && !call.daemon.world.lacksEpochs)),
                Hook.before("Failover.orderPromotion", Observer::promotionOrdered),
                Hook.after("rules.Upkeep.next", Observer::upkeepStep),
                Hook.after("rules.SynchronousSet.next", Observer::synchronousStep));
    }

    private Hook mirror(String method, BiConsumer<Succession, HookedCall> action) {
        return Hook.after(
                "rules.Succession." + method,
                call -> {
                    if (!predicts) {
                        action.accept(
                                unbounded.computeIfAbsent(
                                        (Succession) call.target, _ -> newTwin(call)),
                                call);
                    }
                });
    }

    private static Succession newTwin(HookedCall call) {
        Map<Integer, String> names = call.daemon.world.plan.names();
        Map<?, ?> known = call.field("names", Map.class);
        names.keySet().removeIf(id -> !known.containsKey(id));
        return new Succession(
                names,
                call.field("wish", Succession.Wish.class),
                call.field("limits", FailoverLimits.class));
    }

    private static Circumstances withoutBound(Circumstances real) {
        var none = new WalBound(real.record().bound().systemId(), WalBound.NONE.confirmed(), 0);
        return new Circumstances(
                real.planned(),
                real.keepsWalOfVoters(),
                real.unfenced(),
                real.maintenance(),
                real.lastPrimary(),
                real.lastPrimaryIsCertain(),
                real.missedWrites(),
                real.record().with(none, Set.of()),
                real.promotions(),
                real.admitted(),
                real.besideLeader());
    }

    private static void failoverStep(Succession twin, HookedCall call) {
        World world = call.daemon.world;
        var step = (Succession.Step) call.result;
        call.daemon.log("for " + call.field("wish", Succession.Wish.class).lost() + ": " + step);
        if (world.checker.expectsNoAlarm()) {
            world.checker.requireSameStep(
                    step,
                    twin.decide(
                            call.argument(Duration.class),
                            call.argument(ClusterView.class),
                            call.reports(),
                            withoutBound(call.argument(Circumstances.class))));
        }
        if (step instanceof Succession.Step.CutOff || step instanceof Succession.Step.Promote) {
            world.faults.failoverUnderWay();
        }
    }

    private static void promotionOrdered(HookedCall call) {
        Map<?, ?> reports = call.field("reports", Map.class);
        var wish =
                Internals.field(
                        call.field("succession", Succession.class), "wish", Succession.Wish.class);
        boolean isSilent = reports.get(wish.lost()) instanceof Report lost && !lost.answers();
        call.daemon.world.availability.orderedEpoch = call.field("epoch", Epoch.class);
        for (Object one : reports.values()) {
            if (one instanceof Report seen && seen.is(Report.State.STANDBY)) {
                call.daemon.world.checker.comparedAsStandby(seen.backend());
            }
        }
        call.daemon.world.checker.ordersPromotion(
                (Report) reports.get(call.argument(Integer.class)),
                isSilent && wish.lastPrimary().backend() == wish.lost()
                        ? wish.lastPrimary()
                        : Report.unknown(-1));
    }

    private static void upkeepStep(HookedCall call) {
        Checker checker = call.daemon.world.checker;
        Report own = call.argument(Report.class);
        call.daemon.trouble = ((Upkeep) call.target).trouble();
        checker.reported(own.backend(), call.daemon.trouble);
        var step = (Upkeep.Step) call.result;
        call.daemon.acts = step != Upkeep.Step.REST;
        if (call.daemon.acts) {
            call.daemon.log(
                    step
                            + " as "
                            + own.state()
                            + " at record "
                            + own.position().offset() / Branch.RECORD_BYTES
                            + " of timeline "
                            + own.timeline());
        }
        if (step == Upkeep.Step.START || step == Upkeep.Step.START_HELD_BACK) {
            checker.startedByKeeper(own.backend());
        } else if (step == Upkeep.Step.ATTACH) {
            checker.keeperAsksToAttach(own.backend());
        }
    }

    private static void synchronousStep(HookedCall call) {
        call.daemon.world.checker.reported(
                call.daemon.host.id, ((SynchronousSet) call.target).senders().warning());
        if (call.result instanceof SynchronousSet.Step.Configure step) {
            call.daemon.log(step.toString());
        }
    }
}
