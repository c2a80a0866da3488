/// Changes the parameters and access rules of all PostgreSQL servers at once.
@NullMarked
package org.pgwatchdog.daemon.configuration;

import org.jspecify.annotations.NullMarked;
