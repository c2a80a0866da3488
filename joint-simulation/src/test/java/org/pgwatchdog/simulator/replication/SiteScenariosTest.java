package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Site switchovers with fixed sequences of faults.
@Tag("slow")
@Tag("ci")
final class SiteScenariosTest extends ScenarioFixture {
    @Test
    void theFormerSiteIsNoCandidateWhileTheChosenServerRestarts() {
        world = MemberRun.world(SEED, Mutant.NONE);
        var sites = new SiteRun(world);
        run = sites.run;
        Runnable scenario =
                () -> {
                    sites.addSecondSite();
                    List<SimPostgres> second = sites.serversAt(SiteRun.SECOND);
                    var _ = sites.beginSwitchover();
                    run.passUntil(() -> second.stream().anyMatch(SimPostgres::isPromoting));
                    for (long end = world.now() + 30_000; world.now() < end; run.pass(100)) {
                        second.forEach(SimPostgres::crash);
                    }
                    await(() -> world.checker.lastMembers().yieldingSite().isEmpty());

                    assertThat(second).anyMatch(SimPostgres::isPrimary);
                };

        assertThat(run.run(scenario)).isEmpty();
    }
}
