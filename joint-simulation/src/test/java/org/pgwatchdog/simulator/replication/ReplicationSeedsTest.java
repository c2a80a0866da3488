package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of replication keep their promises in many worlds, and break one if a rule is taken out.
@Tag("slow")
@Tag("night")
final class ReplicationSeedsTest {
    private static final int SEEDS = 40;

    @Test
    void allPromisesHoldWithoutARecord() {
        Seeds.requireNoComplaint(
                "replication", SEEDS, seed -> new World(seed, Mutant.NONE), World::run);
    }

    @Test
    void allPromisesHoldWithARecord() {
        Seeds.requireNoComplaint(
                "replication", SEEDS, seed -> new World(-1 - seed, Mutant.NONE), World::run);
    }

    @ParameterizedTest
    @CsvSource({
        "NEVER_REWINDS, 10",
        "ASKS_FOR_NO_SLOT, 137",
        "KEEPS_ALL_SLOTS, 0",
        "TAKES_A_SHUTDOWN_FOR_A_CRASH, 14",
        "IGNORES_THE_LOSS_LIMIT, 127",
        "STARTS_A_FORMER_PRIMARY_WITH_THE_ARCHIVE, 52",
        "CUTS_NO_STANDBY_OFF, 236"
    })
    void isCaught(Mutant mutant, long firstSeed) {
        Seeds.requireCaught(mutant, firstSeed, seed -> new World(seed, mutant).run());
    }

    @Test
    void aSeedDecidesAllThatHappens() {
        World first = new World(7, Mutant.NONE);
        World second = new World(7, Mutant.NONE);
        assertThat(first.run()).isEqualTo(second.run());
        assertThat(first.story).hasSizeGreaterThan(10).isEqualTo(second.story);
    }
}
