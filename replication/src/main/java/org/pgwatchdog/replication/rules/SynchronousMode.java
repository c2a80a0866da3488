package org.pgwatchdog.replication.rules;

/// The values of `replication_synchronous`.
public enum SynchronousMode {
    /// `synchronous_standby_names` belongs to the operator.
    OFF,
    /// pgwatchdog manages the setting. If no standby is available, the primary commits alone.
    ON,
    /// pgwatchdog manages the setting. If no standby is available, commits wait.
    STRICT
}
