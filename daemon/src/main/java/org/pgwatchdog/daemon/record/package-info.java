/// This node's copy of the cluster record, and the way to the copies on the other nodes and in the witness store.
///
/// With `replication_synchronous`, a majority stores the primary and its synchronous standbys (`ClusterRecord`, `RecordStore`,
/// `daemon.record`). `SynchronousSet` orders the changes of the record and of `synchronous_standby_names`, and `Failover` writes the
/// successor (ADR 13). `BoundAdvance` raises the record's `WalBound`, and `SenderCheck` verifies each WAL sender with the node of its
/// standby.
@NullMarked
package org.pgwatchdog.daemon.record;

import org.jspecify.annotations.NullMarked;
