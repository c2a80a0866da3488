package org.pgwatchdog.bridge.pool;

import org.pgwatchdog.bridge.engine.BackendChange;

/// Managed replication, as the bridge of the leader uses it.
public interface ReplicationAccess {
    /// Carries out or records a change. Blocks, with a limit.
    HookAccess.Ending prepare(BackendChange change);
}
