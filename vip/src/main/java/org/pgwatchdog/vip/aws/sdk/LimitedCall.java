package org.pgwatchdog.vip.aws.sdk;

import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;
import org.pgwatchdog.vip.aws.api.FaultKind;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkException;

/// Makes each call of the SDK on a separate thread, so that the time limit holds wherever the call hangs: in a name
/// lookup, at a service that sends a byte a second, or while it fetches the credentials of the instance. A call that
/// exceeds its limit is interrupted, which closes its connection, and sends nothing any more.
///
/// @param credentials renewed when the service refuses them
record LimitedCall(Credentials credentials) {
    /// @param call receives the configuration to put on the request
    <T> ApiResult<T> make(
            String name,
            String target,
            CallTerms terms,
            Function<AwsRequestOverrideConfiguration, T> call) {
        var time = new TimeLimit(terms.limit());
        AwsRequestOverrideConfiguration override =
                AwsRequestOverrideConfiguration.builder()
                        .putExecutionAttribute(
                                PermitInterceptor.PERMIT,
                                () -> !time.spent() && terms.permit().getAsBoolean())
                        .build();
        return await(name, target, terms, () -> attempt(name, target, override, call));
    }

    private static <T> ApiResult<T> await(
            String name, String target, CallTerms terms, Supplier<ApiResult<T>> attempt) {
        Task<ApiResult<T>> call = Task.startOnVirtualThread("aws-" + name, attempt);
        Optional<ApiResult<T>> answer = call.await(terms.limit());
        if (answer.isEmpty()) {
            call.interrupt();
            return Thread.currentThread().isInterrupted()
                    ? timedOut(name, target, "interrupted")
                    : tooLate(name, target, terms);
        }
        return answer.get().failedWith(FaultKind.WITHHELD) && terms.permit().getAsBoolean()
                ? tooLate(name, target, terms)
                : answer.get();
    }

    private <T> ApiResult<T> attempt(
            String name,
            String target,
            AwsRequestOverrideConfiguration override,
            Function<AwsRequestOverrideConfiguration, T> call) {
        try {
            return ApiResult.done(call.apply(override));
        } catch (SdkException | UncheckedIOException | PermitInterceptor.Withheld fault) {
            ApiFault what = SdkFaults.of(name, target, fault);
            // EC2 reports an expired session with the same code as a wrong clock.
            if (what.is(FaultKind.CREDENTIALS, FaultKind.CLOCK)) {
                credentials.renew();
            }
            return ApiResult.failed(what);
        }
    }

    /// Also the result if the request was withheld only because its time was up when it was ready to be sent.
    private static <T> ApiResult<T> tooLate(String name, String target, CallTerms terms) {
        return timedOut(name, target, "no answer within " + terms.limit().toMillis() + " ms");
    }

    private static <T> ApiResult<T> timedOut(String name, String target, String what) {
        return ApiResult.failed(ApiFault.local(FaultKind.TIMED_OUT, name, target, what));
    }
}
