/// The epochs and the two phases of a promotion, and format 3 of the cluster record, which stores them. Does no I/O.
@NullMarked
package org.pgwatchdog.replication.epoch;

import org.jspecify.annotations.NullMarked;
