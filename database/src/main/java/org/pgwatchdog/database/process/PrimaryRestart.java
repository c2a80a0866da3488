package org.pgwatchdog.database.process;

import java.io.IOException;
import java.time.Duration;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.ProcessActivity;
import org.pgwatchdog.database.DataDirectory;

/// Waits for a restarted primary while it makes progress. It has no WAL to replay, but it initializes its shared memory and lists
/// the files of all databases.
public final class PrimaryRestart {
    private PrimaryRestart() {}

    /// Returns when the server has completed its start or has exited.
    ///
    /// @throws IOException if the start has stalled
    public static void awaitStart(DataDirectory data, Duration stallLimit) throws IOException {
        try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.START, stallLimit)) {
            data.postmaster()
                    .ifPresent(postmaster -> step.watch(() -> activityOf(data, postmaster)));
            if (!step.await(() -> !data.isStarting())) {
                throw new IOException(step.describeStall());
            }
        }
    }

    /// Once there is a startup process, the postmaster only refuses connections.
    private static long activityOf(DataDirectory data, Postmaster postmaster) {
        try {
            return ProcessActivity.of(
                    data.backgroundProcess("startup")
                            .map(ProcessHandle::pid)
                            .orElse(postmaster.pid()));
        } catch (IOException _) {
            return 0; // Files that cannot be read are no sign of progress.
        }
    }
}
