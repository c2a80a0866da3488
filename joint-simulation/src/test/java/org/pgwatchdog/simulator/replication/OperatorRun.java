package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Objection;

/// A run whose operator types any command on any host at any time, repeats and interrupts commands, and rehearses disasters with slips.
/// Hosts and links fail meanwhile, and stay so until the operator repairs them. [OperatorRepair] ends the run. Times are milliseconds.
final class OperatorRun {
    private static final int HOSTS = 8;
    private static final long MISTAKES = 90_000;
    private static final long FOREVER = Long.MAX_VALUE;
    private static final List<String> SITES = List.of(Member.FIRST_SITE, SiteRun.SECOND);

    final SiteRun sites;
    private final World world;

    private final JointRun run;
    private Runnable repeat = () -> {};

    OperatorRun(World world) {
        this.world = world;
        this.sites = new SiteRun(world);
        this.run = sites.run;
    }

    static World world(long seed, Mutant mutant) {
        World world = MemberRun.world(seed, mutant, HOSTS);
        world.operatorErrs = true;
        return world;
    }

    /// Returns the complaint if there is one.
    Optional<String> play() {
        return play(this::makeMistakes);
    }

    /// The same with a fixed sequence of commands and faults.
    Optional<String> play(Runnable mistakes) {
        try {
            world.begin();
            run.awaitRecovery("at the start");
            mistakes.run();
            heal();
            world.databases.forEach(this::restart);
            new OperatorRepair(sites.members).run();
            return Optional.empty();
        } catch (Checker.Complaint complaint) {
            return Optional.of(complaint.getMessage());
        }
    }

    private void makeMistakes() {
        if (world.chance.below(3) > 0) {
            sites.addSecondSite();
        }
        for (long end = world.now() + MISTAKES; world.now() < end; pause()) {
            switch (world.chance.below(10)) {
                case 0, 1 -> fail();
                case 2 -> repair();
                case 3, 4 -> disaster();
                case 5 -> repeat.run();
                case 6 -> onAnyHost(operator -> new AdviceFollower(operator).follow());
                default ->
                        onAnyHost(operator -> type(operator.daemon().host, anyCommand(operator)));
            }
        }
    }

    private void pause() {
        run.pass(world.chance.below(world.chance.below(3) == 0 ? 12_000 : 3000));
    }

    private void onAnyHost(Consumer<SimOperator> action) {
        List<SimDaemon> running = world.hosts.stream().flatMap(one -> one.daemon.stream()).toList();
        if (!running.isEmpty()) {
            action.accept(new SimOperator(sites.members, world.chance.pick(running)));
        }
    }

    private Function<SimOperator, CompletableFuture<String>> anyCommand(SimOperator operator) {
        int id = world.chance.pick(operator.ids());
        String site = world.chance.pick(SITES);
        Set<Objection> overridden = anyOverrides();
        List<Integer> some =
                operator.ids().stream()
                        .filter(one -> one == operator.daemon().host.id || flip())
                        .toList();
        return switch (world.chance.below(10)) {
            case 0, 1, 2 -> one -> one.force(one.survivors(), overridden);
            case 3 -> one -> one.force(some, overridden);
            case 4, 5 -> one -> one.remove(id);
            case 6 -> flip() ? one -> one.cancelRemoval(id) : one -> one.add(site);
            case 7, 8 -> one -> one.switchTo(site, overridden);
            default -> SimOperator::startSite;
        };
    }

    private Set<Objection> anyOverrides() {
        Set<Objection> overridden = EnumSet.complementOf(EnumSet.of(Objection.LOST_HOSTS));
        overridden.removeIf(_ -> world.chance.below(3) > 0);
        return overridden;
    }

    /// Ctrl+C does not stop a command, so an interruption is a restart of the daemon or of its host.
    private void type(SimHost host, Function<SimOperator, CompletableFuture<String>> command) {
        repeat = () -> type(host, command);
        if (host.daemon.isEmpty()) {
            return;
        }
        CompletableFuture<String> result =
                command.apply(new SimOperator(sites.members, host.daemon.get()));
        boolean interrupts = world.chance.below(5) == 0;
        long end = world.now() + world.chance.below(interrupts ? 12_000 : 25_000);
        run.passUntil(() -> result.isDone() || world.now() >= end);
        if (interrupts) {
            stop(world.databases.get(host.id), flip());
            run.pass(1000);
            restart(world.databases.get(host.id));
        }
    }

    /// The steps of a rehearsal in sites.md, for a site or for any other group of hosts. Each can be forgotten, and they can be swapped.
    private void disaster() {
        List<SimPostgres> group = anyGroup();
        List<SimPostgres> others =
                installed().stream().filter(one -> !group.contains(one)).toList();
        if (group.isEmpty() || others.isEmpty()) {
            return;
        }
        separate(group);
        run.pass(world.chance.between(3000, 12_000));
        Set<Objection> overridden = anyOverrides();
        SimHost inside = world.chance.pick(group).host;
        SimHost outside = world.chance.pick(others).host;
        List<Runnable> steps =
                new ArrayList<>(
                        List.of(
                                () -> group.forEach(one -> type(outside, it -> it.remove(one.id))),
                                () -> others.forEach(one -> stop(one, true)),
                                () -> type(inside, it -> it.force(it.survivors(), overridden)),
                                () -> others.forEach(this::restart),
                                this::heal));
        steps.removeIf(_ -> world.chance.below(4) == 0);
        while (!steps.isEmpty()) {
            steps.remove(world.chance.below(4) == 0 ? world.chance.below(steps.size()) : 0).run();
            pause();
        }
    }

    private void fail() {
        List<SimPostgres> group = anyGroup();
        switch (world.chance.below(5)) {
            case 0, 1 -> separate(group);
            case 2, 3 -> group.forEach(one -> stop(one, true));
            default -> group.forEach(one -> stop(one, false));
        }
    }

    private void repair() {
        if (flip()) {
            heal();
        } else {
            (flip() ? installed() : anyGroup()).forEach(this::restart);
        }
    }

    /// One host, one site, or any hosts.
    private List<SimPostgres> anyGroup() {
        SimPostgres first = world.chance.pick(installed());
        int kind = world.chance.below(4);
        return installed().stream()
                .filter(one ->
                        switch (kind) {
                            case 0 -> one.equals(first);
                            case 1 -> flip();
                            default -> one.host.site.equals(first.host.site);
                        })
                .toList();
    }

    private List<SimPostgres> installed() {
        return world.databases.stream().filter(one -> one.host.installed).toList();
    }

    private boolean flip() {
        return world.chance.below(2) == 0;
    }

    void separate(List<SimPostgres> group) {
        world.log("FAULT the hosts " + group.stream().map(one -> one.id).toList() + " are cut off");
        for (SimPostgres one : world.databases) {
            world.databases.stream()
                    .filter(other -> group.contains(other) != group.contains(one))
                    .forEach(other -> one.host.separatedUntil[other.id] = FOREVER);
        }
        world.cluster.networkChanged();
    }

    void heal() {
        world.log("the network is whole");
        world.hosts.forEach(host -> Arrays.fill(host.separatedUntil, 0));
        world.cluster.networkChanged();
    }

    private void stop(SimPostgres server, boolean losesPower) {
        if (server.host.powered) {
            world.log(
                    "FAULT " + (losesPower ? "power loss" : "daemon killed") + " on " + server.id);
            if (losesPower) {
                world.faults.powerOff(server);
            } else {
                server.host.killDaemon();
            }
        }
    }

    private void restart(SimPostgres server) {
        if (server.host.powered) {
            server.host.startDaemon();
        } else {
            world.faults.powerOn(server);
        }
    }
}
