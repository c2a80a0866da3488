/// Why a failover waits, and which command ends a problem. Decisions use these types, and never the messages that are made from them.
@NullMarked
package org.pgwatchdog.replication.advice;

import org.jspecify.annotations.NullMarked;
