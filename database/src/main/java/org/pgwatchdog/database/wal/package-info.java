/// Reads WAL segments and writes timeline history files without a running server.
@NullMarked
package org.pgwatchdog.database.wal;

import org.jspecify.annotations.NullMarked;
