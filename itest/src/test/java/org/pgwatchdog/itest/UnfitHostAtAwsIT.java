package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.AwsOnClient.CLOSED_PORT;
import static org.pgwatchdog.itest.AwsOnClient.EC2_PORT;
import static org.pgwatchdog.itest.AwsOnClient.endpoints;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.awsstandin.AwsStandIn;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.awsstandin.world.Cidr;
import org.pgwatchdog.awsstandin.world.Route;
import org.pgwatchdog.itest.aws.AwsIds;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.systemd.ManualPage;

/// Clusters in which only one standby's host cannot use AWS. All endpoints lead to a stand-in on the client's host.
@RequiresSystemd
@RunsDatabases
@Tag("night")
class UnfitHostAtAwsIT {
    private static final String ADDRESS = "10.77.0.99";
    private static final String VPC = "10.77.0.0/26";

    @Test
    void aStandbyThatCannotReachTheApiDoesNotBecomeThePrimary() throws IOException {
        try (var cluster = new InstalledCluster(3);
                AwsStandIn aws = AwsOnClient.start(cluster, VPC)) {
            install(
                    cluster,
                    "--primary-ip " + ADDRESS,
                    id ->
                            """
                            vip_method = 'aws_route_table'
                            aws_route_table_ids = '%s'
                            aws_create_missing_route = on
                            backend_failover_priority1 = 2
                            """
                                            .formatted(AwsIds.MAIN_TABLE)
                                    + endpoints(id, id == 1 ? CLOSED_PORT : EC2_PORT));
            String cause = "node 1 (pg2) could not assign the primary address";
            awaitStatusOnAllHosts(cluster, "Failover: ready", cause);

            Command refused =
                    cluster.machine(0)
                            .type(InstalledCluster.STEP, "pgwatchdog database switchover --to 1");
            assertThat(refused.succeeded()).isFalse();
            assertThat(refused.output() + refused.errors()).contains(cause);

            cluster.lose(0);
            cluster.awaitSuccessorOf(0);
            assertThat(cluster.primary()).isEqualTo(2);
            var wanted =
                    Optional.<Route.Target>of(new Route.ToInterface(AwsIds.networkInterface(2)));
            cluster.await(
                    "the route to the new primary",
                    () -> {
                        var target =
                                aws.world()
                                        .routeTables()
                                        .get(AwsIds.MAIN_TABLE)
                                        .route(Cidr.of(ADDRESS + "/32"))
                                        .map(Route::target);
                        return target.equals(wanted)
                                ? Optional.empty()
                                : Optional.of(target.toString());
                    });
        }
    }

    @Test
    void bothNodesKnowThatTheStandbyIsDeniedTheWitnessStore() throws IOException {
        try (var cluster = new InstalledCluster(2);
                AwsStandIn aws = AwsOnClient.start(cluster, VPC)) {
            aws.objects().createBucket("witness");
            cluster.expect(List.of(0, 1), 0);
            install(
                    cluster,
                    "--witness " + InstalledCluster.SHARED,
                    id -> "witness_store = 's3://witness/cluster'\n" + endpoints(id, EC2_PORT));
            awaitStatusOnAllHosts(cluster, "Failover: ready");

            aws.denials().deny(FaultMatch.action("s3:*").by(AwsIds.instance(1)));
            awaitStatusOnAllHosts(
                    cluster, "Failover: NOT POSSIBLE", "node 1 (pg2) cannot use the witness store");

            aws.denials().clear();
            awaitStatusOnAllHosts(cluster, "Failover: ready");
        }
    }

    /// The settings for AWS are added after `setup`, so that no program runs without the endpoints.
    private static void install(
            InstalledCluster cluster, String options, IntFunction<String> settings) {
        List<String> readme = new ManualPage("../README.md").linesAfter("**A new cluster**");
        String nodes =
                cluster.backends().stream()
                        .map(id -> "pg" + (id + 1))
                        .collect(Collectors.joining(","));
        for (int id : cluster.backends()) {
            cluster.createDatabase(id);
            cluster.type(id, readme.getFirst());
            cluster.type(id, readme.get(1).replace("pg1,pg2,pg3", nodes + " " + options));
            cluster.sh(
                    id,
                    "cat >>/etc/pgwatchdog/pgwatchdog.conf <<'END'\n" + settings.apply(id) + "END");
        }
        cluster.backends().forEach(id -> cluster.type(id, readme.getLast()));
        cluster.awaitCluster(0);
    }

    private static void awaitStatusOnAllHosts(InstalledCluster cluster, String... texts) {
        for (int id : cluster.backends()) {
            cluster.expect(cluster.backends(), id);
            cluster.awaitStatus(status ->
                    List.of(texts).stream().allMatch(status.replaceAll("\\s+", " ")::contains));
        }
    }
}
