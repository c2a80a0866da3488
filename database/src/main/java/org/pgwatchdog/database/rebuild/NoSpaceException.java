package org.pgwatchdog.database.rebuild;

import java.io.IOException;
import java.io.Serial;

/// A file system has too little free space for a rebuild.
public final class NoSpaceException extends IOException {
    @Serial private static final long serialVersionUID = 1L;

    public NoSpaceException(String message) {
        super(message);
    }
}
