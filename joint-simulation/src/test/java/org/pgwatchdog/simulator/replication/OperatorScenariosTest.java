package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.membership.Member;

/// Rehearsals of a disaster in which the operator errs. The first site serves clients throughout, and the second one has three hosts.
@Tag("slow")
@Tag("ci")
final class OperatorScenariosTest extends ScenarioFixture {
    private OperatorRun operator;
    private List<SimPostgres> first;
    private List<SimPostgres> second;

    @Test
    void sitesThatHaveRemovedEachOtherStillFindEachOther() {
        rehearse(() -> {
            second.forEach(one -> type(first, it -> it.remove(one.id)));
            forceSecondSite();
            first.forEach(one -> type(second, it -> it.remove(one.id)));
        });

        assertThat(second).allMatch(one -> one.host.daemon.isEmpty());
        assertThat(first).anyMatch(SimPostgres::isPrimary);
    }

    @Test
    void sitesThatKnowNoHostOfEachOtherAreReported() {
        rehearse(() -> {
            second.subList(1, 3).forEach(one -> type(first, it -> it.remove(one.id)));
            forceSecondSite();
            first.forEach(one -> type(second, it -> it.remove(one.id)));
            type(second, it -> it.remove(second.getFirst().id));
            run.pass(20_000);
        });

        assertThat(world.story).anyMatch(line -> line.contains("each side has removed the other"));
    }

    @Test
    void membersThatARemovedHostHasKeptYieldAndDoNotStopTheElections() {
        rehearse(() -> {
            type(first, it -> it.remove(second.getFirst().id));
            forceSecondSite();
            operator.heal();
            run.pass(15_000);
            world.faults.powerOff(
                    first.stream()
                            .filter(one -> world.cluster.leads(one.host.daemon.orElseThrow()))
                            .findFirst()
                            .orElseThrow());
            run.pass(15_000);
        });

        assertThat(second).allMatch(one -> one.host.daemon.isEmpty());
        assertThat(first).anyMatch(SimPostgres::isPrimary);
    }

    @Test
    void aSiteThatHasKeptWritingIsNotRewoundWhenTheLinkReturns() {
        rehearse(() -> {
            forceSecondSite();
            run.pass(5000);
        });

        assertThat(second).anyMatch(SimPostgres::isPrimary);
        assertThat(world.story).anyMatch(line -> line.contains("OPERATOR copy"));
    }

    @Test
    void theRecordedPrimaryOfALostSiteGetsNoPermitFromTheForcedOne() {
        rehearse(() -> {
            SimPostgres former =
                    first.stream().filter(SimPostgres::isPrimary).findFirst().orElseThrow();
            operator.heal();
            operator.separate(Stream.concat(second.stream(), Stream.of(former)).toList());
            operator.separate(second);
            run.pass(15_000);
            assertThat(former.isSuspended() || !former.isPrimary()).isTrue();
            List<Integer> kept = second.stream().map(one -> one.id).toList();
            var _ =
                    new SimOperator(
                                    operator.sites.members,
                                    second.getFirst().host.daemon.orElseThrow())
                            .force(kept, Set.of());
            run.passUntil(() ->
                    second.stream()
                            .anyMatch(one ->
                                    one.host.daemon.filter(world.cluster::leads).isPresent()));
            second.getFirst().host.killDaemon();
            operator.heal();
            long healedAt = world.now();
            run.pass(10_000);
            assertThat(world.ledger.writers(world.now() - healedAt))
                    .as("SAFETY")
                    .doesNotContain(former);
        });
    }

    private void rehearse(Runnable steps) {
        world = OperatorRun.world(SEED, Mutant.NONE);
        operator = new OperatorRun(world);
        run = operator.sites.run;
        Runnable scenario =
                () -> {
                    operator.sites.addSecondSite(3);
                    first = operator.sites.serversAt(Member.FIRST_SITE);
                    second = operator.sites.serversAt(SiteRun.SECOND);
                    operator.separate(second);
                    run.pass(10_000);
                    steps.run();
                };

        assertThat(operator.play(scenario)).isEmpty();
    }

    private void forceSecondSite() {
        type(second, it -> it.force(second.stream().map(one -> one.id).toList(), Set.of()));
    }

    /// Runs a command that must succeed on the first host of a site.
    private void type(
            List<SimPostgres> site, Function<SimOperator, CompletableFuture<String>> command) {
        CompletableFuture<String> result =
                command.apply(
                        new SimOperator(
                                operator.sites.members, site.getFirst().host.daemon.orElseThrow()));
        run.passUntil(result::isDone);
        assertThat(result.join()).isEmpty();
        run.pass(3000);
    }
}
