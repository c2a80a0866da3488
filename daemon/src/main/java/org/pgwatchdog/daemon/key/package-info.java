/// The cluster's key: generates one, judges its strength, and changes it on all nodes of a running cluster.
@NullMarked
package org.pgwatchdog.daemon.key;

import org.jspecify.annotations.NullMarked;
