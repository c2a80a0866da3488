/// Keeps the primary address (`primary_ip`) on the host of the writable primary, and on no other host.
@NullMarked
package org.pgwatchdog.daemon.primary;

import org.jspecify.annotations.NullMarked;
