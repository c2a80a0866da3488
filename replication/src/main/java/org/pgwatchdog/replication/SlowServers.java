package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Fitness;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.StepFailure;

/// Distinguishes a server that is only slow from one that has failed (docs/failover/replication.md, "A slow primary"). Thread-safe; the
/// methods block for a few seconds at most, unless they say otherwise.
///
/// A server is only slow if other hosts can connect to its port, and commits still pass from the primary to a standby. Neither
/// fact is enough alone: the kernel accepts connections for a frozen server, and replication continues behind a firewall that
/// blocks new connections.
public final class SlowServers {
    /// How long the leader can overrule the votes because the primary seems to be only slow. The voters may know more.
    private static final Duration OVERRULE_MAX = Duration.ofSeconds(20);

    /// How long an incident lasts after its last review. The nodes repeat their votes more often.
    private static final Duration INCIDENT = Duration.ofSeconds(40);

    private final ClusterServers databases;
    private final Cluster cluster;
    private TimeLimit incident = new TimeLimit(Duration.ZERO);
    private TimeLimit overruling = new TimeLimit(Duration.ZERO);

    /// The primary whose replacement the last review has approved; negative if there is none.
    private int approved = -1;

    SlowServers(ClusterServers databases, Cluster cluster) {

        this.databases = databases;
        this.cluster = cluster;
    }

    /// Begins to collect evidence, because a login has timed out. Returns at once.
    public void expectQuestion() {
        boolean _ = Task.tryRun("commit-test-request", 1, this::confirmingStandbys);
    }

    /// Whether this server, primary or standby, accepts connections from this host and takes part in the replication of commits.
    public boolean isOnlySlow(int backend) {
        Set<Integer> confirming = confirmingStandbys();
        boolean replicates =
                backend == cluster.view().primary()
                        ? !confirming.isEmpty()
                        : confirming.contains(backend);
        try {
            return replicates
                    && databases
                            .connector()
                            .tryPort(
                                    databases.plan().member(backend), BlockedPort.CONNECT_PATIENTLY)
                            .isEmpty();
        } catch (StepFailure _) {
            return false;
        }
    }

    /// Whether the node of this server reports a crash recovery or a shutdown that makes progress. That node then decides how long
    /// the cluster waits.
    public boolean isMakingProgress(int backend) {
        return databases.look(backend).details().measurements().steps().stream()
                .filter(step ->
                        step.is(LongStep.Kind.CRASH_RECOVERY) || step.is(LongStep.Kind.SHUTDOWN))
                .anyMatch(step -> !step.isStalled());
    }

    /// A node of an earlier release cannot perform the test, and a host that does not respond gives no evidence.
    private Set<Integer> confirmingStandbys() {
        int primary = cluster.view().primary();
        if (primary < 0) {
            return Set.of();
        }
        return Stream.of(
                        databases
                                .askNode(Order.of(Order.Kind.TEST_COMMITS, primary))
                                .text()
                                .split(",", -1))
                .filter(word -> word.matches("[0-9]{1,3}"))
                .map(Integer::valueOf)
                .collect(Collectors.toSet());
    }

    /// The leader's last check before it terminates a running primary against which a majority has voted.
    ///
    /// @param loginsFail whether this node has found that logins fail, however long it waits
    /// @return why the primary should stay; empty if it should be replaced
    public Optional<String> review(int primary, boolean loginsFail) {
        boolean mayOverrule = beginReview() && !loginsFail;
        Optional<String> objection = databases.repeatedFailovers().objection();
        if (objection.isEmpty()) {
            Task<Boolean> commits =
                    Task.start("review", () -> mayOverrule && !confirmingStandbys().isEmpty());
            List<Reply> others = tryPortFromOthers(primary);
            objection = whyNoSuccessor(others);
            if (objection.isEmpty() && isReachedByMost(others) && commits.join()) {
                objection =
                        Optional.of(
                                "it accepts connections from the other hosts, and its commits reach a standby");
            }
        }
        synchronized (this) {
            approved = objection.isEmpty() ? primary : -1;
        }
        return objection;
    }

    private synchronized boolean beginReview() {
        if (incident.spent()) {
            overruling = new TimeLimit(OVERRULE_MAX);
        }
        incident = new TimeLimit(INCIDENT);
        return !overruling.spent();
    }

    private List<Reply> tryPortFromOthers(int primary) {
        List<Integer> others =
                databases.plan().backends().stream().filter(id -> id != primary).toList();
        var pending = databases.postAll(others, id -> new Request.TryPort(id, primary), Terms.NONE);
        return ClusterServers.awaitAll(pending, Order.Kind.TRY_PORT.limit()).values().stream()
                .filter(Reply::succeeded)
                .toList();
    }

    private static boolean isReachedByMost(List<Reply> others) {
        return others.stream().filter(reply -> reply.text().isEmpty()).count() * 2 > others.size();
    }

    /// Names only obstacles that are certain. Whether the standbys have all commits is known when the primary has stopped.
    private Optional<String> whyNoSuccessor(List<Reply> others) {
        List<Report> reports = others.stream().map(Reply::report).toList();
        if (reports.stream().anyMatch(one -> one.is(Report.State.PRIMARY))) {
            return Optional.empty();
        }
        Report last = databases.lastPrimary();
        if (reports.stream()
                .noneMatch(one ->
                        one.is(Report.State.STANDBY) && Fitness.objection(one, last).isEmpty())) {
            return Optional.of("no standby that could be promoted is responding");
        }
        ClusterRecord record = databases.records().read();
        return record.isInUse() && record.standbys().isEmpty()
                ? Optional.of(
                        "it has committed without a synchronous standby, so no standby may be promoted")
                : Optional.empty();
    }

    /// A failover has replaced this primary. Returns at once.
    synchronized void replaced(int primary) {
        if (approved == primary && !incident.spent()) {
            databases.repeatedFailovers().countEverywhere();
        }
        approved = -1;
        incident = new TimeLimit(Duration.ZERO);
    }
}
