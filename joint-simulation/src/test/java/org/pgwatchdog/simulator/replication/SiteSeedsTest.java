package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.membership.Member;

/// With two sites, two hosts never hold a lease or a permit, and only a disaster loses commits.
@Tag("slow")
@Tag("night")
final class SiteSeedsTest {
    private static final int SEEDS = 6;

    @Test
    void siteSwitchoversDuringFaultsLoseNoCommit() {
        requireNoComplaint(SiteRun::withFaults);
    }

    @Test
    void atMostOneSiteContinuesAfterACutSwitchover() {
        requireNoComplaint(SiteRun::withCutSwitchover);
    }

    @Test
    void aLostSiteWaitsForTheLinkAndThenFollows() {
        requireNoComplaint(SiteRun::withDisaster);
    }

    private static void requireNoComplaint(Function<SiteRun, Optional<String>> play) {
        Set<String> active = new TreeSet<>();
        for (long seed : Seeds.of("sites", SEEDS).toArray()) {
            var run = new SiteRun(MemberRun.world(seed, Mutant.NONE));
            assertThat(play.apply(run)).as("SAFETY -Djoint.seed=%d", seed).isEmpty();
            run.world.databases.stream()
                    .filter(one -> !one.host.site.equals(Member.FIRST_SITE))
                    .filter(one ->
                            run.world.story.stream()
                                    .anyMatch(line ->
                                            line.contains(
                                                    "backend " + one.id + " begins timeline")))
                    .forEach(one -> active.add(one.host.site));
        }
        assertThat(active.contains(SiteRun.SECOND) || Seeds.isSingle())
                .as("the second site has had the primary")
                .isTrue();
    }
}
