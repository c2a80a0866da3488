package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.ClusterSlot;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;

/// The second stage of an online recovery among three nodes of ours: the pools that do not recover let
/// nobody in, by the packet filter of docs/pgpool/online-recovery.md.
@RequiresHosts
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(providers = OneByOne.class)
class HeldClientsIT implements ClusterScenario {
    private static final String TABLE = "inet pgwatchdog_recovery";
    private static final String OPEN = "add table %1$s; delete table %1$s".formatted(TABLE);
    private static final String SHUT =
            OPEN
                    + "; add table %1$s; add chain %1$s input { type filter hook input priority filter; }; "
                            .formatted(TABLE)
                    + "add rule %s input iif != lo tcp dport %d tcp flags & (syn | ack) == syn drop"
                            .formatted(TABLE, ClusterNode.PGPOOL_PORT);

    /// So long that `begin` has to wait, however slow the machine is.
    private static final int SESSION_SECONDS = 15;

    private final ClusterSlot slot = new ClusterSlot();
    private String label = "";

    @AfterEach
    void close() {
        slot.close();
    }

    static IntStream protocols() {
        return TestEnvironment.isNight() ? IntStream.of(3, 4) : IntStream.of(4);
    }

    @ParameterizedTest(name = "watchdog_protocol = {0}")
    @MethodSource("protocols")
    void theOtherPoolsHaveNoClientsBetweenBeginAndEnd(int protocol) {
        label = "held-clients-" + protocol;
        RunningCluster cluster = slot.healthy(plan(protocol), NodeKind.JAVA);
        JavaNode recovering = (JavaNode) cluster.leader();
        List<ClusterNode> others = cluster.nodesBut(recovering);
        Process session = cluster.client(others.getFirst().host().address()).work(SESSION_SECONDS);

        Command begun = recovering.command("recovery", "begin");

        assertThat(begun.succeeded()).as(begun.output() + begun.errors()).isTrue();
        assertThat(session.isAlive()).as("a client of a pool that agreed").isFalse();
        assertThat(cluster.served(recovering.host().address())).isPresent();
        for (ClusterNode other : others) {
            assertThat(cluster.served(other.host().address())).as("%s", other).isEmpty();
        }

        Command ended = recovering.command("recovery", "end");

        assertThat(ended.succeeded()).as(ended.output() + ended.errors()).isTrue();
        for (ClusterNode other : others) {
            Await.until(
                    other + " serves clients",
                    Command.PATIENCE,
                    () ->
                            cluster.served(other.host().address()).isPresent()
                                    ? Optional.empty()
                                    : Optional.of("it does not"));
        }
    }

    private static ClusterPlan plan(int protocol) {
        ClusterPlan plan =
                ClusterPlan.of(Mix.JJJ, NodeKind.JAVA)
                        .withOwn("bridge_recovery_begin_command", "'nft \"" + SHUT + "\"'")
                        .withOwn("bridge_recovery_end_command", "'nft \"" + OPEN + "\"'");
        return protocol == 3
                ? plan.asLegacy()
                : plan.withOwn("backend_clustering_mode", "'native_replication'");
    }

    @Override
    public ClusterSlot slot() {
        return slot;
    }

    @Override
    public String label() {
        return label;
    }
}
