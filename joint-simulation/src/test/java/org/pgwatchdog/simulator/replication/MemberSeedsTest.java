package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// While the members change, two hosts never hold a lease or a permit, and no commit is lost unless an operator accepts that.
@Tag("slow")
@Tag("night")
final class MemberSeedsTest {
    private static final int SEEDS = 10;

    private long changes;

    @Test
    void plannedChangesLoseNoCommit() {
        int runs =
                Seeds.requireNoComplaint(
                        "members",
                        SEEDS,
                        seed -> MemberRun.world(seed, Mutant.NONE),
                        world -> {
                            Optional<String> complaint = new MemberRun(world).withChanges();
                            changes += world.checker.lastMembers().generation();
                            return complaint;
                        });

        assertThat(changes).as("generations").isGreaterThan(3L * runs);
    }

    @Test
    void theSurvivorsOfALostMajorityServeClients() {
        assertThat(Seeds.of("members", SEEDS).boxed().toList())
                .allSatisfy(seed ->
                        assertThat(
                                        new MemberRun(MemberRun.world(seed, Mutant.NONE))
                                                .withLostMajority())
                                .as("SAFETY -Djoint.seed=%d", seed)
                                .isEmpty());
    }
}
