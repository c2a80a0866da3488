package org.pgwatchdog.replication.rules;

import java.util.List;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.WalEnd;

/// The WAL history of a primary: where its earlier timelines ended, and which WAL it still retains.
///
/// @param ends each earlier timeline, with the place where the next one began
/// @param oldest the first byte of its oldest file
public record WalHistory(List<WalPosition> ends, long oldest) {
    public static final WalHistory NONE = new WalHistory(List.of(), 0);

    public WalHistory {
        ends = List.copyOf(ends);
    }

    /// Whether a server has WAL that this primary never had, so that it cannot follow without a rewind.
    ///
    /// For example, B was promoted at LSN 100 of timeline 1. The former primary A has written timeline 1 up to LSN 120,
    /// so it has diverged. C has received it up to LSN 90, so it can follow B and must not be rewound.
    ///
    /// @param primary the report of the primary that has this history
    public boolean hasLeft(Report standby, Report primary) {
        // PostgreSQL replays every complete record in pg_wal before it connects to a primary.
        Lineage own =
                standby.is(Report.State.STANDBY) && standby.timeline() != primary.timeline()
                        ? new Lineage(
                                new WalPosition(standby.timeline(), WalEnd.of(standby).offset()),
                                standby.details().history())
                        : Lineage.of(standby);
        Lineage theirs = new Lineage(primary.position(), ends);
        boolean listed = ends.stream().anyMatch(end -> end.timeline() == standby.timeline());
        return own.relationTo(theirs) != Lineage.Relation.SAME_TIMELINE
                && !(listed && theirs.contains(own));
    }

    /// Whether this primary's history branches off at the start of a server's split record, which the server must then remove.
    ///
    /// For example, A was lost while it sent a record that begins at LSN 100, and B was promoted there. C has the part of that record up to
    /// the end of its segment, and would request the timeline of B from the next segment on.
    public boolean hasAbandonedRecordOf(Report server) {
        return server.has(Details.Flag.SPLIT_RECORD) && ends.contains(WalEnd.of(server));
    }

    /// The LSN up to which a server has the same WAL as this primary.
    public long divergenceOf(Report server, Report primary) {
        return server.position().offset()
                - Lineage.of(server).bytesMissingIn(new Lineage(primary.position(), ends));
    }

    /// What the timeline of a server is to that of this primary.
    Lineage.Relation relationOf(Report server, Report primary) {
        return Lineage.of(server).relationTo(new Lineage(primary.position(), ends));
    }

    /// Whether the primary has removed what that standby needs next.
    public boolean isGoneFor(Report standby) {
        return standby.position().offset() < oldest;
    }
}
