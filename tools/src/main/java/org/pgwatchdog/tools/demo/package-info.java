/// The demonstration: a whole cluster on loopback, one `kill -9`, and what a client saw of the takeover.
@NullMarked
package org.pgwatchdog.tools.demo;

import org.jspecify.annotations.NullMarked;
