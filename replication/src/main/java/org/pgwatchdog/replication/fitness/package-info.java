/// Which hosts are fit for which roles. Like the rules, these classes use no I/O, threads or clocks.
@NullMarked
package org.pgwatchdog.replication.fitness;

import org.jspecify.annotations.NullMarked;
