/// Changes of files that survive a power failure. Exported only to the modules of pgwatchdog.
@NullMarked
package org.pgwatchdog.command.files;

import org.jspecify.annotations.NullMarked;
