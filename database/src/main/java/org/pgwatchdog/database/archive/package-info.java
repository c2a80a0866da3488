/// The `restore_command` of a server, and the check that keeps it from replacing WAL.
@NullMarked
package org.pgwatchdog.database.archive;

import org.jspecify.annotations.NullMarked;
