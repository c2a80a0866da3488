/// What the cores of both generations do and say alike. What follows a failure, and whom a node asks, differs between the
/// generations and stays with each. The flight recorder stores inherited fields by their names, like all others.
@NullMarked
package org.pgwatchdog.core.common;

import org.jspecify.annotations.NullMarked;
