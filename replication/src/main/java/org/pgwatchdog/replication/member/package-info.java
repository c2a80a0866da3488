/// The interface through which pgwatchdog's own modules store format 3 of the cluster record.
@NullMarked
package org.pgwatchdog.replication.member;

import org.jspecify.annotations.NullMarked;
