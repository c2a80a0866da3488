package org.pgwatchdog.database.rebuild;

import java.time.Duration;
import org.pgwatchdog.command.progress.LongStep;

/// The settings for the rebuilds of one server.
///
/// @param command `replication_rebuild_command`; empty if it is not set
/// @param maxRate `replication_copy_max_rate` in bytes per second; zero for no limit
/// @param stallLimit how long a step may make no progress
public record RebuildOptions(String command, long maxRate, Duration stallLimit) {
    public static final RebuildOptions DEFAULTS = new RebuildOptions("", 0);

    public RebuildOptions(String command, long maxRate) {
        this(command, maxRate, LongStep.STALL_LIMIT);
    }
}
