package org.pgwatchdog.database.control;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.database.DivergedWal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;

/// One attempt to rewind a server that is not running. [Rewinder] documents each method.
public interface ServerRewind {
    Optional<DivergedWal> prepare(Upstream source, long timeline, List<WalPosition> ancestors)
            throws IOException;

    void execute(DivergedWal kept, Upstream source, Upstream upstream) throws IOException;

    boolean resume(String password) throws IOException;
}
