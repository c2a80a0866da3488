/// Access to a server's WAL and to the files of its timelines. Only for the module `replication`.
@NullMarked
package org.pgwatchdog.database.timeline;

import org.jspecify.annotations.NullMarked;
