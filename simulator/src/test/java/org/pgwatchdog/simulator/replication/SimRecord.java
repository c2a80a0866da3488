package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.pgwatchdog.replication.rules.SynchronousMode;

/// Reads and writes the cluster record by the real rules of [RecordCopy], as `RecordStore` does. Every host is a member.
final class SimRecord {
    private static final long LIMIT = 2000;
    private static final int ATTEMPTS = 4;

    /// When the kernel writes a file that was not flushed.
    private static final long WRITE_BACK = 30_000;

    private final World world;
    private final SimDaemon daemon;
    private final int members;
    private long round;

    SimRecord(World world, SimDaemon daemon) {
        this.world = world;
        this.daemon = daemon;
        this.members = world.hosts.size();
    }

    void read(Consumer<ClusterRecord> then) {
        if (world.plan.synchronous() == SynchronousMode.OFF) {
            then.accept(ClusterRecord.NONE);
            return;
        }
        ask(
                RecordCopy.READ,
                some -> RecordCopy.latest(some, members).isPresent(),
                answers -> {
                    RecordCopy.latest(answers, members)
                            .map(latest -> RecordCopy.proposal(latest.accepted(), latest.record()))
                            .ifPresent(repair -> ask(repair, _ -> true, _ -> {}));
                    then.accept(RecordCopy.assumed(answers, members));
                });
    }

    /// Applies a change to the latest record, and repeats that if another writer came first.
    void update(UnaryOperator<ClusterRecord> change, Consumer<Boolean> then) {
        read(current -> update(change, current, ATTEMPTS, then));
    }

    private void update(
            UnaryOperator<ClusterRecord> change,
            ClusterRecord current,
            int attempts,
            Consumer<Boolean> then) {
        boolean done = !current.isUnknown() && change.apply(current).equals(current);
        if (done || attempts == 0) {
            then.accept(done);
        } else {
            replace(
                    current,
                    change.apply(current),
                    result -> update(change, result, attempts - 1, then));
        }
    }

    void replace(ClusterRecord expected, ClusterRecord next, Consumer<ClusterRecord> then) {
        round = Math.max(round, daemon.host.copy.promised().round()) + 1;
        var ballot = new RecordCopy.Ballot(round, world.chance.below(Integer.MAX_VALUE));
        granted(
                RecordCopy.promise(ballot, next),
                some -> RecordCopy.latest(some, members).isPresent(),
                promises -> {
                    Optional<RecordCopy> latest = RecordCopy.latest(promises, members);
                    if (latest.isEmpty()) {
                        then.accept(ClusterRecord.UNKNOWN);
                        return;
                    }
                    ClusterRecord current = latest.get().record();
                    boolean matches =
                            current.equals(expected)
                                    || (world.mutant == Mutant.WRITES_THE_RECORD_WITHOUT_COMPARISON
                                            && !expected.isUnknown());
                    propose(ballot, matches ? next : current, then);
                });
    }

    private void propose(
            RecordCopy.Ballot ballot, ClusterRecord result, Consumer<ClusterRecord> then) {
        RecordCopy request = RecordCopy.proposal(ballot, result);
        if (world.mutant == Mutant.STORES_THE_RECORD_ON_ONE_HOST && !daemon.host.copy.isBlank()) {
            daemon.host.copy = daemon.host.copy.after(request);
            then.accept(result);
            return;
        }
        Predicate<List<RecordCopy>> enough = some -> RecordCopy.isMajority(some.size(), members);
        if (world.mutant == Mutant.ACTS_BEFORE_A_MAJORITY_HAS_STORED_THE_RECORD) {
            ask(request, _ -> true, _ -> {});
            then.accept(result);
            return;
        }
        granted(
                request,
                enough,
                answers -> then.accept(enough.test(answers) ? result : ClusterRecord.UNKNOWN));
    }

    private void granted(
            RecordCopy request,
            Predicate<List<RecordCopy>> enough,
            Consumer<List<RecordCopy>> then) {
        ask(
                request,
                some -> !some.getLast().grants(request) || enough.test(some),
                answers -> {
                    answers.forEach(one -> round = Math.max(round, one.promised().round()));
                    then.accept(answers.stream().filter(one -> one.grants(request)).toList());
                });
    }

    /// Requests and answers are delayed or lost independently.
    private void ask(
            RecordCopy request, Predicate<List<RecordCopy>> done, Consumer<List<RecordCopy>> then) {
        List<RecordCopy> answers = new ArrayList<>();
        boolean[] over = {false};
        Runnable end =
                () -> {
                    if (!over[0]) {
                        over[0] = true;
                        then.accept(List.copyOf(answers));
                    }
                };
        daemon.after(LIMIT, end);
        Consumer<RecordCopy> arrival =
                answer -> {
                    answers.add(answer);
                    if (done.test(answers)) {
                        end.run();
                    }
                };
        for (SimHost target : world.hosts) {
            target.daemon
                    .filter(_ -> daemon.getsThrough(target))
                    .filter(_ -> request.isBlank() || world.now() >= target.losesProposalsUntil)
                    .ifPresent(member ->
                            member.after(world.latency(), () -> answer(target, request, arrival)));
        }
    }

    private void answer(SimHost target, RecordCopy request, Consumer<RecordCopy> arrival) {
        RecordCopy stored = target.copy.after(request);
        target.copy = stored;
        if (world.mutant == Mutant.LOSES_THE_RECORD_IN_A_POWER_FAILURE) {
            world.after(
                    WRITE_BACK,
                    () ->
                            target.writtenBack =
                                    target.copy.equals(stored) ? stored : target.writtenBack);
        }
        if (daemon.getsThrough(target)) {
            daemon.after(world.latency(), () -> arrival.accept(stored));
        }
    }
}
