package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.awsstandin.AwsStandIn;
import org.pgwatchdog.awsstandin.fault.FaultEffect;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.awsstandin.world.AddressRules;
import org.pgwatchdog.awsstandin.world.Cidr;
import org.pgwatchdog.awsstandin.world.InstanceRules;
import org.pgwatchdog.awsstandin.world.Route;
import org.pgwatchdog.awsstandin.world.WorldBuilder;

/// `setup` with the AWS methods, on an instance of the stand-in for AWS.
@Tag("slow")
@Tag("ci")
class SetupAwsTest {
    private static final String VPC = "vpc-0000000a";
    private static final String MAIN = "rtb-00000001";
    private static final String CLIENTS = "rtb-00000002";
    private static final String UNUSED = "rtb-00000003";
    private static final String OWN_ENI = "eni-00000001";
    private static final String PEER_ENI = "eni-00000002";
    private static final String ROUTES = "--vip-method=aws_route_table --vip=192.0.2.10";
    private static final String EDIT = ROUTES + " --edit-aws";

    private final AwsStandIn aws =
            AwsStandIn.start(
                    new WorldBuilder("ap-northeast-1", "123456789012")
                            .vpc(VPC, "127.0.0.0/16")
                            .subnet("subnet-00000001", VPC, "127.0.1.0/24", "ap-northeast-1a")
                            .instance("i-00000001")
                            .instance("i-00000002")
                            .instance("i-00000003")
                            .networkInterface(
                                    OWN_ENI, "i-00000001", "subnet-00000001", "127.0.1.10")
                            .networkInterface(
                                    PEER_ENI, "i-00000002", "subnet-00000001", "127.0.1.11")
                            .networkInterface(
                                    "eni-00000003", "i-00000003", "subnet-00000001", "127.0.1.99")
                            .mainRouteTable(MAIN, VPC)
                            .routeTable(CLIENTS, VPC, "subnet-00000001")
                            .routeTable(UNUSED, VPC)
                            .route(CLIENTS, "192.0.2.20/32", new Route.ToInterface(PEER_ENI))
                            .route(CLIENTS, "192.0.2.30/32", new Route.ToInterface("eni-00000003"))
                            .elasticIp("eipalloc-00000001", "203.0.113.10")
                            .elasticIp("eipalloc-00000002", "203.0.113.11")
                            .hostedZone("Z0123456789", "example.internal.", VPC)
                            .build());

    @TempDir Path root;
    private Path pool;
    private Path own;
    private String endpoints;

    @BeforeEach
    void install() throws IOException {
        System.setProperty("aws.profile", "none-of-this-name");
        pool =
                write(
                        "etc/pgpool2/pgpool.conf",
                        "backend_clustering_mode = 'streaming_replication'\n");
        write("proc/41/cmdline", "/usr/sbin/pgpool\0-n\0-f\0" + pool + "\0");
        write("proc/41/cgroup", "0::/system.slice/pgpool2.service\n");
        write("var/lib/pgsql/data/postmaster.pid", "77\n/var/lib/pgsql/data\n1\n5432\n/tmp\n*\n");
        write("sys/class/dmi/id/sys_vendor", "Amazon EC2\n");
        endpoints =
                """
                aws_endpoint_url_ec2 = '%s'
                aws_endpoint_url_route53 = '%s'
                aws_endpoint_url_sts = '%s'
                aws_endpoint_url_imds = '%s'
                """
                        .formatted(aws.ec2(), aws.route53(), aws.sts(), aws.imds("i-00000001"));
        own = write("etc/pgwatchdog/pgwatchdog.conf", endpoints);
        aws.change(world -> InstanceRules.sourceDestCheck(world, OWN_ENI, true));
    }

    @AfterEach
    void close() {
        System.clearProperty("aws.profile");
        aws.close();
    }

    @Test
    void routesOfBothAddressesAreShownAndThenCreatedOnce() {
        String options = EDIT + " --primary-ip=192.0.2.9";

        assertThat(setup(0, options + " --dry-run"))
                .contains(
                        "create-route --route-table-id "
                                + MAIN
                                + " --destination-cidr-block 192.0.2.9/32")
                .containsOnlyOnce(OWN_ENI + " --no-source-dest-check");
        assertUnchanged();

        assertThat(setup(0, options).lines().toList().getLast())
                .startsWith("next: systemctl enable");
        assertThat(own)
                .content()
                .contains("aws_route_table_ids = '" + MAIN + "," + CLIENTS + "'")
                .doesNotContain("'address'", "vip_interface");
        for (String table : List.of(MAIN, CLIENTS)) {
            assertRoute(table, "192.0.2.9", OWN_ENI);
            assertRoute(table, "192.0.2.10", OWN_ENI);
        }
        assertThat(setup(0, options + " --json")).contains("\"changed\":false", "\"warning\":null");
        assertThat(aws.log().writes()).hasSize(5);
    }

    @Test
    void routeOfTheHolderIsKeptAndCopied() {
        setup(0, EDIT.replace("2.10", "2.20"));

        assertRoute(CLIENTS, "192.0.2.20", PEER_ENI);
        assertRoute(MAIN, "192.0.2.20", PEER_ENI);
        assertThat(setup(0, "--vip=192.0.2.30 --edit-aws")).contains("not a node of this cluster");
        assertThat(aws.log().count("ec2:ReplaceRoute")).isZero();
    }

    @Test
    void routeThatAnotherHostHasJustCreatedIsAccepted() {
        aws.faults()
                .add(
                        FaultMatch.action("ec2:CreateRoute"),
                        new FaultEffect.Fail(400, "RouteAlreadyExists", "exists"));

        setup(0, EDIT);

        assertThat(aws.log().count("ec2:ReplaceRoute")).isZero();
    }

    @Test
    void warningStandsLastUntilClientsCanReachTheAddress() {
        assertThat(setup(0, "--vip=192.0.2.10").lines().toList().getLast())
                .startsWith("warning: this host is on Amazon EC2");
        assertThat(setup(0, "--json")).contains("\"warning\":\"this host is on Amazon EC2");
        assertThat(aws.log().all()).isEmpty();

        assertThat(setup(0, ROUTES).lines().toList().getLast())
                .startsWith("warning: the AWS calls above are still needed");
        assertThat(own).content().doesNotContain("'address'");
        assertThat(aws.log().writes()).isEmpty();
        assertThat(setup(0, "--edit-aws --json")).contains("\"changed\":true", "\"warning\":null");
    }

    @Test
    void wrongAddressesAndResourcesAreRefused() {
        assertThat(setup(2, EDIT.replace("192.0.2.10", "127.0.7.7"))).contains("127.0.0.0/16");
        assertThat(setup(2, ROUTES + " --primary-ip=127.0.7.7"))
                .contains("the primary address: ", "127.0.0.0/16");
        assertThat(setup(2, ROUTES + " --route-tables=rtb-0000000f")).contains("NotFound");
        assertThat(setup(2, "--vip-method=aws_secondary_ip --vip=127.0.2.50"))
                .contains("outside this node's subnet");
        assertThat(setup(2, "--vip-method=aws_eip --eip=eipalloc-0000000f")).contains("NotFound");
        assertUnchanged();
    }

    @Test
    void optionsThatAreInvalidOrDoNotFitAreRefused() {
        assertThat(setup(2, "--vip-method=aws")).contains("--vip-method must be aws_route_table");
        assertThat(setup(2, ROUTES + " --route-tables=")).contains("--route-tables must be");
        assertThat(setup(2, "--eip-private-ip=a'\nb")).contains("must be an IPv4 address");
        assertThat(setup(2, "--vip-method=aws_route_table")).contains("requires --vip");
        assertThat(setup(2, "--vip-method=aws_route53")).contains("requires --hosted-zone");
        assertThat(setup(2, ROUTES + " --eip=eipalloc-00000001"))
                .contains("--eip requires --vip-method aws_eip");
        assertThat(setup(2, "--vip=192.0.2.10 --edit-aws")).contains("requires an AWS method");
        assertUnchanged();
    }

    @Test
    void missingPermissionIsNamedWithItsStatement() {
        Map.of(
                        "CreateRoute",
                        "Routes",
                        "ModifyNetworkInterfaceAttribute",
                        "SourceDestCheck",
                        "DescribeRouteTables",
                        "Read")
                .forEach((action, sid) -> {
                    aws.change(world -> InstanceRules.sourceDestCheck(world, OWN_ENI, true));
                    aws.denials().clear();
                    aws.denials().deny(FaultMatch.action("ec2:" + action));
                    assertThat(setup(sid.equals("Read") ? 2 : 1, EDIT))
                            .containsSubsequence(
                                    "needs this IAM statement: {\"Sid\":\"" + sid, "ec2:" + action);
                    assertThat(own).hasContent(endpoints);
                });
    }

    @Test
    void unavailableApiStopsOnlyARunThatNeedsIt() {
        aws.unplug("ec2");
        String tables = " --route-tables=" + MAIN;

        assertThat(setup(2, ROUTES)).contains("could not find the route tables");
        setup(2, EDIT + tables);
        assertThat(setup(2, ROUTES + tables + " --primary-ip=127.0.7.7")).contains("127.0.0.0/16");
        assertThat(setup(0, ROUTES + tables)).contains("the check of the AWS resources has failed");
        assertThat(setup(0, "--vip=192.0.2.10")).doesNotContain("AWS");
    }

    @Test
    void lateTokenOfTheMetadataIsRequestedAgain() {
        aws.faults().add(FaultMatch.action("imds:PutToken"), new FaultEffect.Hang(), 2);

        assertThat(setup(0, EDIT)).contains("the AWS calls above were made");
    }

    @Test
    void poolListensOnARoutedAddress() throws IOException {
        Files.writeString(pool, Files.readString(pool) + "listen_addresses = '10.0.1.10'\n");

        setup(0, ROUTES);

        assertThat(pool).content().contains("listen_addresses = '*'");
    }

    @Test
    void secondaryAddressesGetAnInterface() {
        setup(
                0,
                "--vip-method=aws_secondary_ip --vip=127.0.1.50 --primary-ip=127.0.1.51 --edit-aws");

        assertThat(own).content().contains("vip_method = 'aws_secondary_ip'", "vip_interface = ");
        assertThat(aws.log().writes()).isEmpty();
    }

    @Test
    void elasticIpsNeedTwoPrivateAddresses() {
        String first = "--vip-method=aws_eip --eip=eipalloc-00000001";
        String both =
                first
                        + " --primary-eip=eipalloc-00000002 --eip-private-ip=127.0.1.10 --primary-eip-private-ip=127.0.1.20";

        assertThat(setup(0, first)).doesNotContain("there is no virtual IP");
        assertThat(pool).content().contains("listen_addresses = '*'");
        assertThat(setup(2, both)).contains("'127.0.1.20' is not an address of " + OWN_ENI);
        aws.change(world -> AddressRules.assign(world, OWN_ENI, List.of("127.0.1.20"), true));
        setup(0, both);
        assertThat(own).content().contains("aws_primary_eip_allocation_id = 'eipalloc-00000002'");
    }

    @Test
    void dnsNamesAreNormalizedAndCertified() {
        String options =
                "--vip-method=aws_route53 --hosted-zone=Z0123456789 --dns-name=DB.example.internal. --primary-dns-name=rw.example.internal";

        setup(2, options.replace("rw.example", "rw.other"));
        setup(0, options);

        assertThat(own)
                .content()
                .contains(
                        "aws_route53_record = 'db.example.internal'",
                        "aws_primary_route53_record = 'rw.example.internal'",
                        "aws_route53_compare_and_swap = on");
        assertThat(setup(0, options)).doesNotContain("written:", "does not name");
        assertThat(setup(0, "--dns-name=new.example.internal"))
                .contains("does not name new.example.internal");
    }

    private void assertUnchanged() {
        assertThat(aws.log().writes()).isEmpty();
        assertThat(own).hasContent(endpoints);
    }

    private void assertRoute(String table, String address, String eni) {
        assertThat(
                        aws.world()
                                .routeTables()
                                .get(table)
                                .route(Cidr.of(address + "/32"))
                                .map(Route::target))
                .contains(new Route.ToInterface(eni));
    }

    private String setup(int exitCode, String options) {
        String all =
                "--edit-pgpool --authkey=key --node-id=0 --nodes=127.0.0.1,127.0.1.11,127.0.1.12 --primary=127.0.0.1 "
                        + options;
        StringWriter out = new StringWriter();
        PrintWriter printer = new PrintWriter(out, true);
        int exit =
                Commands.commandLineFor("setup")
                        .setOut(printer)
                        .setErr(printer)
                        .execute(
                                Stream.concat(
                                                Stream.of("setup", "--root=" + root),
                                                Stream.of(all.split(" ")))
                                        .toArray(String[]::new));
        assertThat(exit).as("%s", out).isEqualTo(exitCode);
        return out.toString();
    }

    private Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
