package org.pgwatchdog.bridge.engine;

/// A change that the cluster has decided, and that managed replication carries out or records before it takes effect.
public sealed interface BackendChange {
    /// The primary is detached, so a standby must be promoted.
    ///
    /// @param successor the standby that an operator has chosen; -1 if replication chooses
    record ReplacePrimary(int primary, int successor) implements BackendChange {}

    /// A backend other than the primary is detached.
    record Detach(int backend, boolean byOperator) implements BackendChange {}

    /// A backend is attached.
    record Attach(int backend) implements BackendChange {}
}
