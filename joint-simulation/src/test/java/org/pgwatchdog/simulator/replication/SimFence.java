package org.pgwatchdog.simulator.replication;

import java.util.Map;
import org.pgwatchdog.database.WalPosition;

/// The part of `primary_fencing` that outlives a daemon: the permit file, the server list, the guard process, and the script
/// that runs before PostgreSQL starts. Times are milliseconds.
final class SimFence {
    /// How long a server that is not in the list may run as a primary before the first permit arrives.
    private static final long GRACE = 60_000;

    private final World world;
    private final SimPostgres database;

    /// The server's entry in the list, which survives a power failure.
    Last last = Last.UNLISTED;

    /// Whether the marker says that the server was promoted by mistake.
    Map<Integer, Integer> mistaken = Map.of();

    private long permitEnd;
    private boolean allowed = true;

    /// Whether the permit is the initial one that a server has before any leader has granted one.
    private boolean initial;

    enum Last {
        UNLISTED,
        STANDBY,
        /// A primary whose permit has not ended.
        PRIMARY,
        /// A primary whose permit has ended.
        FORMER,
        /// A primary that the cluster replaces.
        REPLACED
    }

    SimFence(World world, SimPostgres database) {
        this.world = world;
        this.database = database;
    }

    boolean isValid() {
        return world.now() < permitEnd;
    }

    long permitEnd() {
        return permitEnd;
    }

    boolean isAllowed() {
        return allowed;
    }

    void daemonStarted() {
        if (!isValid()) {
            lapse();
        }
        if (last == Last.UNLISTED) {
            permitEnd = world.now() + GRACE;
            allowed = true;
            initial = true;
        }
        apply(!initial || !isValid());
    }

    void permit(boolean isAllowed, long end) {
        allowed = isAllowed;
        permitEnd = end;
        initial = false;
        apply(true);
    }

    private void apply(boolean fenced) {
        database.permittedUntil = allowed ? permitEnd : 0;
        database.fenced = fenced;
        world.checker.requireOneWriter();
    }

    void lapse() {
        last = last == Last.PRIMARY ? Last.FORMER : last;
    }

    void powerLost() {
        permitEnd = 0;
        release();
    }

    /// The guard of a killed daemon exits if it finds no primary at the end of the permit.
    void tick() {
        if (database.host.daemon.isEmpty() && !isValid() && !database.isPrimary()) {
            release();
        }
    }

    private void release() {
        database.permittedUntil = Long.MAX_VALUE;
        database.fenced = false;
    }

    /// Starts PostgreSQL as systemd does, unless the host is one on which only pgwatchdog starts it.
    void startAtBoot() {
        if (database.phase != SimPostgres.Phase.CRASHED || world.chance.below(4) == 0) {
            return;
        }
        start();
    }

    /// Starts PostgreSQL after `primary-fence.sh` has chosen its role.
    void start() {
        boolean permitted = last == Last.PRIMARY && isValid();
        if (permitted && isSetBack()) {
            database.synchronous.inFile = "pgwatchdog_none";
            database.holdBack();
        } else if (!permitted && last != Last.UNLISTED && last != Last.REPLACED) {
            database.holdBack();
        }
        if ((database.standby || last == Last.REPLACED) && endsWithFullSegment()) {
            database.holdStreaming();
        }
        database.start(last == Last.REPLACED);
    }

    /// The script cannot tell a split record from a complete one that ends on the last page of a segment.
    private boolean endsWithFullSegment() {
        boolean isFull =
                world.hasSegments
                        && database.end % Branch.SEGMENT == 0
                        && database.branch.isCommit(database.end);
        return (database.tail.isSplit() || isFull)
                && world.mutant != Mutant.RECONNECTS_WITH_A_SPLIT_RECORD;
    }

    private boolean isSetBack() {
        WalPosition bound = database.host.record().bound().confirmed();
        return !database.standby
                && database.branch.number <= bound.timeline()
                && database.end * Branch.RECORD_BYTES < bound.offset()
                && world.mutant != Mutant.STARTS_A_PRIMARY_WITHOUT_COMPARISON;
    }
}
