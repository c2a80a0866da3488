package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;

/// The simulator's own pseudo-random generator (SplitMix64). No update of a library or platform can change the meaning
/// of a seed. Whole numbers only. Each part of the simulation has its own instance.
public final class Prng {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

    private long state;

    public Prng(long seed) {
        state = seed;
    }

    /// The finalizer of SplitMix64 for one value.
    static long mix(long value) {
        long z = value + GOLDEN_GAMMA;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    long next() {
        long result = mix(state);
        state += GOLDEN_GAMMA;
        return result;
    }

    /// A uniform number in 0 .. `bound` - 1, without modulo bias.
    long below(long bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("bound " + bound + " is not positive");
        }
        long bits = next() >>> 1;
        long result = bits % bound;
        while (bits - result + (bound - 1) < 0) {
            bits = next() >>> 1;
            result = bits % bound;
        }
        return result;
    }

    public int below(int bound) {
        return (int) below((long) bound);
    }

    /// A uniform number in `least` .. `most`, both inclusive.
    public int between(int least, int most) {
        return least + below(most - least + 1);
    }

    /// A uniform duration in `least` .. `most`, both inclusive, to the nanosecond.
    Duration between(Duration least, Duration most) {
        return Duration.ofNanos(nanosBetween(least, most));
    }

    /// The same as [#between(Duration, Duration)], in nanoseconds.
    long nanosBetween(Duration least, Duration most) {
        long from = least.toNanos();
        return from + below(most.toNanos() - from + 1);
    }

    boolean chance(Ratio ratio) {
        return below(ratio.denominator()) < ratio.numerator();
    }

    public <T> T pick(List<T> choices) {
        return choices.get(below(choices.size()));
    }
}
