/// This node's copy of the cluster record, and the way to the copies on the other nodes and in the witness store.
@NullMarked
package org.pgwatchdog.daemon.record;

import org.jspecify.annotations.NullMarked;
