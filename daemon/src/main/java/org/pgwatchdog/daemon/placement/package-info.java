/// Keeps the leader on the host of the primary (`leader_follows_primary`), by the rules in `core.placement`.
@org.jspecify.annotations.NullMarked
package org.pgwatchdog.daemon.placement;
