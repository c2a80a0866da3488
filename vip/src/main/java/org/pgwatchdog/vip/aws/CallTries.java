package org.pgwatchdog.vip.aws;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;
import org.pgwatchdog.vip.aws.api.FaultKind;

/// Repeats one call until it succeeds, fails for good, or the time is up.
///
/// Every call that is made here may be repeated without harm. The first attempt has only a quarter of `aws_api_timeout`
/// and the second half of it: a connection that died silently is noticed early, and a slow service still gets its time.
/// Pauses grow, with jitter, and are longer after throttling. An interrupt ends the attempts.
/// If the last attempt times out only because little time was left, the result is the failure of the attempt before it.
///
/// @param callLimit `aws_api_timeout`, the longest single attempt
/// @param hurried whether the first attempts are shorter
record CallTries(Pace pace, Duration callLimit, boolean hurried) {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final Duration FIRST_THROTTLED_PAUSE = Duration.ofMillis(200);
    private static final Duration PAUSE_AFTER_LASTING_FAULT = Duration.ofMillis(500);

    CallTries(Pace pace, Duration callLimit) {
        this(pace, callLimit, true);
    }

    /// Attempts that wait for a late answer.
    static CallTries patient(Pace pace) {
        return new CallTries(pace, AwsLimits.LONG_LOOK_MAX, false);
    }

    /// Makes a call that changes nothing.
    <T> ApiResult<T> read(Deadline deadline, Function<CallTerms, ApiResult<T>> call) {
        return run(deadline, () -> true, limit -> limit, call);
    }

    /// Makes a call that changes something, as long as the permit lasts. No attempt outlives the permit as it is when
    /// the attempt begins; the permit may be renewed before the next one.
    <T> ApiResult<T> write(
            Deadline deadline, WritePermit permit, Function<CallTerms, ApiResult<T>> call) {
        return run(deadline, permit, permit::atMost, call);
    }

    private <T> ApiResult<T> run(
            Deadline deadline,
            BooleanSupplier permit,
            UnaryOperator<Duration> bound,
            Function<CallTerms, ApiResult<T>> call) {
        ApiResult<T> last = ApiResult.failed(outOfTime(permit, deadline));
        for (int tries = 1; tries <= AwsLimits.TRIES_MAX; tries++) {
            if (!permit.getAsBoolean() || deadline.passed()) {
                return permit.getAsBoolean() ? last : ApiResult.failed(outOfTime(permit, deadline));
            }
            Duration limit = bound.apply(limitOf(tries, deadline));
            if (limit.isZero()) {
                return ApiResult.failed(outOfTime(permit, deadline));
            }
            ApiResult<T> earlier = last;
            last = call.apply(new CallTerms(limit, false, permit));
            if (!(last instanceof ApiResult.Failed<T>(ApiFault fault))) {
                return last;
            }
            boolean hadNoChance = limit.compareTo(callLimit.dividedBy(4)) < 0 && deadline.passed();
            if (tries > 1 && hadNoChance && fault.kind() == FaultKind.TIMED_OUT) {
                return earlier;
            }
            deadline.failed(fault);
            if (!again(fault.kind(), tries) || !deadline.pause(pauseAfter(fault.kind(), tries))) {
                return last;
            }
        }
        return last;
    }

    private Duration limitOf(int tries, Deadline deadline) {
        Duration patience =
                switch (hurried ? tries : Integer.MAX_VALUE) {
                    case 1 -> callLimit.dividedBy(4);
                    case 2 -> callLimit.dividedBy(2);
                    default -> callLimit;
                };
        Duration limit = Deadline.shorter(deadline.remaining(), patience);
        return limit.isZero() ? Duration.ofNanos(1) : limit;
    }

    private static boolean again(FaultKind kind, int tries) {
        return switch (kind) {
            case CREDENTIALS, CLOCK, NOT_FOUND -> tries < AwsLimits.TRIES_OF_LASTING_FAULTS;
            default -> kind.mayPass();
        };
    }

    private Duration pauseAfter(FaultKind kind, int tries) {
        return switch (kind) {
            // The call itself has waited long enough.
            case TIMED_OUT, CREDENTIALS, CLOCK -> Duration.ZERO;
            case NOT_FOUND -> PAUSE_AFTER_LASTING_FAULT;
            case THROTTLED -> jittered(FIRST_THROTTLED_PAUSE, AwsLimits.THROTTLED_PAUSE_MAX, tries);
            default -> jittered(FIRST_PAUSE, AwsLimits.PAUSE_MAX, tries);
        };
    }

    /// A random pause between half of the doubled pause and all of it.
    private Duration jittered(Duration first, Duration longest, int tries) {
        Duration doubled = first.multipliedBy(1L << Math.min(tries - 1, 10));
        Duration full = Deadline.shorter(doubled, longest);
        return Duration.ofNanos((long) (full.toNanos() * (0.5 + pace.jitter() / 2)));
    }

    /// The reason why a call is not made. It names the one before it that took the time, because that is what is wrong.
    private static ApiFault outOfTime(BooleanSupplier permit, Deadline deadline) {
        if (!permit.getAsBoolean()) {
            return ApiFault.withheld("a change", "at AWS");
        }
        return deadline.lastFault()
                .filter(fault -> fault.kind() == FaultKind.TIMED_OUT)
                .orElseGet(ApiFault::noTimeLeft);
    }
}
