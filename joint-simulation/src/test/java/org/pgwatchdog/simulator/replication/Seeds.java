package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// Chooses and runs the seeds of a test. `-DNAME.seeds` sets their number, `-Djoint.firstSeed` the first one, and `-Djoint.seed` selects
/// a single one, whose events are printed.
final class Seeds {
    private static final int MUTANT_SEEDS_MAX = 2000;

    private Seeds() {}

    /// Plays the runs, and checks in how many of them each [Availability.Exemption] has applied.
    ///
    /// @param play returns the checker's complaint, if there is one
    /// @return the number of runs by which their statistics can be judged, which is negative for a single seed
    static int requireNoComplaint(
            String name,
            int usualCount,
            LongFunction<World> worlds,
            Function<World, Optional<String>> play) {
        long[] seeds = of(name, usualCount).toArray();
        List<String> complaints = new ArrayList<>();
        Map<Availability.Exemption, Integer> exemptions = new TreeMap<>();
        int promotions = 0;
        for (long seed : seeds) {
            World world = worlds.apply(seed);
            try {
                play.apply(world)
                        .ifPresent(text -> complaints.add("-Djoint.seed=" + seed + ": " + text));
            } catch (RuntimeException fault) {
                throw new AssertionError("-Djoint.seed=" + seed, fault);
            }
            world.availability.exemptions.forEach(one -> exemptions.merge(one, 1, Integer::sum));
            promotions += world.checker.promotions();
        }
        System.out.printf(
                "%s: %d runs from seed %d, with %d promotions; runs with an exempted wait: %s%n",
                name, seeds.length, seeds[0], promotions, exemptions);
        assertThat(complaints).as("SAFETY").isEmpty();
        exemptions.forEach((exemption, count) ->
                assertThat(count)
                        .as("runs with %s", exemption)
                        .isLessThanOrEqualTo(exemption.limit(seeds.length)));
        int runs = isSingle() ? Integer.MIN_VALUE : seeds.length;
        assertThat(promotions).as("promotions").isGreaterThan(runs);
        return runs;
    }

    /// Requires that random seeds reveal a mutant. The search begins at a seed that is known to do so, and continues if the simulation has changed.
    static void requireCaught(Mutant mutant, long known, LongFunction<Optional<String>> run) {
        OptionalLong found =
                LongStream.range(known, known + MUTANT_SEEDS_MAX)
                        .filter(seed -> run.apply(seed).orElse("").startsWith(mutant.complaint))
                        .findFirst();
        assertThat(found).as(mutant.complaint).isPresent();
        if (found.getAsLong() != known) {
            System.out.printf(
                    "%s is now revealed by seed %d; beginning there saves time%n",
                    mutant, found.getAsLong());
        }
    }

    static boolean isSingle() {
        return Long.getLong("joint.seed") != null;
    }

    static LongStream of(String name, int usualCount) {
        long first = Long.getLong("joint.firstSeed", 0);
        return isSingle()
                ? LongStream.of(Long.getLong("joint.seed"))
                : LongStream.range(first, first + Integer.getInteger(name + ".seeds", usualCount));
    }
}
