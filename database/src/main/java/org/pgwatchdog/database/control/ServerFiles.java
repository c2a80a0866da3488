package org.pgwatchdog.database.control;

import java.io.IOException;
import java.nio.file.Path;
import org.pgwatchdog.database.DataDirectory;

/// What replication reads in a data directory. [DataDirectory] documents each method.
public interface ServerFiles {
    Path path();

    int version() throws IOException;

    DataDirectory.Role role() throws IOException;
}
