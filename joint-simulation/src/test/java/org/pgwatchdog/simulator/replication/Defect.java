package org.pgwatchdog.simulator.replication;

/// A lasting problem of a host. [SimDefects] has its effect on clients, and the findings that it causes.
enum Defect {
    /// The packets for the virtual IP do not reach the host.
    VIP_BLOCKED,
    /// All servers refuse the host's Pgpool-II.
    POOL_REFUSED,
    /// The packets for the primary address do not reach the host.
    PRIMARY_ADDRESS_BLOCKED,
    /// The host cannot assign the primary address, but keeps it if it has it.
    NO_CLOUD_API,
    /// The standby streams, but no step of a failover can change its configuration.
    DISK_FULL
}
