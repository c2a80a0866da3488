package org.pgwatchdog.simulator.replication;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.pgwatchdog.replication.membership.Members;

/// The end of an [OperatorRun], when all hosts run and the network is whole. Two clusters must be reported, and an operator who does only
/// what the messages say must get one that serves clients. Times are milliseconds.
record OperatorRepair(MemberRun members) {
    static final String UNREPORTED_CONFLICT = "two primaries accept writes, and no node reports it";
    static final String STUCK = "the advice does not lead to a cluster that serves clients";

    /// After this time without a majority, `status` advises `force-quorum`.
    private static final long LASTING_LOSS = 30_000;

    private static final long STABLE = 12_000;
    private static final long STEP = 1000;
    private static final int ROUNDS = 20;

    private World world() {
        return members.world;
    }

    void run() {
        for (int round = 0; !becomesWell(); round++) {
            if (world().ledger.backupAnnounced && world().ledger.backupAdvised) {
                world().log("the operator restores a backup, which is not simulated");
                return;
            }
            if (round == ROUNDS) {
                throw new Checker.Complaint(STUCK, problem().orElse("it is not stable"));
            }
            // The former primary of a switchover has also acknowledged a commit recently.
            List<SimPostgres> writers =
                    world().ledger.writers(2 * STEP).stream()
                            .filter(SimPostgres::isPrimary)
                            .toList();
            if (writers.size() > 1 && !isConflictReported()) {
                throw new Checker.Complaint(
                        UNREPORTED_CONFLICT,
                        writers.stream().map(one -> one.id).toList().toString());
            }
            world().log("the operator reads the status: " + problem().orElse("it is not stable"));
            if (!stopSecondCluster()) {
                followAdvice();
            }
        }
    }

    private boolean becomesWell() {
        long start = world().now();
        for (long unwellAt = start; world().now() - unwellAt < STABLE; members.run.pass(STEP)) {
            unwellAt = problem().isPresent() ? world().now() : unwellAt;
            if (unwellAt - start > LASTING_LOSS) {
                return false;
            }
        }
        return true;
    }

    private Optional<String> problem() {
        List<SimPostgres> writers = world().ledger.writers(2 * STEP);
        if (writers.size() != 1) {
            return Optional.of(
                    writers.size()
                            + " servers acknowledge commits: "
                            + world().cluster.leader().map(SimDaemon::vacancy).orElse("no leader"));
        }
        SimPostgres primary = writers.getFirst();
        if (world().cluster
                .leader()
                .filter(one -> world().cluster.pools.get(one.host.id).primary == primary.id)
                .isEmpty()) {
            return Optional.of("the leader's Pgpool-II does not use backend " + primary.id);
        }
        return operators().stream()
                .map(SimOperator::daemon)
                .filter(one ->
                        one.host.id != primary.id
                                && isInClusterOf(primary, one.host)
                                && !world().databases.get(one.host.id).streamsFrom(primary.id))
                .map(one -> "backend " + one.host.id + " does not follow: " + one.trouble)
                .findFirst();
    }

    /// A former member keeps waiting if all hosts that it knows have stopped, because nobody can tell it. It must only have no leader.
    private static boolean isInClusterOf(SimPostgres primary, SimHost host) {
        Members serving = primary.host.members;
        return !serving.isStored()
                || host.view().inTouch()
                || (serving.has(host.id) && !serving.conflictsWith(host.members));
    }

    private List<SimOperator> operators() {
        return world().hosts.stream()
                .flatMap(host -> host.daemon.stream())
                .map(daemon -> new SimOperator(members, daemon))
                .toList();
    }

    private boolean isConflictReported() {
        return world().story.stream().anyMatch(line -> line.contains("now separate clusters"));
    }

    /// The report of a conflict says to stop either cluster.
    private boolean stopSecondCluster() {
        List<SimHost> running = operators().stream().map(one -> one.daemon().host).toList();
        if (running.isEmpty() || !isConflictReported()) {
            return false;
        }
        Members chosen = world().chance.pick(running).members;
        List<SimHost> others =
                running.stream()
                        .filter(host ->
                                host.members.conflictsWith(chosen)
                                        || Collections.disjoint(idsOf(host.members), idsOf(chosen)))
                        .toList();
        for (SimHost host : others) {
            world().log("OPERATOR stops host " + host.id);
            MemberRun.retire(world(), world().databases.get(host.id));
        }
        return !others.isEmpty();
    }

    private List<Integer> idsOf(Members known) {
        return known.isStored()
                ? known.ids(_ -> true)
                : IntStream.range(0, world().founders).boxed().toList();
    }

    /// The quorum is forced only if no other advice has helped, and no host has a leader.
    private void followAdvice() {
        boolean helped = false;
        for (SimOperator operator : operators()) {
            helped |= operator.daemon().isAlive() && new AdviceFollower(operator).follow();
        }
        if (!helped && world().hosts.stream().noneMatch(host -> host.view().inTouch())) {
            List<SimOperator> operators = operators();
            if (!operators.isEmpty()) {
                boolean _ = new AdviceFollower(world().chance.pick(operators)).force();
            }
        }
    }
}
