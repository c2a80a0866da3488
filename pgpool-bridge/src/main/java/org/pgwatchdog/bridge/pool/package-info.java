/// Drives the bridge's engine: queries and changes the local pgpool, probes databases and runs the operator's commands,
/// each on its own thread, and returns every result to the engine as an event. Decides nothing itself. Must not
/// know the daemon, nor PCP, JDBC and processes, which are behind interfaces.
@NullMarked
package org.pgwatchdog.bridge.pool;

import org.jspecify.annotations.NullMarked;
