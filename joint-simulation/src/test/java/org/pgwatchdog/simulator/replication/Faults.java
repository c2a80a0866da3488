package org.pgwatchdog.simulator.replication;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/// Breaks things by chance, most of all in the midst of a failover. Each fault ends by itself; what an operator does stays.
final class Faults {
    /// No fault lasts more milliseconds.
    static final int LONGEST = 60_000;

    private static final List<Kind> KINDS = List.copyOf(EnumSet.range(Kind.CRASH, Kind.RESTORE));

    /// Without the cluster record, a blackout can need an operator, and a restore goes unnoticed.
    private static final List<Kind> KINDS_WITHOUT_RECORD = KINDS.subList(0, KINDS.size() - 2);

    /// The faults of the joint simulation. Those that occur twice are twice as likely.
    private static final List<Kind> JOINT =
            List.of(
                    Kind.CRASH,
                    Kind.CRASH,
                    Kind.POWER_LOSS,
                    Kind.POWER_LOSS,
                    Kind.BLACKOUT,
                    Kind.BLACKOUT,
                    Kind.CUT,
                    Kind.ISOLATION,
                    Kind.SEPARATION,
                    Kind.SEPARATION,
                    Kind.FREEZE,
                    Kind.DAEMON_KILLED,
                    Kind.DAEMON_KILLED,
                    Kind.SLOW_LINK,
                    Kind.FALSE_ALARM,
                    Kind.NEW_LEADER,
                    Kind.OPERATOR_DETACHES,
                    Kind.RESTORE);

    private static final List<Kind> ABRUPT =
            List.of(
                    Kind.CRASH,
                    Kind.POWER_LOSS,
                    Kind.CUT,
                    Kind.ISOLATION,
                    Kind.FREEZE,
                    Kind.DAEMON_KILLED);

    private static final List<Kind> BESIDE_WAL_FAULTS =
            List.of(Kind.CRASH, Kind.POWER_LOSS, Kind.ISOLATION, Kind.OPERATOR_DETACHES);

    private final World world;
    private Optional<WalFaults> walFaults = Optional.empty();
    private boolean active;
    private boolean strayed;
    private boolean restored;
    private long endsAt;
    private long lastBeginsAt;

    /// For each host, how often it has lost power. Only the latest failure decides when it is back.
    private final int[] outages;

    private enum Kind {
        CRASH,
        POWER_LOSS,
        /// Daemons and pools do not get through, replication does.
        CUT,
        ISOLATION,
        FREEZE,
        DAEMON_KILLED,
        SLOW_LINK,
        FULL_DISK,
        REWIND_REFUSED,
        /// The pools give a backend up that is well.
        FALSE_ALARM,
        NEW_LEADER,
        OPERATOR_DETACHES,
        OPERATOR_STOPS,
        OPERATOR_PROMOTES_A_STANDBY,
        LONG_QUERY,
        MAX_CONNECTIONS_RAISED,
        TYPO_IN_CONFIGURATION,
        CRASH_WITH_SUBTRANSACTIONS,
        WAL_DISK_HANGS,
        /// All hosts lose power, and the cluster forgets which backend was the primary.
        BLACKOUT,
        /// A data directory is copied, and is later replaced with that copy while its host is off.
        RESTORE,
        /// Nothing passes between two hosts, or between a host and the witness store.
        SEPARATION
    }

    Faults(World world) {
        this.world = world;
        this.outages = new int[world.plan.size()];
    }

    /// Breaks things for that many milliseconds.
    void begin(long millis) {
        active = true;
        lastBeginsAt = world.now() + millis;
        world.after(millis, () -> active = false);
        walFaults.ifPresent(this::nextWalFault);
        next();
    }

    /// Adds [WalFaults] to the faults that [#begin] causes.
    void includeWalFaults(WalFaults source) {
        walFaults = Optional.of(source);
    }

    private void nextWalFault(WalFaults source) {
        if (active) {
            long until = world.now() + world.chance.between(1000, 30_000);
            endsAt = Math.max(endsAt, until);
            source.strike(world.chance.pick(world.databases), until);
            world.after(world.chance.between(100, 8000), () -> nextWalFault(source));
        }
    }

    private List<Kind> kinds() {
        if (walFaults.isPresent()) {
            return BESIDE_WAL_FAULTS;
        }
        if (world.plan.standard()) {
            return JOINT;
        }
        return world.plan.isManaged() ? KINDS : KINDS_WITHOUT_RECORD;
    }

    private void next() {
        if (active) {
            int primary = world.cluster.primary();
            boolean hitsPrimary = primary >= 0 && world.chance.below(2) == 0;
            strike(
                    world.chance.pick(kinds()),
                    hitsPrimary ? primary : world.chance.below(world.plan.size()));
            world.after(
                    world.chance.between(100, walFaults.isPresent() ? 60_000 : 20_000), this::next);
        }
    }

    /// The time after which no random fault begins.
    long lastBeginsAt() {
        return lastBeginsAt;
    }

    /// A short window has opened, for example because the record has changed. In a run with [WalFaults], the recorded primary's host
    /// often fails then, and another server may crash with it.
    void criticalMoment() {
        if (walFaults.isPresent() && world.chance.below(3) == 0) {
            world.after(
                    world.chance.below(1500),
                    () -> {
                        if (active) {
                            strike(Kind.POWER_LOSS, world.checker.lastRecord().primary());
                            strike(Kind.CRASH, world.chance.below(world.plan.size()));
                        }
                    });
        }
    }

    /// Fails a primary in one of three ways: its server crashes, its host loses power, or all hosts do.
    void lose(SimPostgres primary) {
        strikeIfActive(
                world.chance.pick(List.of(Kind.CRASH, Kind.POWER_LOSS, Kind.BLACKOUT)), primary.id);
    }

    /// When the last fault so far ends.
    long endsAt() {
        return endsAt;
    }

    /// In most runs, ends the faults with a power failure of one host or of all.
    ///
    /// @return the database whose host stays off until [#powerOn]
    Optional<SimPostgres> endWithOutage() {
        int choice = world.chance.below(4);
        if (choice == 0) {
            return Optional.empty();
        }
        if (choice > 1) {
            strike(Kind.BLACKOUT, 0);
        }
        int primary = world.cluster.primary();
        SimPostgres database =
                primary >= 0 && world.chance.below(3) > 0
                        ? world.databases.get(primary)
                        : world.chance.pick(world.databases);
        world.log("FAULT host " + database.id + " stays off");
        powerOff(database);
        world.cluster.networkChanged();
        return Optional.of(database);
    }

    boolean losesMessage() {
        return active && world.chance.below(40) == 0;
    }

    /// The leader has sent an order.
    void failoverUnderWay() {
        if (active && world.chance.below(6) == 0) {
            Kind kind = world.chance.below(2) == 0 ? Kind.NEW_LEADER : world.chance.pick(ABRUPT);
            world.after(
                    world.chance.below(600),
                    () -> strikeIfActive(kind, world.chance.below(world.plan.size())));
        }
    }

    void promoted(SimPostgres database) {
        if (active
                && walFaults.isPresent()
                && world.chance.below(world.now() < world.archiveFailsUntil ? 2 : 8) == 0) {
            // No other server learns of this timeline, or of the bulk load with which it begins.
            database.write(world.chance.below(300));
            world.after(0, () -> strikeIfActive(Kind.POWER_LOSS, database.id));
        } else if (active && world.chance.below(4) == 0) {
            world.after(
                    world.chance.below(800),
                    () -> strikeIfActive(world.chance.pick(ABRUPT), database.id));
        }
    }

    private void strikeIfActive(Kind kind, int id) {
        if (active) {
            strike(kind, id);
        }
    }

    private void strike(Kind kind, int id) {
        SimPostgres database = world.databases.get(id);
        SimHost host = database.host;
        int length =
                walFaults.isPresent()
                        ? world.chance.between(2000, 15_000)
                        : world.chance.between(300, world.chance.below(2) == 0 ? 5000 : LONGEST);
        long until = world.now() + length;
        endsAt = Math.max(endsAt, until);
        world.log("FAULT " + kind + " on " + id + " for " + length + " ms");
        switch (kind) {
            case CRASH -> database.crash();
            case POWER_LOSS -> losePower(database, length);
            case BLACKOUT ->
                    world.databases.stream()
                            .filter(one -> one.host.powered)
                            .forEach(one -> losePower(one, world.chance.between(300, length)));
            case RESTORE -> restoreLater(database, length);
            case CUT -> host.cutUntil = until;
            case ISOLATION -> host.isolatedUntil = until;
            case SEPARATION -> separate(host, until);
            case FREEZE -> host.frozenUntil = Math.max(host.frozenUntil, until);
            case DAEMON_KILLED -> {
                host.killDaemon();
                world.after(length, host::startDaemon);
            }
            case SLOW_LINK -> host.slowUntil = until;
            case FULL_DISK -> {
                database.diskFull = true;
                database.crash();
                world.after(length, () -> database.diskFull = false);
            }
            case REWIND_REFUSED -> database.refusesRewind = true;
            case FALSE_ALARM -> {
                if (id == world.cluster.primary() && world.cluster.leader().isPresent()) {
                    world.cluster.detach(id);
                }
            }
            case NEW_LEADER -> world.cluster.loseLeader();
            case OPERATOR_DETACHES -> detach(database);
            case OPERATOR_PROMOTES_A_STANDBY -> promoteByMistake(database);
            case LONG_QUERY -> database.blockedUntil = until;
            case MAX_CONNECTIONS_RAISED ->
                    database.needsRestart =
                            database.standby
                                    && database.answers()
                                    && !database.isolated
                                    && !database.isPromoting();
            case TYPO_IN_CONFIGURATION -> database.misconfiguredUntil = until;
            case CRASH_WITH_SUBTRANSACTIONS -> {
                database.overflowed |= database.isPrimary();
                database.crash();
            }
            case WAL_DISK_HANGS -> database.stalledUntil = until;
            case OPERATOR_STOPS -> stopByOperator(database);
        }
        world.cluster.networkChanged();
    }

    private void separate(SimHost host, long until) {
        SimHost other =
                world.chance.pick(world.hosts.stream().filter(one -> one.id != host.id).toList());
        world.log("host " + host.id + " is separated from host " + other.id);
        host.separatedUntil[other.id] = until;
        other.separatedUntil[host.id] = until;
    }

    /// Only once, because two restores can remove all copies of a commit.
    private void restoreLater(SimPostgres database, int age) {
        if (restored || !database.answers()) {
            return;
        }
        restored = true;
        SimPostgres.Backup backup = database.backUp();
        world.after(
                age,
                () -> {
                    if (active) {
                        strike(Kind.POWER_LOSS, database.id);
                        database.restore(backup);
                        database.holdBack();
                        world.checker.waiveCommitsBeyondTheBound();
                    }
                });
    }

    private void stopByOperator(SimPostgres database) {
        if (database.answers() && isIdle(database)) {
            database.stop();
            world.checker.stoppedByOperator(database.id);
        }
    }

    /// Only in a cluster that is well, and only once. The primary goes on for a while, and then fails.
    private void promoteByMistake(SimPostgres database) {
        int primary = world.cluster.primary();
        if (!strayed
                && world.plan.size() > 2
                && !world.cluster.isFailingOver()
                && database.streamsFrom(primary)
                && database.replayed == database.end
                && !database.isPromoting()
                && world.databases.get(primary).isPrimary()) {
            strayed = true;
            boolean isFenced = world.plan.fenced() || world.checker.lastRecord().isInUse();
            if (isFenced && world.chance.below(2) == 0) {
                database.promoteByHand();
            } else {
                database.strayOff();
            }
            world.after(world.chance.between(300, 30_000), () -> strike(Kind.POWER_LOSS, primary));
        }
    }

    /// A shutdown cannot be told from the effects of a step that pgwatchdog has already begun.
    private static boolean isIdle(SimPostgres database) {
        return database.host.daemon.filter(daemon -> daemon.acts).isEmpty();
    }

    private void detach(SimPostgres database) {
        JointWatchdogs cluster = world.cluster;
        if (cluster.leader().isPresent()
                && !cluster.isFailingOver()
                && cluster.isAttached(database.id)
                && database.id != cluster.primary()) {
            cluster.detach(database.id);
            world.checker.detachedByOperator(database.id);
        }
    }

    private void losePower(SimPostgres database, int length) {
        powerOff(database);
        int outage = outages[database.id];
        world.after(
                length,
                () -> {
                    if (outage == outages[database.id]) {
                        powerOn(database);
                    }
                });
    }

    void powerOff(SimPostgres database) {
        database.host.awaitsOtherSite = database.host.members.sites().size() > 1;
        SimHost host = database.host;
        outages[host.id]++;
        host.powered = false;
        host.program.ifPresent(program -> program.running = false);
        host.killDaemon();
        database.crash();
        if (world.mutant == Mutant.LOSES_THE_RECORD_IN_A_POWER_FAILURE) {
            host.copy = host.writtenBack;
        }
    }

    void powerOn(SimPostgres database) {
        if (!database.host.installed) {
            return;
        }
        world.log("host " + database.id + " boots");
        database.host.powered = true;
        database.host.startDaemon();
        world.cluster.startAtBoot(database);
    }
}
