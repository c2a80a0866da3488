package org.pgwatchdog.database;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.pgwatchdog.database.wal.WalFiles;

/// How far the WAL in a data directory goes, found without the help of a running server.
///
/// @param end an upper bound for the end of its last record
/// @param history the ancestors of that timeline, with their switch points
/// @param ofPrimary whether the server wrote this WAL itself and has not been pointed at another server since
public record StoredWal(WalPosition end, List<WalPosition> history, boolean ofPrimary) {
    public StoredWal {
        history = List.copyOf(history);
    }

    /// A standby records a new timeline in `pg_control` only some time after it has received it, so later timelines count if
    /// their history leads through the recorded position. A primary has only its own timeline.
    ///
    /// @param recorded the position in `pg_control`
    static StoredWal read(WalFiles files, WalPosition recorded) throws IOException {
        DataDirectory data = files.data();
        boolean ofPrimary = StandbyStart.wasPrimary(data);

        for (long timeline : files.timelinesWithHistory()) {
            if (ofPrimary || timeline <= recorded.timeline()) {
                break;
            }
            List<WalPosition> history = TimelineHistory.read(data, timeline);
            OptionalLong end = files.end(timeline);
            if (end.isPresent() && TimelineHistory.leads(history, recorded, end.getAsLong())) {
                return new StoredWal(new WalPosition(timeline, end.getAsLong()), history, false);
            }
        }
        long end = Math.max(recorded.offset(), files.end(recorded.timeline()).orElse(0));
        return new StoredWal(
                new WalPosition(recorded.timeline(), end),
                TimelineHistory.read(data, recorded.timeline()),
                ofPrimary);
    }
}
