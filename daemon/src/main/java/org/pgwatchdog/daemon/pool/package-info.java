/// Remedies for a running Pgpool-II that no longer accepts new clients.
@NullMarked
package org.pgwatchdog.daemon.pool;

import org.jspecify.annotations.NullMarked;
