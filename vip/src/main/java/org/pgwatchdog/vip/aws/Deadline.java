package org.pgwatchdog.vip.aws;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.aws.api.ApiFault;

/// A moment after which nothing more is started.
final class Deadline {
    private final Pace pace;
    private final long end;
    private final AtomicReference<@Nullable ApiFault> last;

    Deadline(Pace pace, Duration limit) {
        this(pace, limit, new AtomicReference<>());
    }

    private Deadline(Pace pace, Duration limit, AtomicReference<@Nullable ApiFault> last) {
        this.pace = pace;
        this.end = pace.nanos() + limit.toNanos();
        this.last = last;
    }

    /// Remembers which call has taken time in vain, so that a later one without any time left can say why.
    void failed(ApiFault fault) {
        last.set(fault);
    }

    /// The call that failed last before this deadline.
    Optional<ApiFault> lastFault() {
        return Optional.ofNullable(last.get());
    }

    Pace pace() {
        return pace;
    }

    /// The time left, never negative.
    Duration remaining() {
        return Duration.ofNanos(Math.max(0, end - pace.nanos()));
    }

    boolean passed() {
        return end - pace.nanos() <= 0;
    }

    /// The earlier of this deadline and the end of the limit, counted from now.
    Deadline atMost(Duration limit) {
        return new Deadline(pace, shorter(remaining(), limit), last);
    }

    static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /// Waits before another attempt.
    ///
    /// @return false if no time would be left for it, or the thread is interrupted
    boolean pause(Duration pause) {
        if (remaining().compareTo(pause) <= 0 || Thread.currentThread().isInterrupted()) {
            return false;
        }
        try {
            if (!pause.isZero()) {
                pace.pause(pause);
            }
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
