/// The preparation of planned commands, which runs in the operator's process while clients still write.
@NullMarked
package org.pgwatchdog.replication.planned;

import org.jspecify.annotations.NullMarked;
