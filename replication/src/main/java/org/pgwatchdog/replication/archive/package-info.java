/// Archives the WAL that a failover would otherwise leave out of the archive.
@NullMarked
package org.pgwatchdog.replication.archive;

import org.jspecify.annotations.NullMarked;
