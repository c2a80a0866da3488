package org.pgwatchdog.daemon.bridge;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolRole;

/// Carries out the core's effects on the local pgpool, one method per effect.
public interface LocalPool {
    void roleChanged(PoolRole role, Optional<BackendStatuses> known);

    void sync(BackendStatuses statuses);

    void failoverAnswered(long ticket, FailoverResult result);

    void runFailover(FailoverOperation operation, Optional<Duration> resume);

    /// Changes the local pgpool according to the operation. Another node runs the operator's commands for the cluster.
    void followFailover(FailoverOperation operation);

    /// Only a node with `manage_replication` is asked.
    default void reviewFailover(int primary) {}

    void resubmitQuarantined();

    void restoreQuarantined();

    void run(NodeId from, ClusterCommand command);
}
