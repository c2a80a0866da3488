/// Connects PostgreSQL failover with a running node. `daemon.DatabaseServices` creates and connects the services.
///
/// - Detection: [HostFailureDetector] reports backends whose host is lost.
/// - Fencing: [FencedDatabases] passes the core's permits to the servers of this host.
/// - Promotion and rejoining (`manage_replication`): [ManagedReplication] runs the module `replication`, and [NodeCluster] gives it
///   access to the leader's decisions, the peers and the bridge.
/// - Maintenance mode, which turns all of these off: [Maintenance].
@NullMarked
package org.pgwatchdog.daemon.failover;

import org.jspecify.annotations.NullMarked;
