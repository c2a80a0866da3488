/// The parts of a server's report that only pgwatchdog itself uses. They are values without I/O, like the rules.
///
/// `ReplayMonitor` measures each standby's replay and adds the result to its reports. `report.ReplayTime` derives the estimates that
/// `Upkeep`, `Succession` and `Rehearsal` use.
@NullMarked
package org.pgwatchdog.replication.report;

import org.jspecify.annotations.NullMarked;
