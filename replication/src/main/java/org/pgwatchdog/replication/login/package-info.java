/// Finds out why a login to PostgreSQL fails.
@NullMarked
package org.pgwatchdog.replication.login;

import org.jspecify.annotations.NullMarked;
