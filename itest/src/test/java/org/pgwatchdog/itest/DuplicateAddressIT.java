package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.Safety;

/// A machine outside the cluster has the virtual IP, too.
@RequiresHosts
class DuplicateAddressIT extends OwnClusterScenario {
    private static final String WARNING = "another machine also answers for the virtual IP";

    /// Long enough for the two checks that follow a change of the leader.
    private static final Duration FIRST_CHECKS = Duration.ofSeconds(12);

    private static final Duration NEXT_CHECKS = Duration.ofSeconds(90);

    @Test
    void anotherMachineIsReportedButAHandoverIsNot() {
        label = "duplicate-address";
        ClusterPlan plan = ClusterPlan.of(Mix.JJJ, NodeKind.JAVA).withLeasedVip().named(label);
        RunningCluster cluster = slot.fresh(plan);
        cluster.startAll();
        ClusterNode first = cluster.awaitOneCluster(plan.timings().coldStart());
        ((JavaNode) first).command("switchover").orThrow();
        ClusterNode leader =
                cluster.awaitOneCluster(cluster.nodesBut(first), plan.timings().takeover());
        Await.during(
                "no warning",
                FIRST_CHECKS,
                () ->
                        cluster.nodes().stream()
                                .filter(node -> log(node).contains(WARNING))
                                .findFirst()
                                .map(Object::toString));

        Netns other = cluster.hosts().client();
        String vip = cluster.hosts().vip();
        String mac = other.ip("-brief", "link", "show", "eth0").split("\\s+", -1)[2];
        String warning = WARNING + " " + vip + " (MAC address " + mac + ")";
        other.ip("address", "add", vip + "/32", "dev", "eth0");
        try {
            cluster.nodes().forEach(node -> awaitLog(node, warning));
            assertThat(((JavaNode) first).command("doctor").output().replaceAll("\\s+", " "))
                    .contains(warning);
            assertThat(((JavaNode) leader).command("status").output()).contains("DUPLICATE:", mac);
            assertThat(cluster.hosts().holders())
                    .as(Safety.ONE_HOLDER)
                    .containsExactly(leader.id());
        } finally {
            other.forget(vip);
        }
        awaitLog(leader, "no other machine answers for the virtual IP");
        assertThat(((JavaNode) leader).command("status").output()).doesNotContain(mac);
    }

    private static void awaitLog(ClusterNode node, String text) {
        Await.until(
                "'" + text + "' in the log of " + node,
                NEXT_CHECKS,
                () -> Optional.of(log(node)).filter(log -> !log.contains(text)));
    }

    private static String log(ClusterNode node) {
        return ((JavaNode) node).log();
    }
}
