package org.pgwatchdog.replication.report;

/// The measured state of a standby's WAL replay. The names of the components are sent to other nodes, and must not change.
///
/// @param replayed the LSN that replay has reached; zero if unknown. While the server starts, it is the start of a segment
/// @param backlogBytes the WAL in its files that it has not replayed, if the positions in the report do not show that; otherwise zero
/// @param bytesPerSecond how fast it can replay; zero if unknown
/// @param pending whether it has work to do, and nothing is known to hold that work up
/// @param idleMillis for how long the pending work has made no progress
public record Replay(
        long replayed, long backlogBytes, long bytesPerSecond, boolean pending, long idleMillis) {
    /// For a server that is not in recovery, or whose node measures nothing.
    public static final Replay NONE = new Replay(0, 0, 0, false, 0);
}
