/// Connects PostgreSQL failover with a running node. `daemon.DatabaseServices` creates and connects the services.
///
/// - Detection: [HostFailureDetector] reports backends whose host is lost.
/// - Fencing: [LocalFencing] passes the core's permits to the servers of this host.
/// - Promotion and rejoining (`manage_replication`): [ManagedReplication] runs the module `replication`, and [NodeCluster] gives it
///   access to the leader's decisions, the peers and the bridge.
/// - Maintenance mode, which turns all of these off: [Maintenance].
///
/// **Maintenance.** `daemon.failover.Maintenance` stores the mode on each node and suspends fencing, and `rules.MaintenanceMode` has
/// its rules. `RollingRestart` runs in the operator's process and follows a `RestartPlan`. While it restarts the primary in place,
/// `RestartNotices` postpones the votes against that server.
@NullMarked
package org.pgwatchdog.daemon.failover;

import org.jspecify.annotations.NullMarked;
