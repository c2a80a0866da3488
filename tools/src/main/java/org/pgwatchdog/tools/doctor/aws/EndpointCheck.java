package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.failure;
import static org.pgwatchdog.tools.doctor.aws.Findings.warning;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.tools.doctor.check.Fact;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.Place;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.Partition;

/// `aws-endpoint` and `aws-clock`: the EC2 endpoint of the region answers, and its time agrees with this host's clock.
final class EndpointCheck {
    private static final String NEEDS_REGION = "needs to know the region, see aws-metadata";
    private static final Duration OFFSET_WARN = Duration.ofSeconds(5);

    /// The difference from which on the check fails. Some AWS services refuse signatures that are 5 minutes off, others
    /// 15 minutes.
    private static final Duration OFFSET_FAIL = Duration.ofMinutes(5);

    private final AwsCheckContext scene;
    private final Fact<EndpointProbe> probe;

    EndpointCheck(AwsCheckContext scene, TimeBudget time) {
        this.scene = scene;
        this.probe =
                new Fact<>(() ->
                        EndpointProbe.of(
                                endpoint(),
                                time.atMost(CheckLimits.CONNECT_MAX),
                                scene.subject().clock()));
    }

    CheckFinding reachable() {
        if (!scene.isPlaced()) {
            return skipped(NEEDS_REGION);
        }
        if (scene.networkInterface() instanceof ApiResult.Failed<?>(ApiFault fault)
                && !hasAnswered(fault)) {
            return unanswered(AwsProblem.of(fault));
        }
        return scene.isSlow() ? slow() : ok(endpoint() + " answers");
    }

    /// Whether the endpoint answers although the first request has failed. The probe decides if that was not sent.
    private boolean hasAnswered(ApiFault fault) {
        return fault.is(FaultKind.NO_CREDENTIALS, FaultKind.WITHHELD)
                ? probe.get().fault().isEmpty()
                : !fault.is(FaultKind.UNREACHABLE, FaultKind.TIMED_OUT);
    }

    private CheckFinding unanswered(AwsProblem problem) {
        Optional<String> unreached = probe.get().fault();
        if (unreached.isEmpty()) {
            CheckFinding late =
                    failure(
                            problem.code(),
                            endpoint()
                                    + " can be reached, but does not answer in time: "
                                    + problem.cause(),
                            "see the AWS health dashboard, and check the network path (proxy, VPC endpoint)");
            return problem.code() == Code.TIMEOUT ? late.asTimeout() : late;
        }
        return failure(
                problem.code(),
                endpoint() + " does not answer: " + problem.cause() + "; " + unreached.get(),
                "allow this node to reach the endpoint (NAT or VPC endpoint, security group,"
                        + " DNS), or set aws_endpoint_url_ec2");
    }

    private CheckFinding slow() {
        return warning(
                Code.TIMEOUT,
                endpoint()
                        + " answers, but took "
                        + scene.firstAnswer().toMillis()
                        + " ms: a takeover will take that long, too",
                "see the AWS health dashboard, and check the network path (proxy, VPC"
                        + " endpoint); aws_api_timeout must be longer");
    }

    CheckFinding clock() {
        if (!scene.isPlaced()) {
            return skipped(NEEDS_REGION);
        }
        Optional<Duration> measured = probe.get().clockOffset();
        if (measured.isEmpty()) {
            return skipped("no response from which to read the time, see aws-endpoint");
        }
        Duration offset = measured.get();
        long seconds = Math.round(offset.toMillis() / 1000.0);
        if (offset.abs().compareTo(OFFSET_WARN) <= 0) {
            return ok("this host's clock is within a few seconds of AWS's");
        }
        var problem =
                new AwsProblem(
                        Code.CALL_FAILED,
                        "this host's clock is "
                                + Math.abs(seconds)
                                + " s "
                                + (seconds > 0 ? "ahead of" : "behind")
                                + " AWS's",
                        "synchronize the clock with chronyd or ntpd (server 169.254.169.123 on EC2)");
        return offset.abs().compareTo(OFFSET_FAIL) > 0 ? fail(problem) : warn(problem);
    }

    private URI endpoint() {
        return scene.subject()
                .aws()
                .ec2Endpoint()
                .orElseGet(() -> regional(scene.here(Place::region)));
    }

    private static URI regional(String region) {
        return URI.create("https://ec2." + region + "." + Partition.of(region).domain());
    }
}
