/// `pgwatchdog doctor`: checks in advance everything that a failover will need. This package collects the checks of
/// this host and of AWS, runs them and reports.
@NullMarked
package org.pgwatchdog.tools.doctor;

import org.jspecify.annotations.NullMarked;
