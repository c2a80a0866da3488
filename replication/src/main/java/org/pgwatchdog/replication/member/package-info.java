/// Reads and writes the cluster record on a majority of its members, which store its format 3.
@NullMarked
package org.pgwatchdog.replication.member;

import org.jspecify.annotations.NullMarked;
