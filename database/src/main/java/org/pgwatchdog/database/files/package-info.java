/// The directories and configuration files of a server, and operations on whole directory trees.
@NullMarked
package org.pgwatchdog.database.files;

import org.jspecify.annotations.NullMarked;
