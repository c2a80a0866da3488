/// The write permit of this host, and the thread that suspends a primary when the permit ends.
@NullMarked
package org.pgwatchdog.database.fence;

import org.jspecify.annotations.NullMarked;
