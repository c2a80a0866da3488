/// The availability of a cluster with `manage_replication`. Each node records what it observes, and the status page merges the
/// records of all nodes. No decision depends on them.
///
/// In `daemon.availability`, each node records the periods in which it observed a writable primary and a holder of the virtual IP.
/// `Downtime` merges the periods of all nodes for the status page.
@NullMarked
package org.pgwatchdog.daemon.availability;

import org.jspecify.annotations.NullMarked;
