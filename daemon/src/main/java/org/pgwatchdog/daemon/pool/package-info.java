/// Remedies for a running Pgpool-II that no longer accepts new clients.
///
/// `daemon.pool.PoolSupervisor`, which `RoleWatch` drives, closes the connections of dead clients, and reports and restarts a broken
/// Pgpool-II. What needs root goes through `database.service.UnitRequests`.
@NullMarked
package org.pgwatchdog.daemon.pool;

import org.jspecify.annotations.NullMarked;
