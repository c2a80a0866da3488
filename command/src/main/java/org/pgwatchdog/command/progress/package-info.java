/// Steps whose duration depends on the size of the database. Such a step has no time limit: it continues while it makes
/// progress, and fails when it stalls. Exported only to the modules of pgwatchdog.
///
/// A step whose duration depends on the data is a `command.progress.LongStep`, which has no time limit and fails when it stalls.
/// `ManagedServer.report` adds the running steps to the server's `Measurements`, from which other nodes, the status and the commands
/// read them. Leases, permits and fencing have fixed limits.
@NullMarked
package org.pgwatchdog.command.progress;

import org.jspecify.annotations.NullMarked;
