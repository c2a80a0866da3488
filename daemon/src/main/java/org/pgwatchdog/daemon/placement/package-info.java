/// Keeps the leader on the host of the primary (`leader_follows_primary`), by the rules in `core.placement`.
///
/// `core.placement.PrimaryPlacement` decides when, and `daemon.placement.PrimaryFollower` requests an ordinary handover. After a
/// failover, it delays the change of the local Pgpool-II until the virtual IP has left. In a switchover, `SwitchoverHandover` moves
/// the leadership first, and the new leader carries out the request. `TakeoverOrder` and `Succession` break ties in favor of one host
/// for both roles.
@org.jspecify.annotations.NullMarked
package org.pgwatchdog.daemon.placement;
