/// How documents become JSON and are read again: status, events, history, control requests. Each record names its
/// members itself, so that renaming a field in Java changes no released name. There is no reflection here, because the
/// start of the service and `notify` would wait for it.
@NullMarked
package org.pgwatchdog.daemon.json;

import org.jspecify.annotations.NullMarked;
