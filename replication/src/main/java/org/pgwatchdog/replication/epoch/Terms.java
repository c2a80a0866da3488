package org.pgwatchdog.replication.epoch;

import java.util.Objects;

/// The conditions under which a step of a failover is ordered. The names of the components are sent to other nodes, and must not
/// change.
///
/// @param epoch the latest one that the sender knows
/// @param replayGoal for a promotion, the LSN up to which the server must have replayed its WAL; otherwise zero
/// @param withoutArchive whether a standby whose WAL receiver has been stopped must now stop using the archive
public record Terms(Epoch epoch, long replayGoal, boolean withoutArchive) {
    /// For other orders, and for those of an earlier release.
    public static final Terms NONE = of(Epoch.NONE);

    public Terms {
        Objects.requireNonNull(epoch);
    }

    public static Terms of(Epoch epoch) {
        return new Terms(epoch, 0, false);
    }
}
