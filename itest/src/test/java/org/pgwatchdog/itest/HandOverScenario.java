package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.ConnectionMeter;
import org.pgwatchdog.itest.net.ConnectionMeter.Attempt;
import org.pgwatchdog.itest.net.Netns;

/// Clients that connect every 10 ms while the leader hands over: the successor has the address before the old leader drops
/// it, so none loses its first packet, which TCP would repeat after a second. Sessions on the old host are reset.
abstract class HandOverScenario extends OwnClusterScenario {
    private static final Duration PERIOD = Duration.ofMillis(10);

    /// Each leader's sessions are told apart by this: a pool may let a query go on whose client is gone.
    private static final int SESSION_SECONDS = 90;

    /// The kernel's name for first packets that nobody answered within a second. No clock is asked: a machine that stands
    /// still for a moment loses none.
    private static final String REPEATED = "TcpExtTCPSynRetrans";

    private static final Pattern MOVE =
            Pattern.compile(
                    "hand(s|ing) |keeps the virtual IP|escalation (started|done)|answered within");

    private RunningCluster cluster;

    final void movesUnnoticed(ClusterPlan plan) {
        label = plan.name();
        cluster = slot.fresh(plan);
        cluster.startAll();
        cluster.awaitOneCluster(cluster.timings().coldStart());
        cluster.awaitClients();

        ClusterNode first = cluster.leader();
        allConnectAtOnceWhile(first, () -> ((JavaNode) first).command("switchover").orThrow());

        cluster.awaitOneCluster(cluster.timings().recovery());
        ClusterNode second = cluster.leader();
        allConnectAtOnceWhile(second, second::stopGracefully);
    }

    private void allConnectAtOnceWhile(ClusterNode leader, Runnable handOver) {
        Netns client = cluster.hosts().client();
        Process session = cluster.client(cluster.hosts().vip()).work(SESSION_SECONDS + leader.id());
        long repeatedBefore = client.counted(REPEATED);
        List<Attempt> attempts;
        try (ConnectionMeter meter =
                new ConnectionMeter(
                        client, cluster.hosts().vip(), ClusterNode.PGPOOL_PORT, PERIOD)) {
            handOver.run();
            cluster.awaitOneCluster(cluster.nodesBut(leader), cluster.timings().takeover());
            cluster.awaitClients();
            attempts = meter.finish();
        }
        assertThat(attempts).hasSizeGreaterThan(20);
        assertThat(attempts.stream().filter(Attempt::failed)).as("refused").isEmpty();
        assertThat(client.counted(REPEATED))
                .as(() -> "first packets that were lost" + story())
                .isEqualTo(repeatedBefore);
        Await.untilTrue(
                "the end of a session that waits for the old host",
                Duration.ofSeconds(5),
                () -> !session.isAlive());
    }

    /// First packets that found a full queue at each pool, and how the nodes moved the address.
    private String story() {
        StringBuilder story = new StringBuilder();
        for (ClusterNode node : cluster.nodes()) {
            story.append(
                    "\nqueue of node %d: %d lost"
                            .formatted(node.id(), node.host().counted("TcpExtListenDrops")));
            for (Path log : node.logs()) {
                lines(log)
                        .filter(line -> MOVE.matcher(line).find())
                        .forEach(line -> story.append("\n  ").append(line));
            }
        }
        return story.toString();
    }

    private static Stream<String> lines(Path log) {
        try {
            return Files.exists(log) ? Files.readAllLines(log).stream() : Stream.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
