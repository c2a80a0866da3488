package org.pgwatchdog.database.configuration;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/// A configuration that PostgreSQL can examine without any effect on the server, which need not run. Blocks, with a limit.
public interface TrialConfiguration extends Closeable {
    /// The value of a parameter in its base unit; empty if the parameter is unknown, or if the files are invalid.
    Optional<String> value(String name) throws IOException;

    /// Why PostgreSQL rejects the files; empty if it accepts them.
    Optional<String> fileError() throws IOException;

    /// Why the server would not start on this host; empty if no check finds a reason.
    Optional<String> startupError() throws IOException;
}
