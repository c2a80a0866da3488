package org.pgwatchdog.lifecheck.detect;

import java.time.Duration;

/// Learns the usual interval between one peer's heartbeats, and computes how unusual a silence is.
///
/// The intervals are assumed to have a logistic distribution, whereas the paper on phi uses a normal one. Its heavier
/// tail fits occasional lost datagrams, and the silence for a given phi has a closed form. Adding an interval costs two
/// passes over at most [#INTERVALS_MAX] numbers.
final class HeartbeatIntervalStats {
    /// The number of intervals that count. Older ones may come from times with another load.
    static final int INTERVALS_MAX = 100;

    /// The minimum number of intervals for a result.
    static final int INTERVALS_MIN = 8;

    /// The keepalive divided by this is the minimum standard deviation, because even very regular heartbeats may be
    /// late by chance. One lost heartbeat then gives a phi of nearly 5.
    private static final double DEVIATION_PART = 6;

    /// The standard deviation divided by this is the scale of a logistic distribution.
    private static final double SCALE_DIVISOR = Math.PI / StrictMath.sqrt(3);

    private static final double LN_10 = StrictMath.log(10);

    private final double keepalive;
    private final double[] intervals = new double[INTERVALS_MAX];
    private int count;
    private int next;
    private double mean;
    private double scale;

    /// @param keepalive the minimum for the expected interval
    HeartbeatIntervalStats(Duration keepalive) {
        this.keepalive = keepalive.toNanos();
    }

    void add(Duration interval) {
        intervals[next] = interval.toNanos();
        next = (next + 1) % INTERVALS_MAX;
        count = Math.min(count + 1, INTERVALS_MAX);
        double sum = 0;
        for (int i = 0; i < count; i++) {
            sum += intervals[i];
        }
        double average = sum / count;
        double squares = 0;
        for (int i = 0; i < count; i++) {
            squares += (intervals[i] - average) * (intervals[i] - average);
        }
        mean = Math.max(average, keepalive);
        scale =
                Math.max(StrictMath.sqrt(squares / count), keepalive / DEVIATION_PART)
                        / SCALE_DIVISOR;
    }

    boolean isKnown() {
        return count >= INTERVALS_MIN;
    }

    /// How unusual `silence` is: -log10 of the probability that the next heartbeat comes even later.
    double phi(Duration silence) {
        double x = (silence.toNanos() - mean) / scale;
        // Computes log10(1 + e^x) without overflow.
        return (Math.max(x, 0) + StrictMath.log1p(StrictMath.exp(-Math.abs(x)))) / LN_10;
    }

    /// The silence that has approximately this `phi`; accurate for 2 and more.
    Duration silence(double phi) {
        return Duration.ofNanos((long) (mean + scale * phi * LN_10));
    }
}
