package org.pgwatchdog.simulator.replication;

import java.util.List;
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
        RESET_ALL
    }

    WalFaults(World world) {
        this.world = world;
        this.kinds =
                Stream.generate(() -> world.chance.pick(List.of(Kind.values()))).limit(3).toList();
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
