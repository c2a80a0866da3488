/// `pgwatchdog setup`: creates a configuration for the service from the pgpool.conf of this host.
@NullMarked
package org.pgwatchdog.tools.setup;

import org.jspecify.annotations.NullMarked;
