/// The rules for physical replication slots: which ones each server has, and how much WAL they may retain. No clocks and no I/O.
@NullMarked
package org.pgwatchdog.replication.slots;

import org.jspecify.annotations.NullMarked;
