package org.pgwatchdog.database;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Rewinds a server that is not running, in two steps. The first step leaves the database intact, so that the caller can
/// report the saved WAL and check the primary once more. Both steps block.
public final class Rewinder {
    private final DataDirectory data;
    private final Rewind rewind;

    public Rewinder(LocalServer server) {
        this.data = server.data();
        this.rewind = new Rewind(data, server.stateFile(".rewinding"));
    }

    /// Completes crash recovery, runs the dry run of `pg_rewind`, and saves the diverged WAL.
    ///
    /// @param source the primary, with a database to log in to
    /// @param timeline the primary's timeline
    /// @param ancestors the history of that timeline
    /// @return empty if there is nothing that `pg_rewind` would rewind
    /// @throws RewindRefusal if the cause is known; after any other exception, another attempt may succeed
    public Optional<DivergedWal> prepare(
            Upstream source, long timeline, List<WalPosition> ancestors) throws IOException {
        CrashRecovery recovery = new CrashRecovery(data);
        rewind.checkFiles();
        if (!recovery.hasDiverged(timeline, ancestors)) {
            return Optional.empty();
        }
        recovery.complete();
        return rewind.prepare(source);
    }

    /// Runs `pg_rewind`. If this fails and [LocalServer#isHalfRewound] is true, the server needs a new base backup.
    ///
    /// @param kept the result of [#prepare]
    /// @param upstream where the server receives its WAL afterwards
    public void execute(DivergedWal kept, Upstream source, Upstream upstream) throws IOException {
        rewind.execute(kept, source, upstream);
    }
}
