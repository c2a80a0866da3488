package org.pgwatchdog.database.timeline;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.pgwatchdog.database.WalPosition;

/// What the WAL records in a server's `pg_wal` show. The server may be running. The methods block while they make progress.
public interface WalContents {
    /// How far the WAL on the disk goes.
    ///
    /// @param end the end of the last complete record, or of the last sign of a damaged one
    /// @param history the ancestors of that timeline, with their switch points
    /// @param damaged whether replay has come to an invalid record before that end
    /// @param split whether an incomplete record begins at that end, and continues in a later segment
    record Extent(WalPosition end, List<WalPosition> history, boolean damaged, boolean split) {}

    /// Whether the format of this WAL is known. If it is not, [#afterReplay] must not be called, the WAL counts as intact and as containing
    /// commits, and the other results are empty.
    default boolean isReadable() throws IOException {
        return true;
    }

    /// Reads the WAL of a running standby. The time that this takes does not depend on the amount of unreplayed WAL.
    ///
    /// @param replayed the end of the last record that the standby has replayed
    /// @param received the LSN up to which its WAL receiver has flushed WAL; zero if unknown
    /// @throws IOException also if a restartpoint has passed `replayed` meanwhile
    Extent afterReplay(WalPosition replayed, long received) throws IOException;

    /// Reads the WAL of a server that does not answer.
    ///
    /// @param estimate the result of a search that has verified no record
    /// @return empty if there is no valid record, as in a backup that has not fetched its WAL yet
    Optional<Extent> near(WalPosition estimate) throws IOException;

    /// Whether all records that the server has yet to replay are valid up to this position. Reads all of them.
    ///
    /// @param replayed the end of the last replayed record; zero to take it from `pg_control`
    boolean isIntact(long replayed, WalPosition to) throws IOException;

    /// Whether a transaction was committed or prepared between two ends of records. WAL that cannot be read may contain one.
    ///
    /// @param since transactions that ended earlier by their primary's clock do not count
    boolean mayHaveCommit(long from, WalPosition to, Instant since) throws IOException;

    /// The time of the last commit up to this position, by its primary's clock. Empty if the last segments have none.
    Optional<Instant> lastCommit(WalPosition end) throws IOException;

    /// A checksum of the last records that are complete at this LSN in the history of this timeline. Two servers with different
    /// results have different WAL, even if their timeline histories are equal. Empty if that WAL has been removed.
    OptionalLong checksum(WalPosition end) throws IOException;
}
