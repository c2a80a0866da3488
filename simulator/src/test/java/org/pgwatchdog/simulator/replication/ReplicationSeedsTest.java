package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The rules of replication keep their promises in many worlds, and break one if a rule is taken out.
@Tag("slow")
final class ReplicationSeedsTest {
    private static final int SEEDS = Integer.getInteger("replication.seeds", 100);
    private static final int MUTANT_SEEDS_MAX = 600;

    @Test
    void allPromisesHold() {
        Long only = Long.getLong("replication.seed");
        if (only != null) {
            World world = new World(only, Mutant.NONE);
            Optional<String> complaint = world.run();
            world.story.forEach(System.out::println);
            assertThat(complaint).isEmpty();
            return;
        }
        int promotions = 0;
        for (long seed = -SEEDS; seed < SEEDS; seed++) {
            World world = new World(seed, Mutant.NONE);
            assertThat(world.run())
                    .as(
                            "mvn -pl simulator -am test -Dtest=ReplicationSeedsTest#allPromisesHold -Dsurefire.failIfNoSpecifiedTests=false -Dreplication.seed=%d",
                            seed)
                    .isEmpty();
            promotions += world.checker.promotions();
        }
        assertThat(promotions).as("promotions in all worlds").isGreaterThan(SEEDS);
    }

    static Stream<Mutant> mutants() {
        return Stream.of(Mutant.values())
                .filter(one -> one != Mutant.NONE && !one.needsJointSimulation());
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void isCaught(Mutant mutant) {

        boolean caught =
                LongStream.range(0, MUTANT_SEEDS_MAX)
                        .map(seed -> mutant.needsRecord() ? -1 - seed : seed)
                        .mapToObj(seed -> new World(seed, mutant).run().orElse(""))
                        .anyMatch(complaint -> complaint.startsWith(mutant.complaint));
        assertThat(caught).as(mutant.complaint).isTrue();
    }

    @Test
    void aSeedDecidesAllThatHappens() {
        World first = new World(7, Mutant.NONE);
        World second = new World(7, Mutant.NONE);
        assertThat(first.run()).isEqualTo(second.run());
        assertThat(first.story).hasSizeGreaterThan(10).isEqualTo(second.story);
    }
}
