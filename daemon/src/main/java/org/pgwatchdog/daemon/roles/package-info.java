/// Keeps the leadership and the primary on hosts that can serve clients. [RoleWatch] applies the rules of
/// `replication.fitness` to the findings of this host.
///
/// `daemon.roles.RoleWatch` lowers the priority of a node whose findings make it unfit to lead, and checks the target of a planned
/// move. `fitness.Role` names the findings that prove an outage, `fitness.Handover` decides when and where a role then moves, and
/// `RoleTransfer` requests an ordinary switchover. `status.Outages` shows the same evidence.
@NullMarked
package org.pgwatchdog.daemon.roles;

import org.jspecify.annotations.NullMarked;
