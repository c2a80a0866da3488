package org.pgwatchdog.daemon.failover;

import java.util.Map;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.database.control.Fence;

/// The processes and files on which [LocalFencing] acts. The methods may block on a disk.
public interface FencedHost {
    /// Whether maintenance mode was on when this process started.
    boolean isInMaintenance();

    /// Starts the fence and its guards.
    ///
    /// @throws java.io.UncheckedIOException if `state_dir` cannot be written
    Fence startFence(PrimaryFence.Listener listener);

    /// Stops the fence. Its guards enforce the last permit until the next fence takes over.
    void stopFence();

    /// Returns the newest timeline in a server's files; zero if it is unknown.
    int newestTimeline(int backend);

    /// Returns the timeline from which the newest one has branched off.
    int timelineBeforeNewest(int backend);

    /// Whether a server that is not running has ended without a shutdown.
    boolean hasCrashed(int backend);

    /// Returns the servers that were last stored as promoted by mistake, each with the timeline that it began, or zero if that is unknown.
    Map<Integer, Integer> mistakenPromotions();

    /// Stores these servers for the next process. One thread may call this at a time.
    void storeMistakenPromotions(Map<Integer, Integer> timelines);
}
