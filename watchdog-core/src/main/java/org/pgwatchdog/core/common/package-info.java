/// What the cores of both generations do and say alike. It has no state, so nothing of it is in a dump of the flight
/// recorder. What follows a failure, and whom a node asks, differs between the generations and stays with each.
@NullMarked
package org.pgwatchdog.core.common;

import org.jspecify.annotations.NullMarked;
