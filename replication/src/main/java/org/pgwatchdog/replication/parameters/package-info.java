/// Reads, compares and validates the parameters of PostgreSQL, and checks what they require of a host.
@NullMarked
package org.pgwatchdog.replication.parameters;

import org.jspecify.annotations.NullMarked;
