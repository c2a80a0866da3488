package org.pgwatchdog.replication.rules;

import java.util.List;
import org.pgwatchdog.database.WalPosition;

/// A lower bound for the WAL of the servers in the [ClusterRecord]. It reveals a server that has gone back in time, for
/// example through a restore. Reaching the bound proves nothing, because commits continue after it was stored.
///
/// Both LSNs are ends of WAL records. A flush position would not do: it can lie within a record, and a server that
/// restarts reports only the end of its last complete record.
///
/// @param systemId the system identifier of the database; empty if there is no bound
/// @param confirmed a position that the primary and the required number of its synchronous standbys have reached
/// @param common an LSN that every recorded standby has reached; zero if none is known
public record WalBound(String systemId, WalPosition confirmed, long common) {
    /// The bound that every server reaches.
    public static final WalBound NONE = new WalBound("", Report.NOWHERE, 0);

    /// Whether this server has the WAL up to the confirmed position. The report must be newer than the bound.
    public boolean isReachedBy(Report server) {
        return isReachedBy(server.systemId(), Lineage.of(server));
    }

    boolean isReachedBy(String itsSystemId, Lineage wal) {
        return systemId.isEmpty()
                || (systemId.equals(itsSystemId)
                        && wal.contains(new Lineage(confirmed, List.of())));
    }

    /// Whether this recorded standby has lost WAL that it once had. A standby that merely lags has not.
    boolean showsLossOn(Report standby) {
        return standby.position().offset() < common;
    }

    /// The bound for a record that lists further standbys, of whose WAL nothing is known.
    WalBound withoutCommon() {
        return new WalBound(systemId, confirmed, 0);
    }

    /// The part of this bound that the earlier one already implied; [#NONE] if the bound was reset in between.
    public WalBound limitedTo(WalBound earlier) {
        return systemId.equals(earlier.systemId)
                        && confirmed.timeline() == earlier.confirmed.timeline()
                        && confirmed.offset() >= earlier.confirmed.offset()
                ? new WalBound(systemId, earlier.confirmed, Math.min(common, earlier.common))
                : NONE;
    }
}
