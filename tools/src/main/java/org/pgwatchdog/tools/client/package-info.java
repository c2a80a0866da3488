/// What the commands, `doctor` and `demo` learn from a running daemon: whether it is there, and its status.
@NullMarked
package org.pgwatchdog.tools.client;

import org.jspecify.annotations.NullMarked;
