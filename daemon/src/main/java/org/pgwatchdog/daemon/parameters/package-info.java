/// Compares the cluster-wide parameters of pgwatchdog between the nodes, and publishes them for `setup --join`.
@NullMarked
package org.pgwatchdog.daemon.parameters;

import org.jspecify.annotations.NullMarked;
