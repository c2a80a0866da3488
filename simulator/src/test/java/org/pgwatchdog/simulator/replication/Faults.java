package org.pgwatchdog.simulator.replication;

import java.util.List;

/// Breaks things by chance, most of all in the midst of a failover. Each fault ends by itself; what an operator does stays.
final class Faults {
    /// No fault lasts more milliseconds.
    static final int LONGEST = 60_000;

    private static final List<Kind> KINDS = List.of(Kind.values());

    /// Without the cluster record, a blackout can need an operator.
    private static final List<Kind> KINDS_WITHOUT_RECORD = KINDS.subList(0, KINDS.size() - 1);

    private static final List<Kind> ABRUPT =
            List.of(
                    Kind.CRASH,
                    Kind.POWER_LOSS,
                    Kind.CUT,
                    Kind.ISOLATION,
                    Kind.FREEZE,
                    Kind.DAEMON_KILLED);

    private final World world;
    private boolean active;
    private boolean strayed;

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
        BLACKOUT
    }

    Faults(World world) {
        this.world = world;
    }

    /// Breaks things for that many milliseconds.
    void begin(long millis) {
        active = true;
        world.after(millis, () -> active = false);
        next();
    }

    private void next() {
        if (active) {
            int primary = world.cluster.primary();
            boolean hitsPrimary = primary >= 0 && world.chance.below(2) == 0;
            strike(
                    world.chance.pick(world.plan.isManaged() ? KINDS : KINDS_WITHOUT_RECORD),
                    hitsPrimary ? primary : world.chance.below(world.plan.size()));
            world.after(world.chance.between(100, 20_000), this::next);
        }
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
                    () -> strike(kind, world.chance.below(world.plan.size())));
        }
    }

    void promoted(SimPostgres database) {
        if (active && world.chance.below(4) == 0) {
            world.after(
                    world.chance.below(800), () -> strike(world.chance.pick(ABRUPT), database.id));
        }
    }

    private void strike(Kind kind, int id) {
        SimPostgres database = world.databases.get(id);
        SimHost host = database.host;
        int length = world.chance.between(300, world.chance.below(2) == 0 ? 5000 : LONGEST);
        long until = world.now() + length;
        world.log("FAULT " + kind + " on " + id + " for " + length + " ms");
        switch (kind) {
            case CRASH -> database.crash();
            case POWER_LOSS -> losePower(database, length);
            case BLACKOUT -> {
                world.databases.stream()
                        .filter(one -> one.host.powered)
                        .forEach(one -> losePower(one, world.chance.between(300, length)));
                world.cluster.forgetPrimary();
            }
            case CUT -> host.cutUntil = until;
            case ISOLATION -> host.isolatedUntil = until;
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
                if (id == world.cluster.primary() && world.cluster.hasLeader()) {
                    world.cluster.setAttached(id, false);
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
            case OPERATOR_STOPS -> {
                if (database.answers() && isIdle(host)) {
                    database.stop();
                    world.checker.stoppedByOperator(id);
                }
            }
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
            database.strayOff();
            world.after(world.chance.between(300, 30_000), () -> strike(Kind.POWER_LOSS, primary));
        }
    }

    private static boolean isIdle(SimHost host) {
        return host.daemon
                .filter(daemon -> daemon.changing || daemon.keeper.orElseThrow().acts)
                .isEmpty();
    }

    private void detach(SimPostgres database) {
        SimWatchdogs cluster = world.cluster;
        if (cluster.hasLeader()
                && !cluster.isFailingOver()
                && cluster.isAttached(database.id)
                && database.id != cluster.primary()) {
            cluster.setAttached(database.id, false);
            world.checker.detachedByOperator(database.id);
        }
    }

    /// Some hosts start PostgreSQL by themselves; with fencing it is held back then.
    private void losePower(SimPostgres database, int length) {
        SimHost host = database.host;
        host.powered = false;
        host.killDaemon();
        database.crash();
        world.after(
                length,
                () -> {
                    host.powered = true;
                    host.startDaemon();
                    if (database.phase == SimPostgres.Phase.CRASHED && world.chance.below(2) == 0) {
                        database.start(world.plan.fenced());
                    }
                });
    }
}
