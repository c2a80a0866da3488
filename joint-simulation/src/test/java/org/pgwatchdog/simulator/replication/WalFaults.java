package org.pgwatchdog.simulator.replication;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The faults that make a server's WAL differ from what SQL shows, or that keep commits from waiting. Times are milliseconds.
final class WalFaults {
    /// A reload that follows `ALTER SYSTEM RESET ALL` sooner takes effect before a daemon can notice the change.
    private static final long RELOAD_DELAY = 5000;

    private final World world;

    /// The kinds that occur in this run. A few frequent kinds reveal more than many rare ones.
    private final List<Kind> kinds;

    private boolean hasDamaged;
    private long reloadsAt;

    private enum Kind {
        /// Restartpoints are rare, so a restarted standby has much to replay. This lasts for all faults of the run.
        SLOW_RECOVERY,
        SLOW_REPLAY,
        STALLED_RECEIVER,
        PAUSED_REPLAY,
        RECOVERY_TARGET,
        DAMAGED_RECORD,
        FAILING_ARCHIVE,
        RESET_ALL,
        /// The primary flushes a large record up to the end of a segment, and is often lost before it flushes the rest.
        SPLIT_RECORD,
        /// `pg_receivewal` stops, and leaves an unfinished segment in the archive.
        UNFINISHED_SEGMENT,
        /// The primary finishes a segment that its standbys lack, and that reaches the archive late.
        LATE_SEGMENT,
        /// Standbys restart during a transaction with many subtransactions.
        SUBTRANSACTIONS,
        /// A query blocks the replay of one standby, while the other one receives more WAL.
        BLOCKED_REPLAY
    }

    private WalFaults(World world, Stream<Kind> kinds) {
        this.world = world;
        this.kinds = kinds.toList();
    }

    /// Faults of replay and of the settings.
    static WalFaults ofReplay(World world) {
        return new WalFaults(world, draw(world, Kind.SLOW_RECOVERY, Kind.RESET_ALL).limit(3));
    }

    /// Two kinds that arise from a workload or its archive, and one of any kind. `ALTER SYSTEM RESET ALL` removes the check of archived
    /// segments, so a standby is known not to survive it together with an unfinished segment.
    static WalFaults ofWorkload(World world) {
        List<Kind> own = draw(world, Kind.SPLIT_RECORD, Kind.BLOCKED_REPLAY).limit(2).toList();
        Stream<Kind> any =
                draw(world, Kind.SLOW_RECOVERY, Kind.BLOCKED_REPLAY)
                        .filter(kind ->
                                kind != Kind.RESET_ALL || !own.contains(Kind.UNFINISHED_SEGMENT));
        return new WalFaults(world, Stream.concat(own.stream(), any.limit(1)));
    }

    private static Stream<Kind> draw(World world, Kind first, Kind last) {
        return Stream.generate(() -> world.chance.pick(List.copyOf(EnumSet.range(first, last))));
    }

    /// Causes one fault on this server that ends at that time, or that pgwatchdog has to end.
    void strike(SimPostgres server, long until) {
        Kind kind = world.chance.pick(kinds);
        world.log("FAULT " + kind + " on " + server.id + " until " + until);
        switch (kind) {
            case SLOW_RECOVERY -> world.recoversSlowlyUntil = world.faults.lastBeginsAt();
            case SLOW_REPLAY -> server.replaysSlowlyUntil = until;
            case STALLED_RECEIVER ->
                    stall(server, Math.min(until, world.now() + world.chance.between(4000, 9000)));
            case PAUSED_REPLAY -> {
                server.paused = server.streams();
                world.after(until - world.now(), () -> server.paused = false);
            }
            case RECOVERY_TARGET -> restartWithTarget(server, until);
            case DAMAGED_RECORD -> {
                server.replaysSlowlyUntil = until;
                world.after(Math.min(2000, until - world.now()), () -> damage(server));
            }
            case FAILING_ARCHIVE -> world.archiveFailsUntil = world.faults.lastBeginsAt();
            case RESET_ALL -> resetAll(server);
            case SPLIT_RECORD -> primary().ifPresent(this::splitRecord);
            case UNFINISHED_SEGMENT -> primary().ifPresent(this::leaveUnfinishedSegment);
            case LATE_SEGMENT -> primary().ifPresent(it -> archiveLate(it, server, until));
            case SUBTRANSACTIONS -> primary().ifPresent(it -> openSubtransactions(it, until));
            case BLOCKED_REPLAY -> primary().ifPresent(it -> block(it, server, until));
        }
    }

    private Optional<SimPostgres> primary() {
        return world.databases.stream()
                .filter(one -> one.isPrimary() && one.answers() && !one.host.isFrozen())
                .findFirst();
    }

    /// Runs an action after that time, unless the server has ceased to be that primary.
    private void later(SimPostgres primary, long millis, Consumer<SimPostgres> action) {
        int start = primary.starts;
        world.after(
                millis,
                () -> {
                    if (primary.isPrimary() && primary.starts == start) {
                        action.accept(primary);
                    }
                });
    }

    private void mayLose(SimPostgres primary, long withinMillis) {
        if (world.chance.below(3) == 0) {
            later(primary, world.chance.between(100, (int) withinMillis), world.faults::lose);
        }
    }

    private void splitRecord(SimPostgres primary) {
        primary.tail.begin(world.chance.between(1, 3));
        later(primary, world.chance.between(500, 1500), it -> it.tail.finish());
        mayLose(primary, 1200);
    }

    private void leaveUnfinishedSegment(SimPostgres primary) {
        world.archive.store(primary.branch, primary.tail.end());
        mayLose(primary, 600);
    }

    private void archiveLate(SimPostgres primary, SimPostgres lagging, long until) {
        world.archive.slowUntil = until;
        lagging.replaysSlowlyUntil = until;
        later(
                primary,
                1000,
                _ -> {
                    world.databases.forEach(one ->
                            one.receivesFrom = Math.max(one.receivesFrom, world.now() + 1000));
                    primary.write(1);
                    primary.switchWal();
                    mayLose(primary, 1000);
                });
    }

    private void openSubtransactions(SimPostgres primary, long until) {
        primary.branch.openSubtransactions(primary.end);
        later(primary, until - world.now(), SimPostgres::endSubtransactions);
        later(
                primary,
                900,
                _ -> {
                    for (SimPostgres server : world.databases) {
                        server.writeCheckpoint();
                        if (server.streams() && server.answers() && world.chance.below(3) > 0) {
                            server.stop();
                            start(server);
                        }
                    }
                    mayLose(primary, 8000);
                });
    }

    /// Only the end of the fault or pgwatchdog ends the query.
    private void block(SimPostgres primary, SimPostgres standby, long until) {
        if (standby.streams() && standby.answers()) {
            standby.blockedUntil = until;
            later(
                    primary,
                    500,
                    _ -> {
                        standby.receivesFrom = Math.max(standby.receivesFrom, world.now() + 1000);
                        mayLose(primary, 1000);
                    });
        }
    }

    /// Another receiver stalls as this one continues, so a standby that the record omits can have the most WAL for a moment.
    private void stall(SimPostgres server, long until) {
        server.receivesFrom = until;
        world.after(
                Math.max(0, until - world.now() - 500),
                () -> {
                    world.databases.stream()
                            .filter(one -> one.id != server.id)
                            .forEach(one ->
                                    one.receivesFrom = Math.max(one.receivesFrom, until + 2000));
                    world.after(1000, world.faults::criticalMoment);
                });
    }

    /// pgwatchdog removes the target only if commits depend on that standby. Otherwise the operator does so in the end.
    private void restartWithTarget(SimPostgres server, long until) {
        if (server.streams()) {
            server.stop();
            server.recoveryTarget = server.end + world.chance.between(1, 30);
            start(server);
            world.after(until - world.now(), () -> removeTarget(server));
        }
    }

    private void removeTarget(SimPostgres server) {
        if (server.runs() && server.recoveryTarget != SimPostgres.NEVER) {
            server.stop();
            start(server);
        }
        server.recoveryTarget = SimPostgres.NEVER;
    }

    private void start(SimPostgres server) {
        server.start(true);
        if (!server.runs()) {
            world.checker.stoppedByOperator(server.id);
        }
    }

    /// Only once, because two damaged servers can be all that have a commit.
    private void damage(SimPostgres server) {
        if (!hasDamaged && server.streams() && server.end - server.replayed > 1) {
            hasDamaged = true;
            server.invalidRecord =
                    server.end - world.chance.between(1, (int) (server.end - server.replayed) / 2);
            world.log(
                    "FAULT record "
                            + server.invalidRecord
                            + " of backend "
                            + server.id
                            + " is damaged");
            world.faults.criticalMoment();
        }
    }

    private void resetAll(SimPostgres server) {
        if (server.answers()
                && !server.isolated
                && !server.isPromoting()
                && server.host.frozenUntil < world.now()
                && world.now() > reloadsAt) {
            reloadsAt = world.now() + RELOAD_DELAY;
            server.resetAll();
            server.host.daemon.ifPresent(daemon ->
                    daemon.await(
                            RELOAD_DELAY,
                            () ->
                                    !daemon.host.view().inTouch()
                                            || !server.answers()
                                            || daemon.host.frozenUntil >= world.now(),
                            disturbed -> {
                                if (!disturbed) {
                                    server.reload();
                                }
                            }));
        }
    }
}
