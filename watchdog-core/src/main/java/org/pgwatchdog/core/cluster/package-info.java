/// What one node knows: itself, the other nodes, who leads, which standbys have joined, which replies are due.
/// Mutable objects that belong to one `Watchdog` and are used by its thread alone. They record facts and answer
/// questions; the `machine` package decides which state to be in.
///
/// **Fencing.** On the leader, `PrimaryPermits` decides which server may accept writes. On each node, `PrimaryGuard` applies that
/// decision to the local server, which the module `database` suspends or terminates (ADR 10).
@NullMarked
package org.pgwatchdog.core.cluster;

import org.jspecify.annotations.NullMarked;
