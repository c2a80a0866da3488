package org.pgwatchdog.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.awsstandin.AwsStandIn;
import org.pgwatchdog.awsstandin.fault.FaultEffect;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.awsstandin.world.Cidr;
import org.pgwatchdog.awsstandin.world.Route;
import org.pgwatchdog.awsstandin.world.WorldBuilder;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.vip.VipLease;
import org.pgwatchdog.vip.VipOutcome;
import org.pgwatchdog.vip.VirtualIp;
import org.pgwatchdog.vip.aws.AwsReadings;
import org.pgwatchdog.vip.aws.AwsVirtualIp;
import org.pgwatchdog.vip.aws.RouteTableSettings;
import org.pgwatchdog.vip.aws.RouteTables;

/// With each AWS method, the virtual IP and the primary address can be on one host, and either can move without the other.
/// One that points to a host needs no API there.
/// AWS is a stand-in, and no address is put on this machine.
@Tag("slow")
@Tag("ci")
final class PrimaryAddressAtAwsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String VPC = "vpc-0000000000000000a";
    private static final String SUBNET = "subnet-00000000000000001";
    private static final String TABLE = "rtb-00000000000000001";
    private static final String EIP = "eipalloc-00000000000000001";
    private static final String SECOND_EIP = "eipalloc-00000000000000002";
    private static final String ZONE = "Z0123456789PRIVATE";

    private static final String THREE_METHODS =
            """
            vip_method = 'aws_secondary_ip, aws_eip, aws_route53'
            delegate_ip = '10.0.1.100'
            aws_eip_allocation_id = '%s'
            aws_route53_zone_id = '%s'
            aws_route53_record = 'db.example.internal'
            """
                    .formatted(EIP, ZONE);

    @TempDir Path directory;

    private final AwsStandIn aws =
            AwsStandIn.start(
                    new WorldBuilder("ap-northeast-1", "123456789012")
                            .vpc(VPC, "10.0.0.0/16")
                            .subnet(SUBNET, VPC, "10.0.1.0/24", "ap-northeast-1a")
                            .instance(instance(1))
                            .instance(instance(2))
                            .networkInterface(
                                    eni(1),
                                    instance(1),
                                    SUBNET,
                                    List.of("10.0.1.11", "10.0.1.21"),
                                    false)
                            .networkInterface(
                                    eni(2),
                                    instance(2),
                                    SUBNET,
                                    List.of("10.0.1.12", "10.0.1.22"),
                                    false)
                            .mainRouteTable(TABLE, VPC)
                            .elasticIp(EIP, "203.0.113.10")
                            .elasticIp(SECOND_EIP, "203.0.113.9")
                            .hostedZone(ZONE, "example.internal.", VPC)
                            .build());

    @BeforeEach
    void noOtherCredentials() {
        System.setProperty("aws.profile", "none-of-this-name");
    }

    @AfterEach
    void stop() {
        System.clearProperty("aws.profile");
        aws.close();
    }

    @Test
    void routeTable() throws IOException {
        bothOnFirstHostThenPrimaryOnSecond(
                """
                vip_method = 'aws_route_table'
                aws_route_table_ids = '%s'
                aws_create_missing_route = on
                delegate_ip = '20.0.0.10'
                primary_ip = '20.0.0.9'
                """
                        .formatted(TABLE));

        assertThat(target("20.0.0.10/32")).contains(new Route.ToInterface(eni(1)));
        assertThat(target("20.0.0.9/32")).contains(new Route.ToInterface(eni(2)));
    }

    @Test
    void secondaryAddress() throws IOException {
        bothOnFirstHostThenPrimaryOnSecond(
                """
                vip_method = 'aws_secondary_ip'
                delegate_ip = '10.0.1.100'
                primary_ip = '10.0.1.99'
                """);

        assertThat(aws.world().interfaceWith(VPC, "10.0.1.100").orElseThrow().id())
                .isEqualTo(eni(1));
        assertThat(aws.world().interfaceWith(VPC, "10.0.1.99").orElseThrow().id())
                .isEqualTo(eni(2));
    }

    @Test
    void elasticIp() throws IOException {
        bothOnFirstHostThenPrimaryOnSecond(
                """
                vip_method = 'aws_eip'
                aws_eip_allocation_id = '%s'
                aws_eip_private_ip = '10.0.1.1HOST'
                aws_primary_eip_allocation_id = '%s'
                aws_primary_eip_private_ip = '10.0.1.2HOST'
                """
                        .formatted(EIP, SECOND_EIP));

        assertThat(aws.world().elasticIpAt(eni(1), "10.0.1.11").orElseThrow().publicIp())
                .isEqualTo("203.0.113.10");
        assertThat(aws.world().elasticIpAt(eni(2), "10.0.1.22").orElseThrow().publicIp())
                .isEqualTo("203.0.113.9");
    }

    @Test
    void route53RecordIsNotTakenBackByThePrimaryOfAnEarlierTimeline() throws IOException {
        String lines =
                """
                vip_method = 'aws_route53'
                aws_route53_zone_id = '%s'
                aws_route53_compare_and_swap = on
                aws_route53_record = 'db.example.internal'
                aws_primary_route53_record = 'primary.example.internal'
                """
                        .formatted(ZONE);
        bothOnFirstHostThenPrimaryOnSecond(lines);

        try (VirtualIp former = address(settings(1, lines).forPrimaryAddress().orElseThrow())) {
            var stale = new VipLease.Remaining(Duration.ofSeconds(3), Duration.ZERO, 1);
            assertThat(former.acquire(LIMIT, stale).succeeded()).isFalse();
        }
        assertThat(values("db.example.internal.")).containsExactly("10.0.1.11");
        assertThat(values("primary.example.internal.")).containsExactly("10.0.1.12");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hangs", "throttles", "denies", "no credentials", "no metadata"})
    void theNextProcessOfTheSameHostNeedsNoApi(String fault) throws IOException {
        try (AwsVirtualIp first = inDaemon(1);
                AwsVirtualIp next = inDaemon(1)) {
            succeeds(first.acquire(LIMIT, lease(1)));
            succeeds(first.release(LIMIT));
            next.targets().restore(first.targets().entries());
            FaultMatch all = FaultMatch.action("*");
            switch (fault) {
                case "hangs" -> aws.faults().add(all, new FaultEffect.Hang());
                case "throttles" ->
                        aws.faults()
                                .add(
                                        FaultMatch.action("ec2:*"),
                                        FaultEffect.Fail.requestLimitExceeded());
                case "denies" -> aws.denials().deny(all);
                case "no credentials" -> {
                    aws.metadata().renewCredentials(false);
                    aws.keys().expireTemporary(aws.timings().instant());
                }
                default -> aws.unplug(instance(1));
            }

            VipOutcome outcome = next.acquire(LIMIT, lease(2));

            succeeds(outcome);
            assertThat(outcome.detail()).contains("aws_eip last pointed to this host");
            assertThat(aws.world().interfaceWith(VPC, "10.0.1.100").orElseThrow().id())
                    .isEqualTo(eni(1));
            assertThat(aws.world().elasticIpAt(eni(1), "10.0.1.11")).isPresent();
            assertThat(values("db.example.internal.")).containsExactly("10.0.1.11");
        }
    }

    @Test
    void aReplacedInstanceDoesNotRelyOnTheStateOfItsPredecessor() throws IOException {
        try (AwsVirtualIp first = inDaemon(1);
                AwsVirtualIp replacement = inDaemon(2)) {
            succeeds(first.acquire(LIMIT, lease(1)));
            replacement.targets().restore(first.targets().entries());
            aws.denials().deny(FaultMatch.action("*"));
            assertThat(replacement.prepare(LIMIT)).isNotEmpty();

            assertThat(replacement.acquire(LIMIT, lease(2)).succeeded()).isFalse();
        }
    }

    @Test
    void aWrongAssumptionIsCorrectedWhenTheApiReturns() throws IOException {
        try (AwsVirtualIp first = inDaemon(1);
                AwsVirtualIp other = inDaemon(2)) {
            succeeds(first.acquire(LIMIT, lease(1)));
            succeeds(first.release(LIMIT));
            succeeds(other.acquire(LIMIT, lease(2)));
            aws.denials().deny(FaultMatch.action("ec2:*"));
            succeeds(first.acquire(LIMIT, lease(3)));

            aws.denials().clear();

            await().atMost(LIMIT)
                    .until(() -> aws.world().elasticIpAt(eni(1), "10.0.1.11").isPresent());
        }
    }

    @Test
    void aWithdrawalEndsTheAssociationsAndLeavesTheRecord() throws IOException {
        try (AwsVirtualIp vip = inDaemon(1)) {
            succeeds(vip.acquire(LIMIT, lease(1)));
            succeeds(vip.release(LIMIT));

            vip.withdraw();

            await().atMost(LIMIT)
                    .until(() ->
                            !vip.targets().pointsHere("aws_eip")
                                    && !vip.targets().pointsHere("aws_secondary_ip"));
            assertThat(aws.world().elasticIpAt(eni(1), "10.0.1.11")).isEmpty();
            assertThat(aws.world().interfaceWith(VPC, "10.0.1.100")).isEmpty();
            assertThat(vip.targets().pointsHere("aws_route53")).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TABLE, "rtb-00000000000000002"})
    void aNodeExpectsToReachTheAddressOnlyThroughAConfiguredTable(String table) throws IOException {
        var routes =
                new RouteTables(
                        new RouteTableSettings(
                                List.of(table), "", Optional.empty(), false, false, false),
                        InetAddress.ofLiteral("20.0.0.10"));

        try (AwsReadings readings = AwsWiring.readings(settings(1, THREE_METHODS).aws())) {
            assertThat(readings.isRoutedFromHere(routes, LIMIT).answer())
                    .contains(table.equals(TABLE));
        }
    }

    private AwsVirtualIp inDaemon(int host) throws IOException {
        AwsVirtualIp vip = address(settings(host, THREE_METHODS));
        vip.remember(vip.targets());
        return vip;
    }

    /// The former host releases the address last, as it does after a freeze.
    private void bothOnFirstHostThenPrimaryOnSecond(String lines) throws IOException {
        WatchdogSettings first = settings(1, lines);
        try (VirtualIp vip = address(first);
                VirtualIp former = address(first.forPrimaryAddress().orElseThrow());
                VirtualIp next = address(settings(2, lines).forPrimaryAddress().orElseThrow())) {
            succeeds(vip.acquire(LIMIT, lease(7)));
            succeeds(former.acquire(LIMIT, lease(1)));
            succeeds(next.acquire(LIMIT, lease(2)));
            succeeds(former.release(LIMIT));
        }
    }

    private static void succeeds(VipOutcome outcome) {
        assertThat(outcome.succeeded()).as(outcome.detail()).isTrue();
    }

    private static VipLease lease(long term) {
        return new VipLease.Remaining(LIMIT, Duration.ZERO, term);
    }

    private static AwsVirtualIp address(WatchdogSettings settings) {
        return AwsWiring.of(
                settings.vip(),
                settings.aws(),
                settings.vip().delegateIp().map(InetAddress::ofLiteral),
                Optional.empty());
    }

    private WatchdogSettings settings(int host, String lines) throws IOException {
        String text =
                """
                hostname0 = '127.0.0.1'
                wd_port0 = 9000
                pgpool_port0 = 9999
                wd_lifecheck_method = 'external'
                wd_authkey = 'key'
                manage_replication = on
                bridge_pcp_user = 'admin'
                backend_hostname0 = '127.0.0.1'
                backend_port0 = 5432
                aws_endpoint_url_ec2 = '%s'
                aws_endpoint_url_route53 = '%s'
                aws_endpoint_url_sts = '%s'
                aws_endpoint_url_imds = '%s'
                """
                                .formatted(
                                        aws.ec2(),
                                        aws.route53(),
                                        aws.sts(),
                                        aws.imds(instance(host)))
                        + lines.replace("HOST", String.valueOf(host));
        Path file = Files.writeString(directory.resolve("pgpool.conf"), text);
        SettingsResult result = WatchdogSettings.load(List.of(file), OptionalInt.of(0));
        assertThat(result).as("%s", result).isInstanceOf(SettingsResult.Loaded.class);
        return ((SettingsResult.Loaded) result).settings();
    }

    private Optional<Route.Target> target(String destination) {
        return aws.world().routeTables().values().stream()
                .flatMap(table -> table.route(Cidr.of(destination)).stream())
                .map(Route::target)
                .findFirst();
    }

    private List<String> values(String name) {
        return aws.world().hostedZones().values().stream()
                .flatMap(zone -> zone.records().values().stream())
                .filter(record ->
                        record.key().name().equals(name) && record.key().type().equals("A"))
                .flatMap(record -> record.values().stream())
                .toList();
    }

    private static String instance(int host) {
        return "i-0000000000000000" + host;
    }

    private static String eni(int host) {
        return "eni-0000000000000000" + host;
    }
}
