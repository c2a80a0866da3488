/// The service: reads the configuration, connects the core to its drivers, runs, and ends in order. The only package
/// that depends on all modules of the service.
@NullMarked
package org.pgwatchdog.daemon;

import org.jspecify.annotations.NullMarked;
