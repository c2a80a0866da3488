package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.PoolRole;

/// The bridge between one process and its pgpool. It checks the databases, asks for failovers and repeats unanswered
/// requests, carries out decisions, and copies the leader's backend status.
final class SimBridge {
    /// The interval between two checks of the databases.
    private static final Duration CHECK_MIN = Duration.ofMillis(700);

    static final Duration CHECK_MAX = Duration.ofMillis(1500);

    /// The interval after which an unfulfilled request is repeated.
    private static final Duration REPEAT_MIN = Duration.ofSeconds(2);

    static final Duration REPEAT_MAX = Duration.ofSeconds(7);

    /// Time limit for the answer to a request: the time-out of a forwarded request, plus a margin.
    private static final Duration ANSWER_MAX = Duration.ofSeconds(12);

    private final NodeLife life;
    private final SimCluster cluster;
    private final SimPool pool;
    private final FailoverCommands commands;
    private final Prng prng;
    private final TreeMap<Long, FailoverRequest> asked = new TreeMap<>();
    private final TreeSet<Integer> quarantined = new TreeSet<>();
    private final long[] nextRequest = new long[SimDatabases.COUNT];
    private PoolRole role = PoolRole.ALONE;
    private long lastTicket;

    SimBridge(NodeLife life, SimCluster cluster) {
        this.life = life;
        this.cluster = cluster;
        this.pool = cluster.pool(life.host);
        this.commands = new FailoverCommands(life, cluster);
        this.prng = life.prng;
    }

    void begin() {
        report();
        sleep();
    }

    void abandon() {
        commands.abandon(life.host.powered());
    }

    boolean isBusy() {
        return commands.isBusy() || !asked.isEmpty();
    }

    /// Sends an operator's order, which needs neither quorum nor consensus.
    void order(FailoverKind kind, int database) {
        submit(new FailoverRequest(kind, FailoverRequest.CONFIRMED, List.of(database)));
    }

    // Checks.

    private void sleep() {
        Duration pause = prng.between(CHECK_MIN, CHECK_MAX);
        life.at(cluster.timeline.now() + pause.toNanos(), this::check);
    }

    private void check() {
        for (int database = 0; database < SimDatabases.COUNT; database++) {
            if (!pool.isDown(database)) {
                check(database);
            }
        }
        if (role == PoolRole.LEADER && !commands.isBusy()) {
            findPrimary();
        }
        sleep();
    }

    private void check(int database) {
        long now = cluster.timeline.now();
        if (cluster.databases.reaches(life.host, database)
                && cluster.primaries.answers(life.host, database)) {
            if (quarantined.remove(database)) {
                report();
            }
        } else if (now >= nextRequest[database]) {
            nextRequest[database] = now + prng.between(REPEAT_MIN, REPEAT_MAX).toNanos();
            submit(new FailoverRequest(FailoverKind.DEGENERATE, 0, List.of(database)));
        }
    }

    /// Corrects the primary if the leader has taken over an outdated backend status.
    private void findPrimary() {
        int primary = cluster.databases.primary();
        boolean changed =
                pool.book().primaryNodeId() != primary
                        && !pool.isDown(primary)
                        && cluster.databases.reaches(life.host, primary);
        if (changed) {
            pool.primary(primary);
            report();
        }
    }

    private void report() {
        life.offer(new Event.BackendsReported(pool.book(), List.copyOf(quarantined)));
    }

    private void submit(FailoverRequest request) {
        long ticket = ++lastTicket;
        asked.put(ticket, request);
        cluster.databaseChecker.requested(life.host, request);
        life.offer(new Event.FailoverWanted(ticket, request, "simulated"));
        cluster.timeline.after(ANSWER_MAX, () -> requireAnswer(ticket));
    }

    private void requireAnswer(long ticket) {
        if (!life.isCurrent() || !asked.containsKey(ticket)) {
            return;
        }
        if (life.host.frozen() || life.isStopping()) {
            cluster.timeline.after(ANSWER_MAX, () -> requireAnswer(ticket));
            return;
        }
        throw Violation.liveness(
                "n%d has not answered %s for %d s"
                        .formatted(life.host.id(), asked.get(ticket), ANSWER_MAX.toSeconds()));
    }

    // Effects of the core.

    void answered(long ticket, FailoverResult result) {
        FailoverRequest request = asked.remove(ticket);
        if (request == null) {
            throw Violation.safety(life.host + " answers wish " + ticket + " unasked");
        }
        boolean alone =
                result == FailoverResult.NO_QUORUM || result == FailoverResult.CONSENSUS_MAY_FAIL;
        if (alone && request.kind() == FailoverKind.DEGENERATE) {
            quarantined.addAll(request.backendIds());
            report();
        }
    }

    void roleChanged(PoolRole now, Optional<BackendStatuses> known) {
        if (now == role || (now != PoolRole.ALONE && role != PoolRole.ALONE)) {
            throw Violation.safety(life.host + " goes from " + role + " to " + now);
        }
        role = now;
        cluster.databaseChecker.witnesses.leads(life, now == PoolRole.LEADER);
        if (role == PoolRole.LEADER) {
            known.ifPresent(pool::take);
            report();
        } else {
            commands.dismiss();
            cluster.databaseChecker.dismissed(life);
        }
        resubmit();
    }

    void sync(BackendStatuses statuses) {
        if (role == PoolRole.ALONE) {
            throw Violation.safety(life.host + " copies a book as " + role);
        }
        pool.take(statuses);
        cluster.databaseChecker.witnesses.copied(life, statuses);
        report();
    }

    void run(FailoverOperation operation, Optional<Duration> resume) {
        if (role != PoolRole.LEADER) {
            throw Violation.safety(life.host + " begins " + operation + " as " + role);
        }
        cluster.databaseChecker.decided(life, operation, resume.isPresent());
        commands.run(operation, resume);
    }

    void resubmit() {
        for (int database : List.copyOf(quarantined)) {
            submit(
                    new FailoverRequest(
                            FailoverKind.DEGENERATE, FailoverRequest.UPDATE, List.of(database)));
        }
    }
}
