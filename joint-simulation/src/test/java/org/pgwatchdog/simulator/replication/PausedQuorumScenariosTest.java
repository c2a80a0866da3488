package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.replication.membership.Member;

/// `force-quorum` after hosts were lost during a pause, in which leases last for minutes.
@Tag("slow")
@Tag("ci")
final class PausedQuorumScenariosTest extends ScenarioFixture {
    private static final long LEASE = CoreLimits.PAUSE_PROMISE.toMillis();

    private SiteRun sites;

    @Test
    void theCommandIsRefusedDuringThePauseAndThenWaitsForTheLeaseOfTheLostLeader() {
        Runnable scenario =
                () -> {
                    List<SimPostgres> kept =
                            List.of(world.databases.get((run.leader().id + 1) % 3));
                    List<SimPostgres> lost = new ArrayList<>(world.databases.subList(0, 3));
                    lost.removeAll(kept);
                    long lostAt = loseDuringPause(lost);
                    CompletableFuture<String> refused = beginForce(kept);
                    run.passUntil(refused::isDone);
                    assertThat(refused.join()).contains("first run pgwatchdog resume");

                    pause(kept.getFirst(), false);
                    List<String> announced = new ArrayList<>();
                    var _ =
                            sites.members.order(
                                    daemonOf(kept),
                                    "check",
                                    node ->
                                            announced.addAll(
                                                    node.checkForce(
                                                                    List.of(kept.getFirst().id),
                                                                    Set.of())
                                                            .consequences()));
                    CompletableFuture<String> result = beginForce(kept);
                    run.pass(lostAt + LEASE - 5000 - world.now());
                    assertThat(announced).anyMatch(text -> text.contains("first waits about 2"));
                    assertThat(kept.getFirst().host.members.recoveries()).isEmpty();
                    run.passUntil(result::isDone);
                    assertThat(result.join()).isEmpty();
                    run.awaitService(Checker.NOT_WELL, 15_000);
                };

        assertThat(play(scenario)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSecondSiteDoesNotWaitForALeaseThatHasLongExpired(int hosts) {
        Runnable scenario =
                () -> {
                    sites.addSecondSite(hosts);
                    List<SimPostgres> kept = sites.serversAt(SiteRun.SECOND);
                    long _ = loseDuringPause(sites.serversAt(Member.FIRST_SITE));
                    run.pass(LEASE);
                    pause(kept.getFirst(), false);
                    sites.members.force(kept);
                    sites.serversAt(Member.FIRST_SITE).forEach(world.faults::powerOn);
                };

        assertThat(play(scenario)).isEmpty();
    }

    @Test
    void twoSurvivorsDoNotWaitForALeaseThatHasLongExpired() {
        Runnable scenario =
                () -> {
                    for (int added = 0; added < 2; added++) {
                        sites.members.add();
                        sites.members.awaitCompletion();
                    }
                    List<SimPostgres> kept = world.databases.subList(3, 5);
                    long _ = loseDuringPause(world.databases.subList(0, 3));
                    run.pass(LEASE);
                    pause(kept.getFirst(), false);
                    sites.members.force(kept);
                };

        assertThat(play(scenario)).isEmpty();
    }

    /// Returns when the hosts were lost.
    private long loseDuringPause(List<SimPostgres> lost) {
        assertThat(lost).anyMatch(one -> one.id == run.leader().id);
        pause(lost.getFirst(), true);
        long now = world.now();
        lost.forEach(world.faults::powerOff);
        run.pass(20_000);
        return now;
    }

    private CompletableFuture<String> beginForce(List<SimPostgres> kept) {
        world.checker.acceptsLossBeyond(kept);
        List<Integer> ids = kept.stream().map(one -> one.id).toList();
        return sites.members.order(daemonOf(kept), "force", node -> node.force(ids, Set.of()));
    }

    private static SimDaemon daemonOf(List<SimPostgres> kept) {
        return kept.getFirst().host.daemon.orElseThrow();
    }

    private Optional<String> play(Runnable scenario) {
        world = MemberRun.world(SEED, Mutant.NONE);
        sites = new SiteRun(world);
        run = sites.run;
        return run.run(scenario);
    }
}
