package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.failure;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.Place;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;

/// `aws-metadata`: the instance metadata service answers by version 2 and tells where this node is.
record MetadataCheck(AwsCheckContext scene) {
    private static final String INSTANCE = "instance-id";

    /// Time limit for a request by version 1. A refusal takes milliseconds; no answer means that packets are lost.
    private static final Duration PLAIN_MAX = Duration.ofSeconds(1);

    List<CheckFinding> look(TimeBudget time) {
        Duration limit = CheckLimits.share(time.limit(), CheckLimits.METADATA);
        ApiResult<String> answer = scene.metadata().text(INSTANCE, limit);
        boolean tokenLost = isLate(answer) && answersWithoutToken();
        if (tokenLost) {
            // A hop limit keeps every token away; one late answer proves nothing.
            answer = scene.metadata().text(INSTANCE, PLAIN_MAX);
        }
        if (answer instanceof ApiResult.Done<String>(var instance)) {
            return answered(instance).alone();
        }
        AwsProblem problem =
                tokenLost && isLate(answer) ? hopLimit() : problem(answer.failure().orElseThrow());
        return (needed() ? fail(problem) : warn(problem)).alone();
    }

    /// Whether the metadata are the only source for the location of this node.
    private boolean needed() {
        return scene.region().named().isEmpty() || scene.subject().vip().interfaceId().isEmpty();
    }

    private CheckFinding answered(String instance) {
        return switch (scene.place()) {
            case ApiResult.Done<Place>(var here) ->
                    ok(
                            "IMDSv2 answers: "
                                    + instance
                                    + " in "
                                    + here.zone()
                                    + ", interface "
                                    + here.interfaceId()
                                    + (here.vpcId().isEmpty() ? "" : ", " + here.vpcId()));
            case ApiResult.Failed<Place>(var fault) ->
                    failure(
                            AwsProblem.of(fault).code(),
                            "could not determine this node's location: " + fault.text(),
                            "set aws_region and aws_network_interface_id");
        };
    }

    private static boolean isLate(ApiResult<String> answer) {
        return answer.failedWith(FaultKind.TIMED_OUT);
    }

    private static AwsProblem hopLimit() {
        return new AwsProblem(
                Code.TIMEOUT,
                "the metadata service answers, but its token (PUT) does not arrive: the hop limit is"
                        + " too low for this container",
                "aws ec2 modify-instance-metadata-options --instance-id ID"
                        + " --http-put-response-hop-limit 2");
    }

    private static AwsProblem problem(ApiFault fault) {
        String remedy =
                fault.kind() == FaultKind.DENIED
                        ? "aws ec2 modify-instance-metadata-options --instance-id ID"
                                + " --http-endpoint enabled"
                        : "run this on the instance itself and allow access to 169.254.169.254, or set"
                                + " aws_region and aws_network_interface_id";
        return AwsProblem.of(fault).withRemedy(remedy);
    }

    private boolean answersWithoutToken() {
        return scene.metadata()
                .textWithoutToken(INSTANCE, PLAIN_MAX)
                .fold(_ -> true, fault -> fault.is(FaultKind.CREDENTIALS));
    }
}
