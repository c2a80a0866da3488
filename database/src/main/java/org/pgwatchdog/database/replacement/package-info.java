/// Replaces the files of a server by a base backup, so that a crash at any point can be recovered from.
@NullMarked
package org.pgwatchdog.database.replacement;

import org.jspecify.annotations.NullMarked;
