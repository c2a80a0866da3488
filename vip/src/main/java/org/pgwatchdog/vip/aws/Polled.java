package org.pgwatchdog.vip.aws;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pgwatchdog.vip.aws.api.ApiResult;

/// The result of reading repeatedly until a condition is met.
///
/// @param last the latest answer; empty if there was none
/// @param satisfied whether it meets the condition
record Polled<T>(Optional<T> last, boolean satisfied) {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

    /// Reads until the answer meets the condition, a read fails, or the time is up. An interrupt ends it.
    static <T> Polled<T> until(
            Deadline end, Function<Deadline, ApiResult<T>> read, Predicate<T> hoped) {
        return until(end, AwsLimits.PAUSE_MAX, read, hoped);
    }

    /// The same with pauses that grow up to another limit.
    static <T> Polled<T> until(
            Deadline end,
            Duration pauseMax,
            Function<Deadline, ApiResult<T>> read,
            Predicate<T> hoped) {
        Optional<T> last = Optional.empty();
        Duration pause = FIRST_PAUSE;
        while (read.apply(end) instanceof ApiResult.Done<T>(T answer)) {
            last = Optional.of(answer);
            if (hoped.test(answer)) {
                return new Polled<>(last, true);
            }
            if (!end.pause(pause)) {
                break;
            }
            pause = Deadline.shorter(pause.multipliedBy(2), pauseMax);
        }
        return new Polled<>(last, false);
    }
}
