package org.pgwatchdog.database.rebuild;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.pgwatchdog.database.DivergedWal;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;

/// Replaces the database of one server, and leaves the server stopped. Blocks for as long as the work makes progress. One thread.
///
/// After `ProgramContinues`, the rebuild is still pending, and [#resume] completes it in this or a later process.
public interface ServerRebuild {
    /// The primary.
    ///
    /// @param version its major version
    /// @param bytes the size of its databases, which is used if they cannot be measured; zero if unknown
    record Source(Upstream upstream, int version, long bytes) {}

    /// The decisions that need knowledge of the cluster. An exception ends the rebuild.
    interface Supervision {
        /// Stops the server, and returns only if its files may be destroyed.
        ///
        /// @return the position after which its WAL must be saved; empty if there is nothing to save
        default Optional<WalPosition> prepareDiscard() throws IOException {
            throw new IOException("the old files must be kept");
        }

        /// Called when the old database has been given up.
        default void discarded(Optional<DivergedWal> saved) {}

        /// Requests a checkpoint on the primary. The future completes when the checkpoint has finished or stalled.
        default Future<?> checkpoint() {
            return CompletableFuture.completedFuture(false);
        }

        /// Verifies the new files before they can be used.
        ///
        /// @param waited the time since the first call
        /// @return the server that they are to follow; empty if the call is to be repeated
        Optional<Upstream> accept(String systemId, StoredWal wal, Duration waited)
                throws IOException;
    }

    /// Rebuilds the server. If an earlier call was interrupted while it exchanged the files, this call only completes that exchange.
    ///
    /// @return the data directory that has the old files now; empty if none were kept
    Optional<Path> run(RebuildMethod method, Source source, Supervision supervision)
            throws IOException;

    /// Completes the pending rebuild, with the same result as [#run].
    Optional<Path> resume(Supervision supervision) throws IOException;

    /// Frees the space of a base backup that has failed. The server may be started or promoted meanwhile.
    void removeFailedBackup();

    /// Whether the old database has been given up, and no new one is in place. Any thread may ask.
    boolean isDiscarded();

    /// Whether a command for restoring a backup is configured. Any thread may ask.
    boolean hasCommand();
}
