/// Why a failover waits, and which command ends a problem. Messages are made from these types, so that decisions need not read them.
@NullMarked
package org.pgwatchdog.replication.advice;

import org.jspecify.annotations.NullMarked;
