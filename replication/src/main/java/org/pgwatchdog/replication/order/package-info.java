/// The orders between nodes, with a name for each of their arguments.
@NullMarked
package org.pgwatchdog.replication.order;

import org.jspecify.annotations.NullMarked;
