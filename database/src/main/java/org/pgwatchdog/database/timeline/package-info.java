/// Access to the files of the timelines that a standby has not reached. Only for the module `replication`.
@NullMarked
package org.pgwatchdog.database.timeline;

import org.jspecify.annotations.NullMarked;
