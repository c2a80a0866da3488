/// Carries out what [org.pgwatchdog.replication.rules] decide (`manage_replication`).
///
/// [org.pgwatchdog.replication.Replication] is the way in. Each node has a `StandbySupervisor` for the database of its own host; the leader
/// runs a `Failover`. Both reach a database by [org.pgwatchdog.replication.Order]s, which the node beside it carries out, or
/// else by SQL. All that they need of the watchdog is a [org.pgwatchdog.replication.Cluster].
///
/// The module `replication` calls the daemon through its interface `Cluster`, which `NodeCluster` implements. It addresses backends
/// instead of nodes: `ClusterServers` carries out a request locally, sends it to the node on the backend's host, or falls back to
/// SQL.
///
/// The classes here coordinate several servers. They build on the subpackages `sql` and `observation` for one server, `member` for the cluster
/// record, `parameters` for the configuration, and `archive`.
///
/// **Replication.** With `manage_replication`, the bridge calls `Replication.failOver` instead of `failover_command`. `Succession`
/// determines the steps of the failover from the rules in `Timelines`, `Fitness` and `DataLoss`, and `Rehearsal` applies the same
/// rules for the prediction in `status`. On each node, a `StandbySupervisor` carries out the steps that `Upkeep` chooses for the
/// local server. The package `daemon.failover` connects both to the cluster (ADR 11).
///
/// **Timeline switches.** `TimelineSwitch` repairs a standby that has the files of a new timeline but none of its WAL records.
/// `Promoter` and the `StandbySupervisor` call it.
///
/// **Logical slots and the archive.** `LogicalSlots` determines which slots a promotion would lose, and `FailoverSlots` maintains the
/// settings for slot synchronization. `ArchiveBacklog` and `InheritedWal` close gaps in the WAL archive, on the former and on the new
/// primary.
@NullMarked
package org.pgwatchdog.replication;

import org.jspecify.annotations.NullMarked;
