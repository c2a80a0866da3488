/// Prepares a stopped server for `pg_rewind`, and interprets the result.
@NullMarked
package org.pgwatchdog.database.rewind;

import org.jspecify.annotations.NullMarked;
