/// Carries out what [org.pgwatchdog.replication.rules] decide (`manage_replication`).
///
/// [org.pgwatchdog.replication.Replication] is the way in. Each node has a `StandbySupervisor` for the database of its own host; the leader
/// runs a `Failover`. Both reach a database by [org.pgwatchdog.replication.Order]s, which the node beside it carries out, or
/// else by SQL. All that they need of the watchdog is a [org.pgwatchdog.replication.Cluster].
@NullMarked
package org.pgwatchdog.replication;

import org.jspecify.annotations.NullMarked;
