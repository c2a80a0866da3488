/// The operations that replication performs through SQL, as interfaces that a simulation can implement.
@NullMarked
package org.pgwatchdog.replication.session;

import org.jspecify.annotations.NullMarked;
