package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.aws.AwsIds;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Safety;

/// The examples of Pgpool-II's documentation for AWS, with their lines as they stand: natives and ours share them in
/// one cluster and take over from each other.
@Tag("night")
@RequiresHosts
class AwsExampleIT extends OwnClusterScenario {

    /// The script starts a handful of programs one after the other.
    private static final Duration SCRIPT = Duration.ofSeconds(60);

    private static final String ELASTIC_IP_SCRIPT =
            """
            #!/bin/sh
            # eip-if-cmd up|down ADDRESS AWS: associates an Elastic IP with this instance, or no longer.
            set -eu
            action=$1 address=$2 aws=$3
            imds=http://169.254.169.254/latest
            token=$(curl -sf -X PUT $imds/api/token -H 'X-aws-ec2-metadata-token-ttl-seconds: 21600')
            instance=$(curl -sf -H "X-aws-ec2-metadata-token: $token" $imds/meta-data/instance-id)
            found() {
                "$aws" ec2 describe-addresses --query "Addresses[?PublicIp=='$address'$2].$1" --output text
            }
            if [ "$action" = up ]; then
                "$aws" ec2 associate-address --instance-id "$instance" --allocation-id "$(found AllocationId '')"
            else
                ours=$(found AssociationId " && InstanceId=='$instance'")
                [ -z "$ours" ] || "$aws" ec2 disassociate-address --association-id "$ours"
            fi
            """;

    private RunningCluster cluster;

    @BeforeAll
    static void requireItsPrograms() {
        assumeTrue(AwsScriptIT.canRun(), "NOT RUN: the scripts need the aws command and curl");
    }

    @Test
    void nativesAndOursMoveTheRouteWithTheSameLines() throws IOException {
        label = "aws-example-route";
        Path script = Path.of("..", "bench", "article-if-cmd").toRealPath();
        String rest = " $_IP_$ eth0 " + AwsIds.CLIENT_TABLE + " " + aws(label) + "'";
        start(plan(script, rest));
        ClusterNode first = leads(cluster.nodes(), cluster.timings().coldStart());
        assertThat(first.kind()).isEqualTo(NodeKind.NATIVE);

        // Stopped in order, it would delete the route after ours has it (docs/aws/aws.md).
        first.losePower();
        ClusterNode ours = leads(cluster.nodesBut(first), cluster.timings().takeover());
        first.start();
        assertThat(leads(cluster.nodes(), cluster.timings().recovery())).isEqualTo(ours);

        // All that an operator does who tries the example: `systemctl stop pgpool2`. Without a pool
        // a node of ours does not lead, so the native is the only one to follow.
        for (ClusterNode node : cluster.nodesBut(first)) {
            ((JavaNode) node).stopPool();
        }
        assertThat(leads(List.of(first), cluster.timings().takeover())).isEqualTo(first);
    }

    /// Here the address is on no host: AWS translates it.
    @Test
    void nativesAndOursMoveTheElasticIpWithTheSameLines() throws IOException {
        label = "aws-example-elastic-ip";
        Path aws = aws(label);
        Path script = AwsScriptIT.program("eip-if-cmd", ELASTIC_IP_SCRIPT);
        start(
                plan(script, " $_IP_$ " + aws + "'")
                        .with("delegate_IP", "'" + AwsIds.PUBLIC_IP + "'"));
        ClusterNode first = cluster.node(0);
        ownsElasticIp(List.of(first), cluster.timings().coldStart());
        // Until then a native does not begin to let it go.
        Await.untilTrue(
                "the end of " + first + "'s pings to it",
                SCRIPT,
                () -> first.log().contains(" acquire"));

        first.stopGracefully();
        ClusterNode ours = ownsElasticIp(cluster.nodesBut(first), cluster.timings().takeover());
        first.start();
        cluster.awaitOwnState(first, Set.of("STANDBY"), cluster.timings().join());

        // The leader would hand over to the other pgwatchdog node if that had a running Pgpool-II.
        for (ClusterNode node : cluster.nodesBut(first)) {
            if (!node.equals(ours)) {
                ((JavaNode) node).stopPool();
            }
        }
        ours.stopGracefully();
        ownsElasticIp(List.of(first), cluster.timings().takeover());
    }

    /// @param rest of the commands after `up` and `down`
    private ClusterPlan plan(Path script, String rest) {
        List<NodeKind> kinds = List.of(NodeKind.NATIVE, NodeKind.JAVA, NodeKind.JAVA);
        return ClusterPlan.of(label, kinds, NodeKind.NATIVE)
                .on(Layout.ZONES, Map.of())
                .with("if_cmd_path", "'/sbin'")
                .with("if_up_cmd", "'" + script + " up" + rest)
                .with("if_down_cmd", "'" + script + " down" + rest)
                .with("arping_cmd", "'true'");
    }

    private void start(ClusterPlan plan) {
        cluster = slot.fresh(plan);
        cluster.startAll();
    }

    /// Waits until one of them leads, and AWS and clients follow it.
    private ClusterNode ownsElasticIp(List<ClusterNode> members, Duration limit) {
        Await.until(
                "the Elastic IP at the leader of " + members,
                limit.plus(SCRIPT),
                () -> {
                    Optional<Integer> owner = cluster.vpc().holderOfPublicAddress();
                    Optional<Integer> served = cluster.served(AwsIds.PUBLIC_IP);
                    return owner.isPresent()
                                    && owner.equals(served)
                                    && members.contains(cluster.node(owner.get()))
                            ? Optional.empty()
                            : Optional.of("owner " + owner + ", served by " + served);
                });
        ClusterNode leader = cluster.leader();
        assertThat(cluster.vpc().holderOfPublicAddress()).contains(leader.id());
        return leader;
    }

    /// Waits until one of them leads, has the address alone, and the route and clients follow it.
    private ClusterNode leads(List<ClusterNode> members, Duration limit) {
        ClusterNode leader = cluster.awaitOneCluster(members, limit.plus(SCRIPT));
        Await.until("the route", SCRIPT, () -> leadsElsewhere(leader));
        cluster.awaitClients();
        assertThat(cluster.served(leader.vip())).contains(leader.id());
        assertThat(cluster.hosts().holders()).as(Safety.ONE_HOLDER).isEqualTo(Set.of(leader.id()));
        return leader;
    }

    private Optional<String> leadsElsewhere(ClusterNode node) {
        Optional<Integer> host = cluster.vpc().leadsTo(AwsIds.CLIENT_TABLE);
        return host.equals(Optional.of(node.id()))
                ? Optional.empty()
                : Optional.of(AwsIds.CLIENT_TABLE + " points to " + host);
    }

    /// The aws command of one test. The examples have the region in the files of `aws configure`.
    private static Path aws(String test) throws IOException {
        return AwsScriptIT.command("aws-of-" + test, "--region " + AwsIds.REGION);
    }
}
