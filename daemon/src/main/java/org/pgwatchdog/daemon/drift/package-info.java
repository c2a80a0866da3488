/// Runs the monitors of the virtual IP beside the core, one loop each: check, judge, repair, report. This package does
/// not know what a monitor checks, and it never delays raising or dropping the address.
///
/// For each monitor, `daemon.drift` runs a loop that observes the address (`VipMonitor`), evaluates the result (`DriftJudge`),
/// repairs a deviation and reports it. A repair needs the consent of the core and the same permit as a takeover (details in
/// docs/development/aws.md).
@NullMarked
package org.pgwatchdog.daemon.drift;

import org.jspecify.annotations.NullMarked;
