/// The rules of `leader_follows_primary`, which the daemon and the simulator apply to the snapshots of the core.
@org.jspecify.annotations.NullMarked
package org.pgwatchdog.core.placement;
