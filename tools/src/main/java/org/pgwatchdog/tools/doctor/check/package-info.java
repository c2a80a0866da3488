/// The framework for the checks of `pgwatchdog doctor`: findings, values shared by several checks, and parallel
/// execution within a time limit. This package does not depend on what is checked.
@NullMarked
package org.pgwatchdog.tools.doctor.check;

import org.jspecify.annotations.NullMarked;
