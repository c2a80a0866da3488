package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Another client streams under the name of the standby B, whose node cannot contradict it. A is the primary.
@Tag("slow")
final class ForeignSenderScenariosTest extends ScenarioFixture {
    private void takeTheNameOfB() {
        world.faults.powerOff(b);
        await(() -> !record().standbys().contains(b.id));
        a.synchronous.cloned = b.id;
    }

    @Test
    void aCopyOfAStandbyWhoseHostIsOffConfirmsNoCommit() {
        Runnable scenario =
                () -> {
                    takeTheNameOfB();
                    run.pass(10_000);
                    stall(2000, c);
                    run.pass(10_000);
                    a.synchronous.cloned = -1;
                    world.faults.powerOn(b);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
        assertThat(play(Mutant.LISTS_AN_UNVOUCHED_SENDER, 3, scenario).orElse(""))
                .startsWith(Checker.UNTRUE_RECORD);
    }

    /// The WAL bound cannot reveal this loss, because `pg_receivewal` reports no replay position.
    @Test
    void pgReceivewalDoesNotReplaceAStandbyWhoseHostIsOff() {
        reveals(
                Mutant.LISTS_AN_UNVOUCHED_SENDER,
                () -> {
                    a.synchronous.cloneReplays = false;
                    takeTheNameOfB();
                    world.checker.cloned(3 * FAILOVER);
                    run.pass(20_000);
                    stall(2000, c);
                    run.pass(1000);
                    assertThat(a.end).as("WAL that C lacks").isGreaterThan(c.end);
                    world.faults.powerOff(a);
                    a.synchronous.cloned = -1;
                    world.faults.powerOn(b);
                    await(() -> b.isPrimary() || c.isPrimary());
                    world.faults.powerOn(a);
                });
    }
}
