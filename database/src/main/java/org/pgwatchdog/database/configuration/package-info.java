/// Validates a configuration of PostgreSQL before it is written.
@NullMarked
package org.pgwatchdog.database.configuration;

import org.jspecify.annotations.NullMarked;
