/// Steps whose duration depends on the size of the database. Such a step has no time limit: it continues while it makes
/// progress, and fails when it stalls. Exported only to the modules of pgwatchdog.
@NullMarked
package org.pgwatchdog.command.progress;

import org.jspecify.annotations.NullMarked;
