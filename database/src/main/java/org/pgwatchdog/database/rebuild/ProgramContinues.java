package org.pgwatchdog.database.rebuild;

import java.io.IOException;
import java.io.Serial;

/// A repair is left to another process of pgwatchdog, because this one is ending. The caller must not touch the server.
public final class ProgramContinues extends IOException {
    @Serial private static final long serialVersionUID = 1L;

    public ProgramContinues() {
        super(
                "the repair continues in the background, and another pgwatchdog process completes it");
    }
}
