/// Text for a POSIX shell. Exported only to the modules of pgwatchdog.
@NullMarked
package org.pgwatchdog.command.shell;

import org.jspecify.annotations.NullMarked;
