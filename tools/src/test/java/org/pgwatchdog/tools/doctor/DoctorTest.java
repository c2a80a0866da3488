package org.pgwatchdog.tools.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.tools.doctor.ExaminedNode.EIP;
import static org.pgwatchdog.tools.doctor.ExaminedNode.ENI;
import static org.pgwatchdog.tools.doctor.ExaminedNode.VPC;
import static org.pgwatchdog.tools.doctor.ExaminedNode.eni;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.awsstandin.fault.FaultEffect;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.awsstandin.world.AddressRules;
import org.pgwatchdog.awsstandin.world.InstanceRules;
import org.pgwatchdog.awsstandin.world.NetworkInterface;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.tools.doctor.check.Result;
import org.pgwatchdog.vip.aws.AnswerDevice;

/// The doctor with the real SDK against the stand-in for AWS.
@Tag("slow")
@Tag("ci")
class DoctorTest {
    private static final FaultMatch LOOKUP_OF_THE_OTHER =
            FaultMatch.action("imds:GetMetadata").on("02:00:00:00:00:0a/interface-id");

    @TempDir Path directory;

    static List<Spoilt> misconfigurations() {
        return Stream.of(InstanceFaults.ALL, RouteFaults.ALL, NameFaults.ALL, HostFaults.ALL)
                .flatMap(List::stream)
                .toList();
    }

    /// The first run in a process loads the SDK, which on a busy machine takes seconds.
    @BeforeAll
    static void loadTheSdk(@TempDir Path directory) throws IOException {
        try (var node = new ExaminedNode(directory).routeTables().route53()) {
            node.put("vip_method", "aws_route_table,aws_route53").examine(false);
        }
    }

    @ParameterizedTest
    @MethodSource("misconfigurations")
    void aSingleMisconfigurationIsFoundAndNothingElse(Spoilt spoilt) throws IOException {
        try (var node = new ExaminedNode(directory)) {
            spoilt.spoil().accept(node);
            List<CheckFinding> bad = new ArrayList<>(node.bad(node.examine(false)));
            if (spoilt.check().equals("backends")) {
                // The logins at a backend that hangs cannot be tested.
                bad.removeIf(one ->
                        one.check().equals("backend-logins") && one.result() == Result.UNDECIDED);
            }
            assertThat(bad).hasSize(1);
            CheckFinding only = bad.getFirst();
            assertThat(only.check()).isEqualTo(spoilt.check());
            assertThat(only.result()).isEqualTo(spoilt.result());
            assertThat(only.code().orElse(0)).isEqualTo(spoilt.code());
            assertThat(only.text()).contains(spoilt.seen()).doesNotContain("\n");
            assertThat(only.remedy()).contains(spoilt.remedy());
        }
    }

    static List<Spoilt> goodSetUps() {
        return List.of(
                good("route tables by id", ExaminedNode::routeTables),
                good(
                        "route tables of the VPC",
                        node ->
                                node.routeTables()
                                        .put("aws_route_table_ids", "")
                                        .put("aws_vpc_id", VPC)),
                good(
                        "route tables with every right asked for",
                        node ->
                                node.routeTables()
                                        .put("aws_create_missing_route", "on")
                                        .put("aws_delete_route_on_release", "on")
                                        .put("aws_fix_source_dest_check", "on")),
                good(
                        "route tables by another role",
                        node ->
                                node.routeTables()
                                        .put(
                                                "aws_role_arn",
                                                "arn:aws:iam::123456789012:role/routes")),
                good("Elastic IP", ExaminedNode::elasticIp),
                good(
                        "Elastic IP held by the other node",
                        node -> {
                            node.elasticIp();
                            node.aws.change(world ->
                                    AddressRules.associate(
                                            world,
                                            world.addresses().get(EIP),
                                            world.interfaces().get(eni(2)),
                                            Optional.empty(),
                                            true));
                        }),
                good("secondary address", ExaminedNode::secondaryAddress),
                good("Route 53", ExaminedNode::route53),
                good(
                        "several methods",
                        node ->
                                node.routeTables()
                                        .elasticIp()
                                        .route53()
                                        .put("vip_method", "aws_route_table,aws_eip,aws_route53")),
                good("no AWS, no virtual IP", node -> node.put("vip_method", "command")));
    }

    private static Spoilt good(String name, Consumer<ExaminedNode> make) {
        return new Spoilt(name, make, "", Result.OK, 0, "", "");
    }

    @ParameterizedTest
    @MethodSource("goodSetUps")
    void nothingBadIsReportedOfAGoodSetUp(Spoilt setUp) throws IOException {
        try (var node = new ExaminedNode(directory)) {
            setUp.spoil().accept(node);
            List<CheckFinding> findings = node.examine(false);
            assertThat(node.bad(findings)).isEmpty();
            assertThat(findings).anyMatch(one -> one.result() == Result.OK);
            assertThat(node.aws.log().applied()).isEmpty();
        }
    }

    @Test
    void standbysThatWouldFollowNobodyAreReported() throws IOException {
        try (var node = new ExaminedNode(directory)) {
            for (String backend : List.of("0", "1", "2")) {
                node.put("backend_hostname" + backend, "127.0.0.1")
                        .put("backend_port" + backend, Integer.toString(FreePorts.next()));
            }
            node.put("failover_command", "echo \"another tool promotes\"");
            assertThat(textsOf("commands", node))
                    .noneMatch(text -> text.contains("none can take over"));
            node.put("failover_command", "sh -c true");
            assertThat(textsOf("commands", node))
                    .anyMatch(text -> text.contains("none can take over"));
            node.put("follow_primary_command", "true");
            assertThat(textsOf("commands", node))
                    .noneMatch(text -> text.contains("none can take over"));
        }
    }

    private static List<String> textsOf(String check, ExaminedNode node) throws IOException {
        return node.examine(false).stream()
                .filter(one -> one.check().equals(check))
                .map(CheckFinding::text)
                .toList();
    }

    @Test
    void theSourceDestCheckIsMendedWhenAsked() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            node.aws.change(world -> InstanceRules.sourceDestCheck(world, ENI, true));
            List<CheckFinding> mended = node.examine(true);
            assertThat(node.bad(mended)).isEmpty();
            assertThat(mended)
                    .anyMatch(one ->
                            one.check().equals("aws-source-dest-check")
                                    && one.text().contains("has been switched off (--fix)"));
            assertThat(node.aws.world().interfaces().get(ENI).sourceDestCheck()).isFalse();
        }
    }

    @Test
    void anotherInstancesInterfaceIsNeverMended() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            node.put("aws_network_interface_id", eni(2));
            node.aws.change(world -> InstanceRules.sourceDestCheck(world, eni(2), true));
            assertThat(node.bad(node.examine(true)))
                    .extracting(CheckFinding::check)
                    .containsExactly("aws-interface", "aws-source-dest-check");
            assertThat(node.aws.world().interfaces().get(eni(2)).sourceDestCheck()).isTrue();
        }
    }

    @Test
    void aFailedMendingSaysWhy() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            node.aws.change(world -> InstanceRules.sourceDestCheck(world, ENI, true));
            node.aws.denials().deny(FaultMatch.action("ec2:ModifyNetworkInterfaceAttribute"));
            CheckFinding only = node.bad(node.examine(true)).getFirst();
            assertThat(only.code()).hasValue(11);
            assertThat(only.text())
                    .contains("--fix failed")
                    .contains("ec2:ModifyNetworkInterfaceAttribute on arn");
        }
    }

    @Test
    void everyCheckHasItsResultInTimeThoughAwsHangs() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables().route53()) {
            node.put("vip_method", "aws_route_table,aws_route53");
            for (String service : List.of("ec2:*", "route53:*", "sts:*", "imds:*")) {
                node.aws.faults().add(FaultMatch.action(service), new FaultEffect.Hang());
            }
            long start = System.nanoTime();
            List<CheckFinding> findings = node.examine(false, CheckLimits.PROGRAM_MAX);
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            assertThat(took).isLessThan(CheckLimits.PROGRAM_MAX.plusSeconds(2));
            assertThat(node.bad(findings))
                    .extracting(CheckFinding::check)
                    .containsExactly("aws-metadata");
        }
    }

    @Test
    void oneLateTokenIsNoHopLimit() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            node.aws.faults().add(FaultMatch.action("imds:PutToken"), new FaultEffect.Hang(), 1);
            assertThat(node.examine(false, Duration.ofSeconds(15)))
                    .extracting(CheckFinding::text)
                    .isNotEmpty()
                    .noneMatch(text -> text.contains("hop limit"));
        }
    }

    @Test
    void aSlowEc2IsNotCalledDead() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            node.aws
                    .faults()
                    .add(
                            FaultMatch.action("ec2:*"),
                            new FaultEffect.DelayAnswer(Duration.ofMillis(6300)));
            List<CheckFinding> findings = node.examine(false, Duration.ofSeconds(15));
            assertThat(node.bad(findings))
                    .filteredOn(one -> one.result() != Result.UNDECIDED)
                    .singleElement()
                    .satisfies(slow -> {
                        assertThat(slow.check()).isEqualTo("aws-endpoint");
                        assertThat(slow.result()).isEqualTo(Result.WARN);
                        assertThat(slow.code()).hasValue(106);
                        assertThat(slow.text()).contains(" answers, but took ");
                    });
        }
    }

    @Test
    void theRegionIsToldWithWhoNamedIt() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            assertThat(region(node).text()).isEqualTo("ap-northeast-1, from the instance metadata");
            node.put("aws_region", "eu-west-1");
            CheckFinding elsewhere = region(node);
            assertThat(elsewhere.code()).hasValue(107);
            assertThat(elsewhere.text())
                    .isEqualTo(
                            "eu-west-1, from aws_region, but this instance is in ap-northeast-1");
            node.route53();
            assertThat(region(node).result()).as("Route 53 is global").isEqualTo(Result.OK);
        }
    }

    private static CheckFinding region(ExaminedNode node) {
        return node.examine(false).stream()
                .filter(found -> found.check().equals("aws-region"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theInterfaceThatAnswersLeaveByIsLookedAtToo() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            String other = addAnsweringInterface(node);
            // One lost answer must not hide the problem.
            node.aws.faults().add(LOOKUP_OF_THE_OTHER, new FaultEffect.Hang(), 1);
            assertThat(node.bad(node.examine(false)))
                    .singleElement()
                    .satisfies(found -> {
                        assertThat(found.check()).isEqualTo("aws-source-dest-check");
                        assertThat(found.code()).hasValue(11);
                        assertThat(found.text()).contains(other + " drops replies from the VIP");
                    });
            assertThat(node.bad(node.examine(true))).isEmpty();
            assertThat(node.aws.world().interfaces().get(other).sourceDestCheck()).isFalse();
        }
    }

    @Test
    void anInterfaceThatCouldNotBeLookedAtIsMentioned() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            addAnsweringInterface(node);
            node.aws.faults().add(LOOKUP_OF_THE_OTHER, new FaultEffect.Hang());

            assertThat(node.examine(false))
                    .filteredOn(found -> found.check().equals("aws-source-dest-check"))
                    .extracting(CheckFinding::text)
                    .anyMatch(text -> text.startsWith("could not check whether replies leave"));
        }
    }

    /// Gives the node a second interface, which has the default route and the source/destination check, and returns its id.
    private String addAnsweringInterface(ExaminedNode node) throws IOException {
        String other = "eni-0000000000000000a";
        node.aws.change(world ->
                world.interfaces()
                        .put(
                                other,
                                new NetworkInterface(
                                        other,
                                        "subnet-00000000000000001",
                                        "02:00:00:00:00:0a",
                                        List.of("127.0.1.20"),
                                        true,
                                        Optional.of(
                                                new NetworkInterface.Attachment(
                                                        "eni-attach-0a", ExaminedNode.INSTANCE, 1)),
                                        Map.of())));
        Path routes =
                Files.writeString(
                        directory.resolve("routes"),
                        """
                        Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
                        eth0 00000000 0101007F 0003 0 0 200 00000000 0 0 0
                        eth1 00000000 0101007F 0003 0 0 100 00000000 0 0 0
                        eth0 0001007F 00000000 0001 0 0 0 00FFFFFF 0 0 0
                        """);
        Path device = Files.createDirectory(directory.resolve("eth1"));
        Files.writeString(device.resolve("address"), "02:00:00:00:00:0a\n");
        node.answers = new AnswerDevice(routes, directory);
        return other;
    }

    @Test
    void lateMetadataAreNoFailure() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            node.aws.faults().add(FaultMatch.action("imds:*"), new FaultEffect.Hang());
            List<CheckFinding> findings = node.examine(false, CheckLimits.PROGRAM_MAX);
            assertThat(node.bad(findings))
                    .allSatisfy(one ->
                            assertThat(one.result()).as(one.text()).isEqualTo(Result.UNDECIDED))
                    .extracting(CheckFinding::check)
                    .contains("aws-metadata");
        }
    }

    @Test
    void aHangingEc2IsOneFindingAndTheRestIsSkipped() throws IOException {
        try (var node = new ExaminedNode(directory).routeTables()) {
            node.aws.faults().add(FaultMatch.action("ec2:*"), new FaultEffect.Hang());
            List<CheckFinding> findings = node.examine(false, CheckLimits.PROGRAM_MAX);
            assertThat(node.bad(findings))
                    .extracting(CheckFinding::check)
                    .containsExactly("aws-endpoint");
            assertThat(node.bad(findings).getFirst().result()).isEqualTo(Result.UNDECIDED);
            assertThat(node.bad(findings).getFirst().code()).hasValue(106);
            assertThat(findings)
                    .filteredOn(one -> one.check().equals("aws-rights"))
                    .singleElement()
                    .extracting(CheckFinding::text)
                    .isEqualTo("needs EC2 to answer, see aws-endpoint");
        }
    }

    @Test
    void aCheckThatRunsOutOfTimeIsUndecided() throws IOException {
        try (var node = new ExaminedNode(directory)) {
            node.filterPeer();
            assertThat(node.examine(false, Duration.ofMillis(50)))
                    .filteredOn(one -> one.check().equals("peers"))
                    .singleElement()
                    .satisfies(late -> {
                        assertThat(late.result()).isEqualTo(Result.UNDECIDED);
                        assertThat(late.text())
                                .isEqualTo("the check ran out of time: no result within 50 ms");
                        assertThat(late.remedy())
                                .contains("run doctor again", "network file system");
                    });
        }
    }
}
