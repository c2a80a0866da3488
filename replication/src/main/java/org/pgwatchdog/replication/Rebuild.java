package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.StandbyActions.Basis;
import org.pgwatchdog.replication.rules.Trouble;

/// Replaces the files of a server with a new base backup. One thread.
final class Rebuild {
    private final StandbyActions repairs;
    private final Database database;
    private final Databases databases;
    private final int backend;
    private volatile boolean fetching;

    Rebuild(StandbyActions repairs, Database database, Databases databases) {
        this.repairs = repairs;
        this.database = database;
        this.databases = databases;
        this.backend = database.member().backend();
    }

    /// Whether a base backup is running.
    boolean isFetching() {
        return fetching;
    }

    void copy(Basis basis) throws StepFailure {
        int primary = basis.primary().backend();
        LocalServer server = database.server();
        if (server.diskHangs()) {
            throw copyFailure(server, new IOException("the disk does not answer"));
        }
        Upstream upstream = repairs.admitted(basis);
        long bytes = databases.send(Order.of(Order.Kind.CHECKPOINT, primary)).orThrow().bytes();
        repairs.unlessOutdated(
                basis,
                () -> {
                    repairs.tell(
                            false,
                            "is being rebuilt from a base backup of backend "
                                    + primary
                                    + ", "
                                    + (bytes >> 20)
                                    + " MB");
                    boolean wasRunning = server.runs();
                    fetching = true;
                    try {
                        database.repair(() -> {
                            Optional<Path> old =
                                    server.copy(
                                            upstream,
                                            basis.primary().server().version(),
                                            bytes,
                                            () -> repairs.isStillPrimary(basis));
                            repairs.tell(
                                    false,
                                    "has been rebuilt"
                                            + (old.isPresent() ? describeOldFiles(old.get()) : ""));
                        });
                    } catch (IOException e) {
                        if (wasRunning && !server.isHalfReplaced()) {
                            repairs.startAfterFailure();
                        }
                        throw copyFailure(server, e);
                    } finally {
                        fetching = false;
                    }
                    repairs.start(false);
                });
    }

    private static String describeOldFiles(Path old) throws IOException {
        return new DataDirectory(old)
                .directories().stream()
                        .map(Path::toString)
                        .collect(
                                Collectors.joining(
                                        ", ", "; its old files are in ", " until you remove them"));
    }

    private StepFailure copyFailure(LocalServer server, IOException e) {
        String state =
                server.isHalfReplaced()
                        ? "the base backup is complete, but could not be moved into place: "
                        : "the rebuild failed, and the data directory is unchanged: ";
        return new StepFailure(
                Trouble.Code.COPY_FAILED,
                state + StepFailure.reason(e),
                "correct the cause on host %s, then run: pgwatchdog database copy %d"
                        .formatted(database.member().host(), backend));
    }
}
