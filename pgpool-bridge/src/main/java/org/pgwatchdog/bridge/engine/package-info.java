/// Decides what the bridge does: which changes of the local pgpool become requests to the cluster, which changes of the
/// cluster's backend status are applied to the local pgpool, and how the leader carries out a failover. Pure:
/// `step(now, event)` returns actions, and time is an argument. Knows no threads, clocks, sockets or processes. Must
/// not know PCP, JDBC or the daemon.
@NullMarked
package org.pgwatchdog.bridge.engine;

import org.jspecify.annotations.NullMarked;
