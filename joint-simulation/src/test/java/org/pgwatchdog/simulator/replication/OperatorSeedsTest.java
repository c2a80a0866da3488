package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whatever an operator types, no commit is lost beyond what a command has announced, and the advice of the status leads to one cluster.
@Tag("slow")
@Tag("night")
final class OperatorSeedsTest {
    private static final int SEEDS = 60;

    private int forced;

    @Test
    void anOperatorsMistakesLoseOnlyWhatTheCommandsAnnounce() {
        int runs =
                Seeds.requireNoComplaint(
                        "operator",
                        SEEDS,
                        seed -> OperatorRun.world(seed, Mutant.NONE),
                        world -> {
                            Optional<String> complaint = new OperatorRun(world).play();
                            forced += world.ledger.isSplit() ? 1 : 0;
                            return complaint;
                        });

        System.out.printf("operator: %d runs have forced a quorum%n", forced);
        assertThat(forced).as("runs with a forced quorum").isGreaterThan(runs / 10);
    }
}
