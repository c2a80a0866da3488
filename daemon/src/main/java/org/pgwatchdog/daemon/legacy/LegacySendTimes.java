package org.pgwatchdog.daemon.legacy;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import org.pgwatchdog.core.legacy.message.WallTime;

/// Provides the send times of requests: the wall clock, but always later than the last value, so that no two requests
/// have the same hash (protocol v3, 7.6). Thread-safe.
public final class LegacySendTimes {
    static final long MICROS = 1_000_000;

    /// How far send times may be ahead of the wall clock, because each must be later than the one before. If the clock
    /// is set back by more, the send times follow it.
    private static final Duration SEND_TIME_LEAD_MAX = Duration.ofSeconds(1);

    private final InstantSource clock;
    private long last;

    LegacySendTimes(InstantSource clock) {
        this.clock = clock;
    }

    synchronized WallTime next() {
        long now = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
        boolean ahead = last >= now && last - now < SEND_TIME_LEAD_MAX.toNanos() / 1_000;
        last = ahead ? last + 1 : now;
        return of(last);
    }

    /// The current wall clock time.
    WallTime now() {
        return of(clock.instant());
    }

    /// A time as the packets carry it.
    public static WallTime of(Instant time) {
        return of(ChronoUnit.MICROS.between(Instant.EPOCH, time));
    }

    static WallTime of(long micros) {
        return new WallTime((micros / MICROS) & WallTime.FIELD_MAX, micros % MICROS);
    }
}
