/// Changes the parameters and access rules of all PostgreSQL servers at once, and stores the changes for hosts that are down.
@NullMarked
package org.pgwatchdog.daemon.configuration;

import org.jspecify.annotations.NullMarked;
