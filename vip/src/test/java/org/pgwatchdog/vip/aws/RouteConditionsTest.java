package org.pgwatchdog.vip.aws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.awsstandin.AwsStandIn;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.awsstandin.world.WorldBuilder;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;
import org.pgwatchdog.vip.aws.sdk.ClientSettings;
import org.pgwatchdog.vip.aws.sdk.SdkClients;

/// An instance whose routes lead to its second interface, while answers leave by its first.
class RouteConditionsTest {
    private static final String VPC = "vpc-0000000000000000a";
    private static final String SUBNET = "subnet-00000000000000001";
    private static final String INSTANCE = "i-00000000000000001";
    private static final String FIRST = "eni-00000000000000001";
    private static final String SECOND = "eni-00000000000000002";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path devices;

    private final AwsStandIn aws =
            AwsStandIn.start(
                    new WorldBuilder("ap-northeast-1", "123456789012")
                            .vpc(VPC, "10.0.0.0/16")
                            .subnet(SUBNET, VPC, "10.0.1.0/24", "ap-northeast-1a")
                            .instance(INSTANCE)
                            .networkInterface(FIRST, INSTANCE, SUBNET, List.of("10.0.1.11"), true)
                            .networkInterface(SECOND, INSTANCE, SUBNET, List.of("10.0.1.12"), true)
                            .build());
    private final InstanceMetadata metadata = new InstanceMetadata(aws.imds(INSTANCE));
    private final SdkClients clients =
            new SdkClients(
                    new ClientSettings(
                            "ap-northeast-1",
                            Optional.of(aws.ec2()),
                            Optional.of(aws.route53()),
                            Optional.of(aws.sts()),
                            Optional.of(aws.imds(INSTANCE)),
                            "",
                            Duration.ofSeconds(30)));

    @BeforeEach
    void theDefaultRouteLeadsOutByTheFirst() throws IOException {
        System.setProperty("aws.profile", "none-of-this-name");
        Files.writeString(devices.resolve("routes"), "eth0 00000000 0101007F 3 0 0 100 00000000\n");
        Files.writeString(
                Files.createDirectory(devices.resolve("eth0")).resolve("address"),
                aws.world().interfaces().get(FIRST).mac() + "\n");
    }

    @AfterEach
    void close() {
        System.clearProperty("aws.profile");
        clients.close();
        aws.close();
    }

    private List<AwsProblem> unmet(boolean fix) {
        Place here =
                new Discovery(metadata, "", SECOND, "").find(LIMIT)
                                instanceof ApiResult.Done<Place>(var found)
                        ? found
                        : Here.PLACE;
        assertThat(here.interfaceId()).isEqualTo(SECOND);
        return new RouteConditions(
                        new RouteTables(
                                new RouteTableSettings(
                                        List.of("rtb-1"), "", Optional.empty(), false, false, fix),
                                Here.VIP),
                        new Caller(clients, new CallTries(Pace.SYSTEM, Duration.ofSeconds(30))),
                        AnswerInterface.of(
                                new AnswerDevice(devices.resolve("routes"), devices), metadata))
                .unmet(here, new Deadline(Pace.SYSTEM, LIMIT));
    }

    private List<Boolean> checks() {
        return List.of(FIRST, SECOND).stream()
                .map(id -> aws.world().interfaces().get(id).sourceDestCheck())
                .toList();
    }

    @Test
    void theCheckIsSwitchedOffAlsoWhereAnswersLeave() {
        assertThat(unmet(true)).isEmpty();
        assertThat(checks()).containsExactly(false, false);
    }

    @Test
    void nothingIsSwitchedOffUnlessConfigured() {
        assertThat(unmet(false))
                .extracting(AwsProblem::code)
                .containsExactly(Code.SOURCE_DEST_CHECK);
        assertThat(checks()).containsExactly(true, true);
    }

    @Test
    void whatMayNotBeSwitchedOffIsToldOf() {
        aws.denials().deny(FaultMatch.action("ec2:ModifyNetworkInterfaceAttribute").on(FIRST));
        assertThat(unmet(true).getFirst().text())
                .startsWith("[11] the source/destination check of " + FIRST + " drops replies");
        assertThat(checks()).containsExactly(true, false);
    }
}
