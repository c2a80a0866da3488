/// The parts of a server's report that only pgwatchdog itself uses. They are values without I/O, like the rules.
@NullMarked
package org.pgwatchdog.replication.report;

import org.jspecify.annotations.NullMarked;
