/// The sessions with a real PostgreSQL server, and the queries that observe or change it. Blocks, with a limit.
@NullMarked
package org.pgwatchdog.replication.sql;

import org.jspecify.annotations.NullMarked;
