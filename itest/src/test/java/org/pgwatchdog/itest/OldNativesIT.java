package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;

/// Natives of 3.3 or 3.4 and nodes of ours find each other, come and go, check each other, and keep
/// strangers out.
@RequiresOldPgpool
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(providers = OneByOne.class)
class OldNativesIT extends OwnClusterScenario {

    /// What natives say when something is not as they expect it.
    private static final List<String> COMPLAINTS = List.of("ERROR", "WARNING", "FATAL", "PANIC");

    private static final int STARTS = 50;

    private static final Duration AT_REST =
            Duration.ofSeconds(Integer.getInteger("itest.rest", 20));

    @ParameterizedTest(name = "{0} in the order {1}")
    @CsvSource({
        "NJ,0-1",
        "NJ,1-0",
        "NNJ,0-1-2",
        "NNJ,0-2-1",
        "NNJ,2-0-1",
        "NJJ,0-1-2",
        "NJJ,1-0-2",
        "NJJ,1-2-0"
    })
    void startedInAnyOrderTheFirstIsActive(Mix mix, String order) {
        RunningCluster cluster = cluster(mix, "", "");
        List<Integer> ids = Arrays.stream(order.split("-")).map(Integer::valueOf).toList();

        ClusterNode first = cluster.node(ids.getFirst());
        first.start();
        cluster.awaitOneCluster(List.of(first), cluster.timings().coldStart());
        cluster.start(ids.subList(1, ids.size()));
        ClusterNode leader = cluster.awaitOneCluster(cluster.timings().join());
        cluster.awaitClients();
        assertThat(leader).isEqualTo(first);
        assertThat(cluster.watch().longestOverlap()).as(Safety.ONE_HOLDER).isZero();

        for (ClusterNode standby : cluster.nodesBut(leader)) {
            standby.stopGracefully();
            standby.start();
            assertThat(cluster.awaitOneCluster(cluster.timings().join())).isEqualTo(leader);
        }
        Map<ClusterNode, Integer> before = new HashMap<>();
        cluster.nodesOf(NodeKind.NATIVE).forEach(node -> before.put(node, node.log().length()));
        Await.during("rest", AT_REST, () -> cluster.problemOf(cluster.nodes(), Set.of()));
        before.forEach((node, length) ->
                assertThat(node.log().substring(length).lines())
                        .as("complaints of %s", node)
                        .noneMatch(OldNativesIT::isComplaint));
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(
            value = Mix.class,
            names = {"NJ", "NJJ"})
    void startedAtTheSameMomentOneIsActive(Mix mix) {
        RunningCluster cluster = cluster(mix, "", "");

        cluster.nodes().forEach(ClusterNode::launch);

        cluster.awaitOneCluster(cluster.timings().coldStart());
        cluster.awaitClients();
    }

    /// It pings the address when it has resigned, and takes an answer for a sign that it still has it.
    @Test
    void aNativeThatWasToldToResignRaisesTheAddressLater() {
        label = "old-resigned";
        ClusterPlan plan = ClusterPlan.of(Mix.NJJ, NodeKind.NATIVE).asLegacy();
        RunningCluster cluster = slot.healthy(plan, NodeKind.NATIVE);
        ClusterNode old = cluster.leader();
        cluster.hosts().pullCable(old.id());
        cluster.awaitOneClusterBut(
                Set.of(old.id()), cluster.nodesBut(old), plan.timings().takeover());
        cluster.hosts().plugCable(old.id());
        ClusterNode successor = cluster.awaitOneCluster(plan.timings().recovery());
        assertThat(successor).isNotEqualTo(old);
        cluster.awaitClients();

        cluster.nodesBut(old).stream()
                .filter(node -> !node.equals(successor))
                .forEach(ClusterNode::stopGracefully);
        successor.stopGracefully();

        cluster.awaitOneCluster(List.of(old), plan.timings().recovery());
        cluster.awaitClients();
        assertThat(old.holdsVip()).isTrue();
    }

    /// It would end if it found the virtual IP raised before it was told who is active.
    @Test
    void aNativeThatBeginsRightAfterOursLivesOn() {
        RunningCluster cluster = cluster(Mix.NJ, "", "");

        cluster.nodesOf(NodeKind.JAVA).getFirst().start();
        cluster.nodesOf(NodeKind.NATIVE).getFirst().launch();

        cluster.awaitOneCluster(cluster.timings().coldStart());
        cluster.awaitClients();
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(
            value = Mix.class,
            names = {"NJ", "NNJ", "NJJ"})
    void withoutAKeyTheyFindEachOther(Mix mix) {
        RunningCluster cluster = cluster(mix, "wd_authkey", "''");

        cluster.startAll();

        cluster.awaitOneCluster(cluster.timings().coldStart());
        cluster.awaitClients();
    }

    /// A starting built-in watchdog writes to both peers at once and mixes up the hashes, above all on a busy host.
    @Test
    void aNativeWithTheKeyIsNeverRefused() {
        label = "old-starts";
        ClusterPlan plan = ClusterPlan.of(Mix.NJJ, NodeKind.JAVA).asLegacy();
        RunningCluster cluster = slot.healthy(plan, NodeKind.JAVA);
        ClusterNode old = cluster.nodesOf(NodeKind.NATIVE).getFirst();

        for (int start = 0; start < STARTS; start++) {
            old.stopGracefully();
            old.start();
        }

        cluster.awaitOneCluster(plan.timings().join());
        for (ClusterNode node : cluster.nodesOf(NodeKind.JAVA)) {
            assertThat(node.log().lines()).noneMatch(line -> line.contains("does not match"));
        }
    }

    @ParameterizedTest(name = "the stranger is {0}")
    @EnumSource(NodeKind.class)
    void aWrongKeyIsRefused(NodeKind kind) {
        label = "old-key-" + kind;
        Mix mix = kind == NodeKind.NATIVE ? Mix.NJJ : Mix.NNJ;
        int stranger = kind == NodeKind.NATIVE ? 0 : 2;
        ClusterPlan plan = ClusterPlan.of(mix, mix.kinds().get(1)).asLegacy();
        RunningCluster cluster = slot.fresh(plan.withNode(stranger, "wd_authkey", "'another key'"));
        List<ClusterNode> pair = new ArrayList<>(cluster.nodes());
        ClusterNode wrong = pair.remove(stranger);
        pair.forEach(ClusterNode::start);
        ClusterNode leader = cluster.awaitOneCluster(pair, plan.timings().coldStart());

        wrong.launch();

        Await.during(
                "the cluster without the stranger",
                Duration.ofSeconds(10),
                () -> cluster.problemOf(pair, Set.of()));
        assertThat(cluster.leader()).isEqualTo(leader);
        if (kind == NodeKind.NATIVE) {
            assertThat(wrong.isRunning()).isFalse();
        } else {
            assertThat(wrong.holdsVip()).isFalse();
            assertThat(wrong.log().toLowerCase(Locale.ROOT)).contains("key");
        }
    }

    /// A native serves one connection at a time and waits for its packet without end: ours must go on.
    @ParameterizedTest(name = "led by {0}")
    @EnumSource(NodeKind.class)
    void aSilentClientOfANativeBlocksNobodyElse(NodeKind leader) throws IOException {
        label = "old-silent-" + leader;
        ClusterPlan plan = ClusterPlan.of(Mix.NJJ, leader).asLegacy();
        RunningCluster cluster = slot.healthy(plan, leader);
        ClusterNode blocked = cluster.nodesOf(NodeKind.NATIVE).getFirst();

        Socket silent =
                cluster.hosts()
                        .client()
                        .call(
                                Duration.ofSeconds(5),
                                () ->
                                        new Socket(
                                                plan.layout().addressOf(blocked.id()),
                                                ClusterNode.WATCHDOG_PORT));
        try (silent) {
            List<ClusterNode> others = cluster.nodesBut(blocked);
            Await.during(
                    "ours, side by side",
                    Duration.ofSeconds(10),
                    () ->
                            others.stream().anyMatch(ClusterNode::holdsVip) || blocked.holdsVip()
                                    ? Optional.empty()
                                    : Optional.of("nobody has the address"));
        }
        cluster.awaitOneCluster(plan.timings().recovery());
        cluster.awaitClients();
    }

    @ParameterizedTest(name = "{0} led by {1}")
    @CsvSource({"NJ,NATIVE", "NJ,JAVA", "NJJ,NATIVE", "NNJ,JAVA"})
    void queriesFindAKilledActiveNode(Mix mix, NodeKind kind) {
        label = "old-query-" + mix + "-" + kind;
        ClusterPlan plan =
                ClusterPlan.of(mix, kind)
                        .asLegacy()
                        .with("wd_lifecheck_method", "'query'")
                        .with("wd_life_point", "3")
                        .with("wd_lifecheck_user", "'postgres'")
                        .with("wd_lifecheck_dbname", "'postgres'");
        RunningCluster cluster = slot.healthy(plan, kind);
        ClusterNode old = cluster.leader();

        old.losePower();
        cluster.awaitOneCluster(cluster.nodesBut(old), plan.timings().takeover());
        cluster.awaitClients();
        old.start();

        assertThat(cluster.awaitOneCluster(plan.timings().recovery())).isNotEqualTo(old);
    }

    private RunningCluster cluster(Mix mix, String key, String value) {
        label = "old-" + mix + key;
        ClusterPlan plan = ClusterPlan.of(mix, NodeKind.NATIVE).asLegacy();
        return slot.fresh(key.isEmpty() ? plan : plan.with(key, value));
    }

    /// Not that of the probe, a client that says too little.
    /// What clients do that go at once is none: 3.4 says `frontend` then, 3.3 names its functions.
    private static boolean isComplaint(String line) {
        return COMPLAINTS.stream().anyMatch(line::contains)
                && Stream.of("frontend", "pool_read", "read_startup_packet")
                        .noneMatch(line::contains);
    }
}
