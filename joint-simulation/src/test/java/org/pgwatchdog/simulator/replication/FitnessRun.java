package org.pgwatchdog.simulator.replication;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.fitness.Handover;

/// A run of the joint simulation in which hosts have [Defect]s. They come and go during the faults, and some remain. The roles must
/// then settle on hosts that serve clients, and a prediction of "ready" must come true. Times are milliseconds.
final class FitnessRun {
    static final String UNFIT_HOLDER = "a role does not reach a fit host";
    static final String RESTLESS_ROLE = "a role moves without a benefit";
    static final String FALSE_PREDICTION = "clients are not served after \"ready\"";

    private static final long FAULTS = 40_000;
    private static final long STEP = 1000;

    /// The only fit host may have handed the role over just before its defect ended.
    private static final long SETTLING = Handover.COOLDOWN.toMillis() + 120_000;

    /// Longer than a holder waits before a handover, and between two attempts.
    private static final long QUIET = 35_000;

    private static final long FAILOVER = 45_000;

    final JointRun run;
    final World world;

    /// Whether the primary's host was lost after a prediction of "ready".
    boolean testedPrediction;

    /// Whether a role had to move after the faults.
    boolean testedHandover;

    FitnessRun(World world) {
        this.world = world;
        this.run = new JointRun(world);
        world.hasFindings = true;
        world.slotsOnStandbys = true;
    }

    /// Plays the run to its end, and returns the complaint if there is one.
    Optional<String> run() {
        return run.run(() -> {
            world.faults.begin(FAULTS);
            for (long time = 0; time < FAULTS; time += FAULTS / 4) {
                addDefect(world.chance.between(1000, (int) (FAULTS - time)));
                run.pass(FAULTS / 4);
            }
            run.pass(Math.max(0, world.faults.endsAt() - world.now()) + STEP);
            run.awaitRecovery("before the lasting defects");
            if (run.mustWait()) {
                return;
            }
            for (int count = world.chance.between(1, 3); count > 0; count--) {
                addDefect(0);
            }
            requireFitHolders(QUIET);
            requireTruePrediction();
        });
    }

    /// @param length zero for a defect that lasts
    private void addDefect(long length) {
        SimPostgres database = world.chance.pick(world.databases);
        Defect defect = world.chance.pick(List.of(Defect.values()));
        if (defect != Defect.DISK_FULL || database.standby) {
            database.host.defects.add(defect);
            if (length > 0) {
                world.after(length, () -> database.host.defects.remove(defect));
            }
        }
    }

    /// Each role must reach a host that serves clients if there is a fit one, and stay there for this time. It may move only once.
    void requireFitHolders(long quiet) {
        long start = world.now();
        SimHost leader = run.leader();
        Branch timeline = primary().branch;
        boolean leaderMayMove = !leader.defects.servesAsLeader();
        boolean primaryMayMove = !primary().host.defects.servesAsPrimary();
        for (long unsettledAt = start; world.now() - unsettledAt < quiet; run.pass(STEP)) {
            SimHost next = run.cluster.leader().map(daemon -> daemon.host).orElse(leader);
            if (!next.equals(leader)) {
                requireBenefit(leaderMayMove && next.defects.servesAsLeader(), "the leadership");
                leader = next;
                leaderMayMove = false;
                unsettledAt = world.now();
            }
            if (run.cluster.primary() >= 0
                    && primary().isPrimary()
                    && !primary().branch.equals(timeline)) {
                requireBenefit(
                        primaryMayMove && primary().host.defects.servesAsPrimary(), "the primary");
                timeline = primary().branch;
                primaryMayMove = false;
                unsettledAt = world.now();
            }
            boolean leaderMustMove =
                    leaderMayMove
                            && world.databases.stream()
                                    .anyMatch(one -> one.host.defects.servesAsLeader());
            if (leaderMustMove || (primaryMayMove && hasFitStandby())) {
                unsettledAt = world.now();
            }
            if (unsettledAt - start > SETTLING) {
                throw new Checker.Complaint(
                        UNFIT_HOLDER, leaderMustMove ? "the leadership" : "the primary");
            }
        }
    }

    private void requireBenefit(boolean helps, String role) {
        testedHandover = true;
        if (!helps) {
            throw new Checker.Complaint(RESTLESS_ROLE, role + ", at " + world.now());
        }
    }

    private boolean hasFitStandby() {
        return world.databases.stream()
                .anyMatch(one ->
                        one.host.defects.isEmpty()
                                && run.cluster.isAttached(one.id)
                                && one.streamsFrom(run.cluster.primary()));
    }

    /// If any node predicts "ready", the primary's host is lost. One promotion must then be enough to serve the clients of both addresses.
    void requireTruePrediction() {
        testedPrediction =
                run.cluster.nodes().stream().anyMatch(node -> node.roles.forecast().isReady());
        if (testedPrediction) {
            SimPostgres lost = primary();
            int before = world.checker.promotions();
            world.log("FAULT host " + lost.id + " stays off after \"ready\"");
            world.faults.powerOff(lost);
            world.cluster.networkChanged();
            run.awaitService(FALSE_PREDICTION, FAILOVER);
            if (world.checker.promotions() > before + 1) {
                throw new Checker.Complaint(FALSE_PREDICTION, "a second promotion was needed");
            }
            world.faults.powerOn(lost);
        }
        world.hosts.forEach(host -> List.of(Defect.values()).forEach(host.defects::remove));
    }

    private SimPostgres primary() {
        return world.databases.get(run.cluster.primary());
    }
}
