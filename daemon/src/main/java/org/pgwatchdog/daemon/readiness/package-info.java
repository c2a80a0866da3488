/// Checks the steps of a failover on this host, and exchanges the results with the other nodes.
@NullMarked
package org.pgwatchdog.daemon.readiness;

import org.jspecify.annotations.NullMarked;
