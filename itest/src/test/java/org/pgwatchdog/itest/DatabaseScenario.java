package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.ClusterSlot;
import org.pgwatchdog.itest.cluster.DatabaseCluster;
import org.pgwatchdog.itest.cluster.Measurements;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.database.DatabaseTrio;
import org.pgwatchdog.itest.database.FailoverLog;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.database.WriteProbe;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;

/// What scenarios with replicated databases have in common: a cluster in which every pool serves all
/// three databases before each of them, and words for what pools and operators see afterwards.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(providers = OneByOne.class)
@ExtendWith(SharedClusters.class)
@RunsDatabases
class DatabaseScenario implements ClusterScenario {

    static final Set<Integer> ALL = DatabaseCluster.ALL;
    static final Duration FAILOVER = DatabaseCluster.FAILOVER;
    static final Duration ORDER = DatabaseCluster.ORDER;
    static final Duration RECOVERY = DatabaseCluster.RECOVERY;

    /// How long nothing must happen for nothing to be going to happen: two health checks and more.
    static final Duration QUIET = Duration.ofSeconds(7);

    @Parameter DatabaseVariant variant;

    RunningCluster cluster;
    DatabaseCluster databases;
    DatabaseTrio trio;
    private @Nullable ClusterSlot slot;
    private int logged;

    /// The cluster this class wants.
    ClusterPlan plan() {
        return variant.plan();
    }

    @BeforeEach
    void startHealthy() {
        if (slot == null) {
            slot = SharedClusters.take(plan());
        }
        cluster = slot.healthy(plan(), variant.leader());
        trio = cluster.trio();
        databases = new DatabaseCluster(cluster);
        databases.repair();
        logged = trio.operator().failoverLog().entries().size();
    }

    /// Runs a pcp program that must be obeyed; again if it meets the moment after a failover in which pgpool hangs
    /// up on everybody, or one of 3.4 that is still busy with the last order.
    static void order(ClusterNode node, String program, String... options) {
        order(() -> node.pcp(DatabaseCluster.PCP, program, options));
    }

    private static void order(Supplier<Command> order) {
        Command command = order.get();
        long end = System.nanoTime() + ORDER.toNanos();
        boolean wasBusy = false;
        while (isBusy(command) && System.nanoTime() - end < 0) {
            wasBusy = true;
            command = order.get();
        }
        if (wasBusy && command.errors().contains("UnknownError")) {
            // 3.4 had done it although it said that it was busy, and does not do it twice.
            return;
        }
        assertThat(command.output() + command.errors())
                .as("%s", command.words())
                .contains("Command Successful");
    }

    private static boolean isBusy(Command command) {
        String said = command.output() + command.errors();
        return said.contains("unable to read data from socket") || said.contains("BackendError");
    }

    /// What the scripts have done since this scenario began.
    FailoverLog failoverLog() {
        return trio.operator().failoverLog().from(logged);
    }

    /// Waits until writes succeed again and records how long they did not.
    void awaitWrites(WriteProbe probe, String fault) {
        awaitWrites(probe, fault, FAILOVER);
    }

    void awaitWrites(WriteProbe probe, String fault, Duration patience) {
        Duration outage = DatabaseCluster.awaitWrites(probe, patience);
        Measurements.recordWrites(variant.toString(), fault, outage);
    }

    /// Kills a standby: all pools go on without it, its failover command runs once, and nobody is promoted.
    ///
    /// @return what the scripts have done
    FailoverLog killAStandby() {
        int primary = trio.primary().id();
        PostgresServer dead = aStandby();
        dead.kill();

        awaitPools(cluster.nodes(), primary, allBut(dead.id()), FAILOVER);
        cluster.awaitClients();
        FailoverLog log = failoverLog();
        assertThat(log.of("failover", dead.id())).as(log.toString()).hasSize(1);
        assertThat(log.of("promoted")).isEmpty();
        return log;
    }

    /// Detaches a standby and attaches it again by an order to each pool in turn: all pools follow, and the operator's
    /// commands run once for each order.
    void detachAndAttachAtEachPool() {
        int standby = aStandby().id();
        for (ClusterNode node : cluster.nodes()) {
            detachAndAttach(
                    standby, program -> node.pcp(DatabaseCluster.PCP, program, "-n" + standby));
        }
        FailoverLog log = failoverLog();
        int rounds = cluster.nodes().size();
        assertThat(log.of("failover", standby)).as(log.toString()).hasSize(rounds);
        assertThat(log.of("failback", standby)).as(log.toString()).hasSize(rounds);
        assertThat(log.of("promoted")).isEmpty();
    }

    private void detachAndAttach(int standby, Function<String, Command> pcp) {
        int primary = trio.primary().id();
        order(() -> pcp.apply("pcp_detach_node"));
        awaitPools(cluster.nodes(), primary, allBut(standby), ORDER);
        order(() -> pcp.apply("pcp_attach_node"));
        awaitPools(cluster.nodes(), primary, ALL, ORDER);
    }

    /// Asks our daemons with the pcp tools of the pools' release: they know the backends as the pool beside them
    /// does, and obey.
    void askAndOrderOurDaemons() {
        int standby = aStandby().id();
        for (ClusterNode node : cluster.nodesOf(NodeKind.JAVA)) {
            assertThat(answer(node.watchdogPcp(DatabaseCluster.PCP, "pcp_node_count")))
                    .isEqualTo(String.valueOf(ALL.size()));
            for (int id : ALL) {
                assertThat(
                                backend(
                                        node.watchdogPcp(
                                                DatabaseCluster.PCP, "pcp_node_info", "-n" + id)))
                        .isEqualTo(
                                backend(node.pcp(DatabaseCluster.PCP, "pcp_node_info", "-n" + id)));
            }
            assertThat(answer(node.watchdogPcp(DatabaseCluster.PCP, "pcp_watchdog_info")))
                    .contains(node.host().address());
            detachAndAttach(
                    standby,
                    program -> node.watchdogPcp(DatabaseCluster.PCP, program, "-n" + standby));
        }
    }

    private static String answer(Command command) {
        assertThat(command.succeeded()).as("%s", command).isTrue();
        return command.output().strip();
    }

    /// Host and port of a backend, how many values there are, and in relay mode the words for its status and role. The
    /// others change by themselves.
    private List<String> backend(Command command) {
        String[] values = answer(command).split(" ");
        String words =
                Stream.of(values)
                        .filter(_ -> variant.mode() == BridgeMode.RELAY)
                        .filter(value -> value.matches("up|waiting|down|unknown|primary|standby"))
                        .map(value -> value.equals("waiting") ? "up" : value)
                        .collect(Collectors.joining(" "));
        return List.of(values[0], values[1], values.length + " values", words);
    }

    /// A node that does not lead; in a mixed cluster one of the other kind than the leader.
    ClusterNode standbyUnlikeLeader() {
        ClusterNode leader = cluster.leader();
        List<ClusterNode> standbys = cluster.nodesBut(leader);
        return standbys.stream()
                .filter(node -> node.kind() != leader.kind())
                .findFirst()
                .orElse(standbys.getFirst());
    }

    /// Kills a standby and has it copied anew and attached by one order to a pool.
    void recoverAStandbyAt(ClusterNode ordered) {
        assumeThat(DatabaseTrio.canRecover()).as("Debian's postgresql-15-pgpool2").isTrue();
        int primary = trio.primary().id();
        PostgresServer lost = aStandby();
        lost.kill();
        awaitPools(cluster.nodes(), primary, allBut(lost.id()), FAILOVER);
        lost.powerOn();

        Command command = ordered.pcp(RECOVERY, "pcp_recovery_node", "-n" + lost.id());

        assertThat(command.output() + command.errors()).contains("Command Successful");
        awaitPools(cluster.nodes(), primary, ALL, ORDER);
        // Attached as soon as it takes connections, it may begin to stream a moment later.
        Await.untilTrue(lost + " streams", ORDER, () -> trio.isStreaming(lost));
        assertThat(failoverLog().of("failover", lost.id())).hasSize(1);
        assertThat(failoverLog().of("recovery", lost.id())).hasSize(1);
        assertThat(failoverLog().of("promoted")).isEmpty();
    }

    void awaitPools(List<ClusterNode> nodes, int primary, Set<Integer> attached, Duration limit) {
        databases.awaitPools(nodes, primary, attached, limit);
    }

    static Set<Integer> allBut(int id) {
        return DatabaseCluster.allBut(id);
    }

    /// The standby database with the smallest id: the one pools promote when the primary is gone.
    PostgresServer aStandby() {
        return trio.standbys().getFirst();
    }

    /// A cluster with a plan of this class's own is of no use to others.
    @AfterParameterizedClassInvocation
    void giveClusterBack() {
        try {
            if (slot != null && plan().equals(variant.plan())) {
                SharedClusters.giveBack(plan(), slot);
            } else if (slot != null) {
                slot.close();
            }
        } finally {
            slot = null;
        }
    }

    @Override
    public ClusterSlot slot() {
        return slot == null ? new ClusterSlot() : slot;
    }

    @Override
    public String label() {
        return variant.toString().replace(' ', '-');
    }
}
