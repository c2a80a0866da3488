package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A failover after the leadership has moved during a pause. The leases last for minutes, but the permits must not.
@Tag("slow")
@Tag("ci")
final class PausedLeaderScenariosTest extends ScenarioFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFailoverDoesNotWaitForTheLengthOfTheLease(boolean onlyIsolated) {
        Runnable scenario =
                () -> {
                    pause(a, true);
                    SimHost former = leader();
                    world.cluster.nodeOf(former.daemon.orElseThrow()).core.switchover();
                    run.pass(5000);
                    assertThat(leader()).isNotSameAs(former);
                    pause(b, false);
                    run.awaitService(Checker.NOT_WELL, FAILOVER);
                    SimPostgres primary = world.databases.get(world.cluster.primary());
                    if (onlyIsolated) {
                        isolate(primary, Long.MAX_VALUE);
                    } else {
                        world.faults.powerOff(primary);
                    }

                    await(() -> hasPrimaryBesides(primary));

                    isolate(primary, 0);
                    world.faults.powerOn(primary);
                };

        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// The checker reports two primaries if the permit of the former leader's own host outlasts the wait of the next leader.
    @Test
    void thePrimaryOfAKilledLeaderIsSuspendedBeforeItIsReplaced() {
        Runnable scenario =
                () -> {
                    await(() -> leader() == a.host);
                    pause(a, true);
                    a.host.killDaemon();
                    run.pass(3000);
                    isolate(a, Long.MAX_VALUE);
                    pause(b, false);

                    await(() -> hasPrimaryBesides(a));

                    assertThat(a.isSuspended()).as("SAFETY").isTrue();
                    isolate(a, 0);
                    a.host.startDaemon();
                };

        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    @Test
    void anIsolatedLeaderKeepsItsPrimary() {
        Runnable scenario =
                () -> {
                    await(() -> leader() == a.host);
                    pause(a, true);
                    isolate(a, Long.MAX_VALUE);

                    run.pass(FAILOVER);

                    assertThat(a.isPrimary()).isTrue();
                    assertThat(a.isSuspended()).isFalse();
                    isolate(a, 0);
                    run.pass(10_000);
                    pause(a, false);
                };

        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    private boolean hasPrimaryBesides(SimPostgres former) {
        return world.databases.stream().anyMatch(one -> one != former && one.isPrimary());
    }

    private void isolate(SimPostgres server, long until) {
        server.host.isolatedUntil = until;
        world.cluster.networkChanged();
    }
}
