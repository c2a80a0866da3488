package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.replication.rules.SynchronousMode;

/// The primary of an asynchronous cluster fails while no other server answers. Two hosts have a witness store.
@Tag("slow")
@Tag("ci")
final class LonePrimaryScenariosTest extends ScenarioFixture {
    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "1, false"})
    void theLeaderPromotesThePrimaryThatItHasSeenAgain(int lost, boolean restartsDaemon) {
        Consumer<SimPostgres> scenario =
                primary -> {
                    if (restartsDaemon) {
                        primary.host.killDaemon();
                        run.pass(1000);
                        primary.host.startDaemon();
                        run.pass(FAILOVER);
                    }
                    primary.crash();
                    await(() -> primary.isPrimary() && !primary.isSuspended());
                };

        assertThat(playWithout(lost, scenario)).isEmpty();
    }

    @Test
    void aLeaderThatHasNotSeenThePrimaryWaitsForTheOtherHost() {
        Consumer<SimPostgres> scenario =
                primary -> {
                    world.faults.powerOff(primary);
                    run.pass(5000);
                    world.faults.powerOn(primary);
                    run.pass(FAILOVER);
                    assertThat(primary.isPrimary()).isFalse();
                };

        assertThat(playWithout(0, scenario)).isEmpty();
    }

    @Test
    void aPrimaryThatReturnsWithLessWalIsNotPromoted() {
        Consumer<SimPostgres> scenario =
                primary -> {
                    SimPostgres.Backup backup = primary.backUp();
                    run.pass(10_000);
                    primary.crash();
                    primary.restore(backup);
                    primary.holdBack();
                    run.pass(FAILOVER);
                    assertThat(primary.isPrimary()).isFalse();
                    world.checker.waiveCommitsBeyondTheBound();
                };

        assertThat(playWithout(1, scenario)).isEmpty();
    }

    /// The scenario begins when the other host has taken over, and the lost one returns after it.
    private Optional<String> playWithout(int lost, Consumer<SimPostgres> scenario) {
        var plan =
                new Plan(
                        2,
                        0,
                        true,
                        List.of(0, 1),
                        true,
                        true,
                        false,
                        3,
                        SynchronousMode.OFF,
                        false);
        create(Mutant.NONE, plan);
        return world.run(() -> {
            run.pass(15_000);
            world.faults.powerOff(world.databases.get(lost));
            run.pass(FAILOVER);
            SimPostgres primary = world.databases.get(1 - lost);
            assertThat(primary.isPrimary()).isTrue();
            scenario.accept(primary);
            world.faults.powerOn(world.databases.get(lost));
        });
    }
}
