package org.pgwatchdog.vip.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.vip.aws.DriftScene.LIMIT;
import static org.pgwatchdog.vip.aws.DriftScene.TABLE;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.awsstandin.fault.FaultEffect;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.vip.VipOutcome;

/// Refusals whose code at AWS says something else than what is wrong, at a stand-in for AWS.
class RightCausesTest {
    private final DriftScene scene = new DriftScene();

    @AfterEach
    void close() {
        System.clearProperty("aws.useFipsEndpoint");
        scene.close();
    }

    private static String refusal(AwsVirtualIp vip) {
        VipOutcome outcome = vip.acquire(LIMIT);
        assertThat(outcome.succeeded()).as(outcome.detail()).isFalse();
        return outcome.detail();
    }

    @Test
    void anElasticIpOfANatGatewayIsNoMatterOfKeys() {
        scene.aws
                .faults()
                .add(
                        FaultMatch.action("ec2:AssociateAddress"),
                        new FaultEffect.Fail(
                                400,
                                "AuthFailure",
                                "You do not have permission to access the specified resource."));
        assertThat(refusal(scene.elasticIp(1)))
                .contains("a NAT gateway or load balancer has this Elastic IP")
                .doesNotContain("instance profile");
    }

    @Test
    void aRoleThatCannotBeAssumedIsNamed() {
        scene.roleArn = "arn:aws:iam::210987654321:role/routes";
        scene.aws.denials().deny(FaultMatch.action("sts:AssumeRole"));
        assertThat(refusal(scene.routes(1, TABLE)))
                .contains("AssumeRole for ReplaceRoute", "trust policy")
                .doesNotContain("allow ec2:");
    }

    @Test
    void twoWaysToNameAnEndpointAreAMatterOfConfiguration() {
        System.setProperty("aws.useFipsEndpoint", "true");
        assertThat(refusal(scene.routes(1, TABLE)))
                .contains("use_fips_endpoint", "aws_endpoint_url")
                .doesNotContain("NAT");
    }

    @Test
    void aTimeOutNamesTheCallThatTookTheTime() {
        AwsVirtualIp vip = scene.routes(1, TABLE);
        assertThat(vip.prepare(LIMIT)).isEmpty();
        scene.aws.faults().add(FaultMatch.action("ec2:*"), new FaultEffect.Hang());
        assertThat(vip.prepare(Duration.ofSeconds(1)))
                .isNotEmpty()
                .allMatch(problem -> problem.contains("Describe"));
    }
}
