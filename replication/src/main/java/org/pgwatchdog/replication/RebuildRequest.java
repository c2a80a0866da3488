package org.pgwatchdog.replication;

import org.pgwatchdog.database.rebuild.RebuildMethod;

/// How a server is to be rebuilt.
///
/// @param forced whether commits that only this server has may be destroyed
record RebuildRequest(RebuildMethod method, boolean forced) {
    /// The only rebuild that pgwatchdog begins by itself.
    static final RebuildRequest COPY = new RebuildRequest(RebuildMethod.COPY, false);
}
