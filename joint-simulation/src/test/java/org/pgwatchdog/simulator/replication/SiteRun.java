package org.pgwatchdog.simulator.replication;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.rules.Trouble;

/// A run with three hosts at one site, and one or three at a second site. Times are milliseconds.
final class SiteRun {
    static final String SECOND = "second";
    static final String LINK_MATTERS = "a broken link disturbs the active site";
    static final String WRITES_TOO_EARLY =
            "a site writes after an outage before it has reached the other one";

    /// The time that a request needs between the sites, in each direction.
    static final long LATENCY = 40;

    private static final long FAULTS = 60_000;

    final World world;
    final JointRun run;
    final MemberRun members;

    SiteRun(World world) {
        this.world = world;
        this.members = new MemberRun(world);
        this.run = members.run;
    }

    /// Switches between the sites while hosts and the link fail at random. No commit may be lost.
    Optional<String> withFaults() {
        return run.run(() -> {
            addSecondSite();
            // Most later requests are refused, because the faults keep the other site behind.
            var _ = beginSwitchover();
            run.pass(world.chance.below(7000));
            long end = world.now() + FAULTS;
            world.faults.begin(FAULTS);
            while (world.now() < end) {
                SimHost host = world.hosts.get(world.chance.pick(members.ids()));
                if (host.members.yieldingSite().isPresent() && host.daemon.isPresent()) {
                    var _ =
                            members.order(
                                    host.daemon.get(),
                                    "settle at " + host.site,
                                    node -> node.switchTo(host.site, Set.of()));
                } else {
                    var _ = beginSwitchover();
                }
                run.pass(world.chance.below(6000));
                if (world.chance.below(2) == 0) {
                    cutLink(world.chance.between(100, 20_000));
                }
                run.pass(world.chance.below(10_000));
            }
            cutLink(0);
            run.pass(Math.max(0, world.faults.endsAt() - world.now()) + 6000);
            members.awaitCompletion();
        });
    }

    /// The link fails at a random moment of a switchover. Either site must then serve clients, unless the decision is in doubt.
    Optional<String> withCutSwitchover() {
        return run.run(() -> {
            addSecondSite();
            for (int round = 0; round < 2; round++) {
                CompletableFuture<String> result = beginSwitchover();
                run.pass(world.chance.below(7000));
                cutLink(Integer.MAX_VALUE);
                run.pass(15_000);
                if (!isInDoubt()) {
                    run.awaitService(LINK_MATTERS, 25_000);
                }
                cutLink(0);
                run.passUntil(result::isDone);
                members.awaitCompletion();
                run.awaitRecovery("after the repair of the link");
            }
        });
    }

    private boolean isInDoubt() {
        return world.hosts.stream()
                .map(host -> host.copy.record())
                .anyMatch(record ->
                        record.members().yieldingSite().isPresent()
                                && record.members().sites().stream()
                                        .noneMatch(record::maySettleAt));
    }

    /// The link fails, then perhaps the primary's host, and then the whole site. It returns before the link does.
    Optional<String> withDisaster() {
        return run.run(() -> {
            addSecondSite();
            List<SimPostgres> first = serversAt(Member.FIRST_SITE);
            cutLink(Integer.MAX_VALUE);
            boolean failsOver = world.chance.below(2) == 0;
            if (failsOver) {
                run.awaitService(LINK_MATTERS, 0);
                world.faults.powerOff(world.databases.get(world.cluster.primary()));
                run.awaitService(LINK_MATTERS, 12_000);
            }
            run.pass(world.chance.below(2000));
            first.forEach(world.faults::powerOff);
            run.pass(world.chance.between(3000, 20_000));
            members.force(serversAt(SECOND));
            first.forEach(world.faults::powerOn);
            for (long end = world.now() + world.chance.below(40_000);
                    world.now() < end;
                    run.pass(100)) {
                if (first.stream().anyMatch(SimPostgres::isPrimary)) {
                    throw new Checker.Complaint(WRITES_TOO_EARLY, "it has a primary");
                }
            }
            cutLink(0);
            run.awaitService(LINK_MATTERS, 0);
            if (failsOver) {
                rebuildKeptServers(first);
            }
            run.awaitRecovery("after the return of the first site");
            var _ = beginSwitchover();
            run.pass(8000);
            members.awaitCompletion();
        });
    }

    /// The clock of a lost site's later primary is unknown, so its commits are left to the operator, who follows the advice of the status.
    private void rebuildKeptServers(List<SimPostgres> servers) {
        for (long end = world.now() + FAULTS;
                world.now() < end
                        && !servers.stream()
                                .allMatch(one -> one.streamsFrom(world.cluster.primary()));
                run.pass(3000)) {
            servers.forEach(one -> members.rebuildIfKept(one.id, Trouble.Code.HAS_LOST_COMMITS));
        }
    }

    void addSecondSite() {
        addSecondSite(world.chance.below(2) == 0 ? 1 : 3);
    }

    void addSecondSite(int hosts) {
        world.hosts.subList(world.founders, world.hosts.size()).forEach(host -> host.site = SECOND);
        while (members.ids().size() < world.founders + hosts) {
            members.add();
            run.pass(2500);
        }
        members.awaitCompletion();
        run.awaitRecovery("with two sites");
    }

    CompletableFuture<String> beginSwitchover() {
        String site =
                world.checker.lastMembers().activeSite().equals(SECOND)
                        ? Member.FIRST_SITE
                        : SECOND;
        return members.orderLeader("switch to " + site, node -> node.switchTo(site, Set.of()));
    }

    List<SimPostgres> serversAt(String site) {
        return members.ids().stream()
                .map(world.databases::get)
                .filter(one -> one.host.site.equals(site))
                .toList();
    }

    private void cutLink(long millis) {
        world.log("FAULT the link is cut for " + millis + " ms");
        for (SimHost host : world.hosts) {
            world.hosts.stream()
                    .filter(other -> !other.site.equals(host.site))
                    .forEach(other -> host.separatedUntil[other.id] = world.now() + millis);
        }
        world.cluster.networkChanged();
    }
}
