/// The operations on a local server that replication and fencing use, as interfaces that a simulation can implement.
@NullMarked
package org.pgwatchdog.database.control;

import org.jspecify.annotations.NullMarked;
