/// Checks the steps of a failover on this host, and exchanges the results with the other nodes.
///
/// `daemon.readiness` checks the steps of a failover on each host (`ServerReadiness`, `PoolReadiness`, `NodeCondition`) and exchanges
/// the findings. The checks are repeated when the fingerprint of any host changes. A failover only reads the last results.
/// `ClientProbe` logs in through the virtual IP.
@NullMarked
package org.pgwatchdog.daemon.readiness;

import org.jspecify.annotations.NullMarked;
