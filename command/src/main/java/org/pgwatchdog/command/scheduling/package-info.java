/// The source of time, threads and random numbers, which a simulation can replace.
@NullMarked
package org.pgwatchdog.command.scheduling;

import org.jspecify.annotations.NullMarked;
