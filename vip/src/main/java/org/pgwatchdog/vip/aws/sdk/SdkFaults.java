package org.pgwatchdog.vip.aws.sdk;

import java.net.SocketTimeoutException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ErrorCodes;
import org.pgwatchdog.vip.aws.api.FaultKind;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.services.sts.model.StsException;

/// Translates the SDK's exceptions to an [ApiFault].
final class SdkFaults {
    private SdkFaults() {}

    /// @param fault an exception of the SDK, or one that its HTTP client passes on unchanged: an `UncheckedIOException`
    /// of a connection that breaks between its opening and the request
    static ApiFault of(String call, String target, RuntimeException fault) {
        Optional<StsException> role = ofRole(fault);
        if (role.isPresent() && !call.equals("GetCallerIdentity") && !call.startsWith("Decode")) {
            return ofAnswer("AssumeRole", "for " + call + " " + target, role.get());
        }
        if (fault instanceof AwsServiceException answer) {
            return ofAnswer(call, target, answer);
        }
        if (PermitInterceptor.stopped(fault)) {
            return ApiFault.withheld(call, target);
        }
        return new ApiFault(
                kindWithoutAnswer(fault),
                call,
                target,
                root(fault).getClass().getSimpleName(),
                String.valueOf(root(fault).getMessage()),
                "");
    }

    /// The answer of the security token service if a call failed before it was made, because its role was not to be had.
    private static Optional<StsException> ofRole(Throwable fault) {
        for (Throwable each = fault; each != null; each = each.getCause()) {
            if (each instanceof StsException answer) {
                return Optional.of(answer);
            }
        }
        return Optional.empty();
    }

    private static ApiFault ofAnswer(String call, String target, AwsServiceException answer) {
        AwsErrorDetails details = answer.awsErrorDetails();
        String code = details == null ? "" : text(details.errorCode());
        String message = text(details == null ? answer.getMessage() : details.errorMessage());
        return new ApiFault(
                ErrorCodes.kind(answer.statusCode(), code, message),
                call,
                target,
                code.isEmpty() ? "HTTP " + answer.statusCode() : code,
                message,
                text(answer.requestId()));
    }

    private static FaultKind kindWithoutAnswer(RuntimeException fault) {
        if (fault instanceof ApiCallTimeoutException
                || fault instanceof ApiCallAttemptTimeoutException
                || fault instanceof AbortedException
                || root(fault) instanceof SocketTimeoutException) {
            return FaultKind.TIMED_OUT;
        }
        String message = String.valueOf(fault.getMessage()).toLowerCase(Locale.ROOT);
        if (message.contains("invalid configuration")) {
            return FaultKind.INVALID;
        }
        return message.contains("unable to load credentials")
                ? FaultKind.NO_CREDENTIALS
                : FaultKind.UNREACHABLE;
    }

    private static Throwable root(Throwable fault) {
        Throwable deepest = fault;
        for (Throwable cause = fault.getCause(); cause != null; cause = cause.getCause()) {
            deepest = cause;
        }
        return deepest;
    }

    private static String text(@Nullable String maybe) {
        return Objects.requireNonNullElse(maybe, "");
    }
}
