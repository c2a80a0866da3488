package org.pgwatchdog.simulator;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.simulator.Profile.Trait;

/// The options that determine a run completely.
///
/// @param nodes 1 to 128
/// @param seed any number
/// @param duration of the phase with faults, in virtual time; multiples of 0.01 hours are printed exactly
/// @param profile the kinds of faults
public record SimulationOptions(int nodes, long seed, Duration duration, Profile profile) {
    /// The profiles that a seed may select.
    static final List<Profile> DRAWN =
            Arrays.stream(Profile.values()).filter(one -> !one.has(Trait.BY_NAME)).toList();

    private static final List<Profile> EARLIER =
            DRAWN.stream().filter(one -> !one.has(Trait.DRAWN_LATER)).toList();

    private static final BigDecimal NANOS_PER_HOUR = BigDecimal.valueOf(3_600_000_000_000L);

    /// Maximum number of nodes in a simulated cluster; there are no more node ids.
    private static final int NODES_MAX = 128;

    /// Maximum number of nodes in a cluster whose size is drawn. Larger ones take more time and find nothing new.
    private static final int NODES_DRAWN_MAX = 7;

    /// Maximum duration of the phase with faults.
    private static final Duration DURATION_MAX = Duration.ofHours(10_000);

    public SimulationOptions {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalArgumentException(
                    "nodes must be 1 to " + NODES_MAX + ", not " + nodes);
        }
        if (profile.has(Trait.WITNESS_STORE) && nodes != 2) {
            throw new IllegalArgumentException(
                    "profile " + profile.label() + " has 2 nodes, not " + nodes);
        }
        if (duration.isNegative() || duration.compareTo(DURATION_MAX) > 0) {
            throw new IllegalArgumentException("hours must be 0 to " + DURATION_MAX.toHours());
        }
    }

    /// The run for `seed`. Options that are not given are drawn from it.
    public static SimulationOptions of(
            long seed, OptionalInt nodes, Optional<Duration> duration, Optional<Profile> profile) {
        Prng prng = new Seed(seed).derive("options");
        int drawnNodes = prng.chance(Ratio.percent(50)) ? 3 : prng.between(1, NODES_DRAWN_MAX);
        Duration drawnDuration = hours(BigDecimal.valueOf(prng.between(4, 14), 2));
        Profile earlier = prng.pick(EARLIER);
        Profile any = new Seed(seed).derive("profile").pick(DRAWN);
        Profile drawnProfile = any.has(Trait.DRAWN_LATER) ? any : earlier;
        return new SimulationOptions(
                nodes.orElse(
                        profile.filter(one -> one.has(Trait.WITNESS_STORE)).isPresent()
                                ? 2
                                : drawnNodes),
                seed,
                duration.orElse(drawnDuration),
                profile.orElse(drawnProfile));
    }

    /// Converts a number of hours, including fractions.
    public static Duration hours(BigDecimal hours) {
        return Duration.ofNanos(
                hours.multiply(NANOS_PER_HOUR).setScale(0, RoundingMode.HALF_UP).longValueExact());
    }

    /// The `pgwatchdog` command that repeats this run.
    public String replayCommand() {
        return "pgwatchdog simulate --nodes %d --seed %d --hours %s --profile %s"
                .formatted(nodes, seed, hoursText(), profile.label());
    }

    String hoursText() {
        return BigDecimal.valueOf(duration.toNanos())
                .divide(NANOS_PER_HOUR, 9, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
