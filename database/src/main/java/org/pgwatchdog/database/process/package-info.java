/// Finds, watches and signals a server's processes through `/proc` and system calls.
@NullMarked
package org.pgwatchdog.database.process;

import org.jspecify.annotations.NullMarked;
