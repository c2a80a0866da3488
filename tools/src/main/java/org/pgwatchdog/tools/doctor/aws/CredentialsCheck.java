package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.failure;
import static org.pgwatchdog.tools.doctor.aws.Findings.warning;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallerIdentity;
import org.pgwatchdog.vip.aws.api.CredentialsOrigin;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.NetworkInterface;

/// `aws-credentials`: credentials exist, and EC2 accepts them. Reports where they were found, but never shows them.
record CredentialsCheck(AwsCheckContext scene) {
    /// The remaining validity that causes a warning. AWS renews an instance's credentials five minutes before they
    /// expire.
    private static final Duration ENDING = Duration.ofMinutes(2);

    private static final String RENEW =
            "attach an instance profile, or replace the access keys with valid ones";

    CheckFinding look() {
        if (!scene.isPlaced()) {
            return skipped(AwsCheckContext.NEEDS_PLACE);
        }
        return scene.first()
                .ask(terms -> scene.clients().credentials(terms))
                .fold(this::judged, fault -> fail(none(fault)));
    }

    private static AwsProblem none(ApiFault fault) {
        AwsProblem plain = AwsProblem.of(fault);
        return fault.kind() == FaultKind.TIMED_OUT
                ? new AwsProblem(
                        plain.code(),
                        "timed out waiting for credentials: " + fault.message(),
                        "see aws-metadata: the instance's credentials come from the metadata service")
                : plain;
    }

    private CheckFinding judged(CredentialsOrigin origin) {
        Instant now = scene.subject().clock().instant();
        Optional<Instant> end = origin.expiresAt();
        if (end.filter(at -> at.isBefore(now)).isPresent()) {
            return failure(
                    Code.CALL_FAILED,
                    "the credentials of " + origin.place() + " expired at " + end.get(),
                    RENEW);
        }
        if (scene.networkInterface() instanceof ApiResult.Failed<NetworkInterface>(ApiFault fault)
                && fault.is(FaultKind.CREDENTIALS, FaultKind.NO_CREDENTIALS)) {
            return failure(
                    Code.CALL_FAILED,
                    "EC2 refuses the credentials of " + origin.place() + ": " + fault.code(),
                    RENEW);
        }
        if (end.filter(at -> at.isBefore(now.plus(ENDING))).isPresent()) {
            return warning(
                    Code.CALL_FAILED,
                    "the credentials of " + origin.place() + " expire at " + end.get(),
                    RENEW);
        }
        return ok(
                "from "
                        + origin.place()
                        + identity().map(who -> ", " + who.arn()).orElse("")
                        + end.map(at -> ", until " + at).orElse(""));
    }

    /// The identity of the credentials. A network without access to STS is not an error.
    private Optional<CallerIdentity> identity() {
        if (scene.blocked().isPresent()) {
            return Optional.empty();
        }
        return scene.ask(terms -> scene.clients().sts().callerIdentity(terms)).answer();
    }
}
