package org.pgwatchdog.database;

import java.io.IOException;
import java.time.Duration;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.ProcessActivity;

/// Waits for a restarted primary while it makes progress. It has no WAL to replay, but it initializes its shared memory and lists
/// the files of all databases.
final class PrimaryRestart {
    private PrimaryRestart() {}

    /// Returns when the server has completed its start or has exited.
    ///
    /// @throws IOException if the start has stalled
    static void awaitStart(DataDirectory data, Duration stallLimit) throws IOException {
        try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.START, stallLimit)) {
            data.postmaster().ifPresent(postmaster -> step.watch(() -> activityOf(postmaster)));
            if (!step.await(() -> !data.isStarting())) {
                throw new IOException(step.describeStall());
            }
        }
    }

    /// Once there is a startup process, the postmaster only refuses connections.
    private static long activityOf(Postmaster postmaster) {
        return ProcessActivity.of(
                StartupProcess.of(postmaster)
                        .findFirst()
                        .map(ProcessHandle::pid)
                        .orElse(postmaster.pid()));
    }
}
