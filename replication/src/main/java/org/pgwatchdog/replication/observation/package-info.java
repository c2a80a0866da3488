/// Makes the report of one server from its answers, its files and its processes. Changes nothing in the cluster.
@NullMarked
package org.pgwatchdog.replication.observation;

import org.jspecify.annotations.NullMarked;
