package org.pgwatchdog.database.fence;

import java.io.IOException;
import java.util.Optional;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.PreallocatedCalls;

/// What keeps a server from being fenced.
public final class FencingPrecheck {
    private FencingPrecheck() {}

    /// Looks at the files and, if the server runs, at its first process.
    ///
    /// @return it in words; empty if there is none
    /// @throws IOException if this is no data directory that can be read
    public static Optional<String> of(DataDirectory data) throws IOException {
        Optional<String> files = ofFiles(data);
        return files.isPresent() ? files : data.postmaster().flatMap(FencingPrecheck::ofProcess);
    }

    private static Optional<String> ofFiles(DataDirectory data) throws IOException {
        int version = data.version();
        return version < DataDirectory.VERSION_MIN
                ? Optional.of(
                        "PostgreSQL "
                                + version
                                + " cannot be fenced, only "
                                + DataDirectory.VERSION_MIN
                                + " and newer")
                : Optional.empty();
    }

    private static Optional<String> ofProcess(Postmaster postmaster) {
        return new PreallocatedCalls(0).kill(postmaster.pid(), 0) == PreallocatedCalls.EPERM
                ? Optional.of(
                        "PostgreSQL runs as a different user, and pgwatchdog may not signal it ("
                                + postmaster
                                + ")")
                : Optional.empty();
    }
}
