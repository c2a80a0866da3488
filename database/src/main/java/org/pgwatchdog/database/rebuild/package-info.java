/// The interface through which the module `replication` has the files of a server replaced.
@NullMarked
package org.pgwatchdog.database.rebuild;

import org.jspecify.annotations.NullMarked;
