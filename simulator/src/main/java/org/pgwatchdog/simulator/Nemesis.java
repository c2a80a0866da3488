package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.simulator.Cuts.Link;

/// Causes the faults of a profile and repairs everything at the end. Each seed uses a random subset of the faults
/// (swarm testing). All choices come from its own random generator.
final class Nemesis {
    private static final Ratio LEAVE_OUT = Ratio.percent(30);
    private static final Duration CRASH_LAG_MAX = Duration.ofSeconds(8);
    private static final Duration GAP_MIN = Duration.ofMillis(200);

    /// Most switchovers are complete within this time.
    private static final Duration HAND_OVER_MAX = Duration.ofMillis(300);

    /// Most restarts are complete within this time.
    private static final Duration RESTART_MAX = Duration.ofSeconds(3);

    private final SimCluster cluster;
    private final Prng prng;
    private final List<Fault> faults;
    private final Duration gapMax;
    private final Optional<Takeovers> takeovers;
    private boolean over;

    Nemesis(SimCluster cluster, Prng prng, Profile profile) {
        this.cluster = cluster;
        this.prng = prng;
        this.faults = swarm(FaultKinds.of(profile), prng);
        this.takeovers =
                profile == Profile.TAKEOVERS ? Optional.of(cluster.takeovers) : Optional.empty();
        this.gapMax = Duration.ofSeconds(prng.pick(List.of(5, 20, 60)));
    }

    List<Fault> faults() {
        return faults;
    }

    private static List<Fault> swarm(List<Fault> kinds, Prng prng) {
        List<Fault> chosen = new ArrayList<>(kinds);
        chosen.removeIf(_ -> prng.chance(LEAVE_OUT));
        return chosen.isEmpty() ? kinds : chosen;
    }

    void begin() {
        takeovers.ifPresent(_ -> cluster.vipConduct(VipConduct.QUICK));
        if (!faults.isEmpty()) {
            cluster.timeline.after(gap(), this::strike);
        }
    }

    /// Ends the faults and repairs everything. Repairs scheduled for later are then skipped.
    void end() {
        over = true;
        takeovers.ifPresent(Takeovers::end);
        cluster.trace.note("", "--- the faults are over: " + FinalChecker.states(cluster));
        cluster.restartByItself();
        cluster.vipConduct(VipConduct.PROMPT);
        cluster.network.datagramFaults(SimNetwork.DatagramFaults.NONE);
        cluster.network.cuts.healAll();
        cluster.localFaults.repairAll();
        cluster.databaseFaults.repairAll();
        cluster.configFiles.end();
        cluster.routes.spoil(false);
        cluster.witnessStore.repairAll();
        cluster.hosts.forEach(host -> cluster.votes(host).spoil(false));
        for (SimHost host : cluster.hosts) {
            cluster.plugIn(host);
            cluster.thaw(host);
            cluster.start(host);
        }
        cluster.localFaults.resumeAll();
    }

    private void strike() {
        if (over) {
            return;
        }
        if (takeovers.isPresent() && !takeovers.get().mayStrike()) {
            cluster.timeline.after(GAP_MIN, this::strike);
            return;
        }
        Fault fault = prng.pick(faults);
        takeovers.ifPresent(watch -> watch.struck(fault));
        make(fault);
        takeovers.ifPresent(Takeovers::expectOnlyWhatCanBe);
        cluster.timeline.after(gap(), this::strike);
    }

    private Duration gap() {
        return prng.between(GAP_MIN, gapMax);
    }

    /// The duration of a fault: mostly around the deadtime, where decisions are made, sometimes much shorter or longer.
    private Duration length() {
        Duration deadtime = cluster.plan.deadtime();
        return switch (prng.below(4)) {
            case 0 -> prng.between(Duration.ofMillis(50), Duration.ofSeconds(2));
            case 1, 2 -> prng.between(Duration.ofSeconds(1), deadtime.multipliedBy(3));
            default -> prng.between(Duration.ofSeconds(5), Duration.ofSeconds(90));
        };
    }

    private void make(Fault fault) {
        switch (fault) {
            case CUT_MINORITY -> cut(minority());
            case CUT_LEADER -> leader().ifPresent(this::cutLeader);
            case CUT_TO_PIECES -> cut(some((cluster.plan.nodes() + 1) / 2));
            case CUT_PAIR -> cutPair(true);
            case CUT_ONE_WAY -> cutOneWay();
            case CUT_ONE_LINK -> cutPair(false);
            case KILL -> kill(any());
            case KILL_LEADER -> leader().ifPresent(this::kill);
            case UNPLUG -> unplug(any());
            case UNPLUG_LEADER -> leader().ifPresent(this::unplug);
            case STOP -> stop(any());
            case STOP_LEADER -> leader().ifPresent(this::stop);
            case FREEZE -> freeze(any());
            case FREEZE_LEADER -> leader().ifPresent(this::freeze);
            case PULL_CABLE -> pullCable(any());
            case REMOVE_ADDRESS -> leader().ifPresent(cluster.localFaults::removeAddress);
            case KILL_POOL -> killPool(any());
            case KILL_LEADERS_POOL -> leader().ifPresent(this::killPool);
            case LOSE_OUTSIDE -> loseOutside(any());
            case LOSE_LEADERS_OUTSIDE -> leader().ifPresent(this::loseOutside);
            case SWITCH_OVER -> leader().ifPresent(cluster.localFaults::switchOver);
            case DISTURB_HAND_OVER -> disturbHandOver();
            case RESTART_LEADER -> leader().ifPresent(this::restart);
            case DISTURB_DATAGRAMS -> disturbDatagrams();
            case SPOIL_ADDRESS -> spoilAddress();
            case CUT_LEADER_HASTILY -> leader().ifPresent(this::cutLeaderHastily);
            case PAUSE_CLUSTER -> pauseCluster();
            case LOSE_VOTES -> loseVotes(any());
            case BOUNCE -> bounce(any(), false);
            case BOUNCE_FORGETTING -> bounce(any(), true);
            case SPOIL_VOTES -> spoilVotes(any());
            case RECONFIGURE -> cluster.configFiles.reconfigure();
            case SPOIL_ROUTES -> spoilRoutes();
            case CUT_WITNESS, CUT_LEADER_AND_WITNESS, SPOIL_WITNESS, ERASE_WITNESS ->
                    strikeWitness(fault);
            case RELOAD -> cluster.configFiles.reload();
            case KILL_PRIMARY,
                    KILL_PRIMARY_AND_LEADER,
                    KILL_DATABASE,
                    LOSE_WAY_TO_PRIMARY,
                    LOSE_WAYS_TO_PRIMARY,
                    DETACH ->
                    strikeDatabases(fault);
        }
    }

    private void strikeWitness(Fault fault) {
        SimWitnessStore store = cluster.witnessStore;
        switch (fault) {
            case CUT_WITNESS -> some(prng.between(1, 2)).forEach(host -> later(store.cut(host)));
            case SPOIL_WITNESS -> later(store.spoil());
            case ERASE_WITNESS -> store.forget();
            default ->
                    leader().ifPresent(leader -> {
                        cut(List.of(leader));
                        later(store.cut(leader));
                    });
        }
    }

    private void strikeDatabases(Fault fault) {
        DatabaseFaults databases = cluster.databaseFaults;
        switch (fault) {
            case KILL_DATABASE -> reviveLater(databases.killAny());
            case LOSE_WAY_TO_PRIMARY ->
                    later(databases.loseWay(List.of(leaderOrAny()), cluster.databases.primary()));
            case LOSE_WAYS_TO_PRIMARY ->
                    later(
                            databases.loseWay(
                                    some(prng.between(1, cluster.plan.nodes())),
                                    cluster.databases.primary()));
            case DETACH -> databases.detachAny();
            default -> {
                reviveLater(databases.killPrimary());
                if (fault == Fault.KILL_PRIMARY_AND_LEADER) {
                    unlessOver(
                            prng.between(Duration.ZERO, CRASH_LAG_MAX),
                            () -> leader().ifPresent(this::kill));
                }
            }
        }
    }

    private void reviveLater(int database) {
        later(() -> cluster.databases.revive(database));
    }

    private SimHost any() {
        return prng.pick(cluster.hosts);
    }

    private Optional<SimHost> leader() {
        return cluster.hosts.stream().filter(SimHost::leads).findFirst();
    }

    private SimHost leaderOrAny() {
        return leader().filter(_ -> prng.chance(Ratio.percent(50))).orElseGet(this::any);
    }

    private List<SimHost> some(int count) {
        List<SimHost> rest = new ArrayList<>(cluster.hosts);
        while (rest.size() > count) {
            rest.remove(prng.below(rest.size()));
        }
        return rest;
    }

    private List<SimHost> minority() {
        return some(prng.below((cluster.plan.nodes() + 1) / 2));
    }

    private void cutLeader(SimHost leader) {
        List<SimHost> side = minority();
        if (!side.contains(leader)) {
            side.add(leader);
        }
        cut(side);
    }

    private void cutLeaderHastily(SimHost leader) {
        cut(List.of(leader));
        for (SimHost other : cluster.hosts) {
            if (other != leader) {
                cluster.localFaults.declareDead(other, leader);
            }
        }
    }

    private void cut(List<SimHost> side) {
        cutLinks(Cuts.between(side, cluster.hosts), "cut off: " + side);
    }

    private void cutPair(boolean bothWays) {
        List<SimHost> pair = some(2);
        if (pair.size() < 2) {
            return;
        }
        int one = pair.get(prng.below(2)).id();
        int other = pair.getFirst().id() == one ? pair.getLast().id() : pair.getFirst().id();
        List<Link> links = new ArrayList<>(List.of(new Link(one, other)));
        if (bothWays) {
            links.add(new Link(other, one));
        }
        cutLinks(links, "cut: n" + one + (bothWays ? " - n" : " -> n") + other);
    }

    private void cutOneWay() {
        SimHost victim = leaderOrAny();
        boolean mute = prng.chance(Ratio.percent(50));
        List<Link> links = new ArrayList<>();
        for (SimHost other : cluster.hosts) {
            if (other != victim) {
                links.add(
                        mute
                                ? new Link(victim.id(), other.id())
                                : new Link(other.id(), victim.id()));
            }
        }
        cutLinks(links, "n" + victim.id() + (mute ? " cannot send" : " cannot receive"));
    }

    private void cutLinks(List<Link> links, String text) {
        if (links.isEmpty()) {
            return;
        }
        cluster.trace.note("", text);
        cluster.network.cuts.cut(links);
        later(() -> {
            cluster.trace.note("", "healed, was " + text);
            cluster.network.cuts.heal(links);
        });
    }

    private void kill(SimHost host) {
        cluster.kill(host);
        later(() -> cluster.start(host));
    }

    private void unplug(SimHost host) {
        cluster.unplug(host);
        later(() -> {
            cluster.plugIn(host);
            cluster.start(host);
        });
    }

    private void stop(SimHost host) {
        cluster.stop(host);
        unlessOver(SimCluster.STOP_MAX.plus(length()), () -> cluster.start(host));
        later(() -> cluster.start(host));
    }

    private void freeze(SimHost host) {
        cluster.freeze(host);
        later(() -> cluster.thaw(host));
    }

    private void disturbHandOver() {
        make(prng.chance(Ratio.percent(70)) ? Fault.SWITCH_OVER : Fault.STOP_LEADER);
        disturbWithin(HAND_OVER_MAX);
    }

    /// Has another fault hit one of the nodes while leadership moves.
    private void disturbWithin(Duration most) {
        unlessOver(
                prng.between(Duration.ZERO, most),
                () -> make(prng.pick(FaultKinds.DURING_HAND_OVER)));
    }

    private void restart(SimHost host) {
        boolean disturbed = prng.chance(Ratio.percent(50));
        Duration away =
                prng.chance(Ratio.percent(70))
                        ? prng.between(Duration.ZERO, Duration.ofSeconds(1))
                        : prng.between(Duration.ofSeconds(1), Duration.ofSeconds(12));
        cluster.restart(host, away);
        later(() -> cluster.start(host));
        if (disturbed) {
            disturbWithin(RESTART_MAX);
        }
    }

    private void pullCable(SimHost host) {
        cluster.localFaults.pullCable(host);
        later(() -> cluster.localFaults.plugCable(host));
    }

    /// Whether votes may be deleted now. Not during a pause: promises then last for minutes, but a voter that has lost
    /// its votes refuses to vote only for the length of a lease (docs/development/leases-and-permits.md).
    private boolean mayForget() {
        return cluster.hosts.stream().noneMatch(SimHost::isPaused);
    }

    private void loseVotes(SimHost host) {
        cluster.kill(host);
        if (mayForget()) {
            cluster.loseVotes(host);
        }
        later(() -> cluster.start(host));
    }

    private void bounce(SimHost host, boolean forgetting) {
        cluster.kill(host);
        if (forgetting && mayForget()) {
            cluster.loseVotes(host);
        }
        cluster.start(host);
    }

    private void spoilVotes(SimHost host) {
        cluster.votes(host).spoil(true);
        later(() -> cluster.votes(host).spoil(false));
    }

    private void spoilRoutes() {
        cluster.routes.spoil(true);
        later(() -> cluster.routes.spoil(false));
    }

    private void pauseCluster() {
        SimHost host = any();
        cluster.localFaults.pause(host, true);
        later(() -> cluster.localFaults.pause(any(), false));
    }

    private void killPool(SimHost host) {
        cluster.localFaults.killPool(host);
        later(() -> cluster.localFaults.startPool(host));
    }

    private void loseOutside(SimHost host) {
        cluster.localFaults.loseOutside(host);
        later(() -> cluster.localFaults.regainOutside(host));
    }

    private void disturbDatagrams() {
        SimNetwork.DatagramFaults worse =
                new SimNetwork.DatagramFaults(
                        Ratio.percent(prng.between(0, 80)),
                        Ratio.percent(prng.between(0, 30)),
                        Ratio.percent(prng.between(0, 50)));
        cluster.trace.note("", "datagrams: " + worse);
        cluster.network.datagramFaults(worse);
        later(() -> cluster.network.datagramFaults(SimNetwork.DatagramFaults.NONE));
    }

    private void spoilAddress() {
        VipConduct worse =
                new VipConduct(
                        Duration.ofMillis(100),
                        Duration.ofSeconds(prng.between(1, 9)),
                        Ratio.percent(prng.between(0, 60)),
                        Ratio.percent(prng.between(0, 40)));
        cluster.trace.note("", "operations on the address: " + worse);
        cluster.vipConduct(worse);
        later(() -> cluster.vipConduct(VipConduct.PROMPT));
    }

    /// Repairs a fault after a while.
    private void later(Runnable repair) {
        unlessOver(length(), repair);
    }

    private void unlessOver(Duration delay, Runnable action) {
        cluster.timeline.after(
                delay,
                () -> {
                    if (!over) {
                        action.run();
                    }
                });
    }
}
