package org.pgwatchdog.database.timeline;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.pgwatchdog.database.WalPosition;

/// The files of the timelines that a standby knows but has not reached. The methods block.
public interface TimelineFiles {
    /// The replication slot that a standby requests after [#holdStreaming].
    String MISSING_SLOT = "pgwatchdog_awaits_comparison";

    /// Returns the highest timeline of which the server has a file.
    int newest();

    /// Whether it has the history file of this timeline.
    boolean hasHistory(long timeline);

    /// Returns the highest timeline after this one whose history file `restore_command` delivers, or else this one. The file is not kept.
    ///
    /// @return empty if the command hangs before it has delivered a file
    OptionalLong newestInArchive(long timeline) throws IOException;

    /// Returns the later timelines whose histories pass through this position, with those histories.
    SortedMap<Long, List<WalPosition>> continuing(WalPosition position) throws IOException;

    /// Completes each partly received first segment of such a timeline up to its switch point. The server may be running.
    ///
    /// @return whether a file was changed
    boolean completeFirstSegments() throws IOException;

    /// Creates a missing first segment from that of the parent timeline, and keeps both out of the archive. No WAL receiver may be running.
    void createFirstSegment(long timeline, List<WalPosition> history) throws IOException;

    /// Gives a primary with this history the segment of each ancestor that has begun and ended within one segment. A WAL sender reads the end of the
    /// timeline before it from that file, but a promotion renames it to `*.partial` if WAL is archived. The copy is kept out of the archive.
    void restoreRenamedSegments(List<WalPosition> history) throws IOException;

    /// Keeps the standby from streaming until it is given a source again. It requests a replication slot that no server has, so it still
    /// fetches the history files of its source. `primary-fence.sh` does the same before a start.
    void holdStreaming() throws IOException;

    /// Stops the standby, and removes the incomplete record that begins at this position. Changes no WAL if any complete record follows.
    ///
    /// @return whether the WAL ends at that position now
    boolean stopAndTruncate(WalPosition end) throws IOException;

    /// Restarts the standby with this `recovery_target_timeline`, which lasts until its next start.
    void restartOn(long timeline) throws IOException;

    /// Restarts the standby, and removes the files of those of these timelines of which it has no WAL record.
    void restartWithout(Map<Long, List<WalPosition>> timelines) throws IOException;
}
