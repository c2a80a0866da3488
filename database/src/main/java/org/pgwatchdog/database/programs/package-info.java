/// Finds and runs PostgreSQL's programs, and reads what they and the server have printed.
@NullMarked
package org.pgwatchdog.database.programs;

import org.jspecify.annotations.NullMarked;
