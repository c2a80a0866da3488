package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolRole;
import org.pgwatchdog.daemon.bridge.LocalPool;
import org.pgwatchdog.daemon.status.NoticeLog;

/// The driver for the local pgpool with `bridge_mode = 'off'`. It logs the cluster's decisions about backends and does
/// not carry them out. The core keeps the backend status itself.
record UnbridgedPool(NoticeLog log) implements LocalPool {

    @Override
    public void roleChanged(PoolRole role, Optional<BackendStatuses> known) {}

    @Override
    public void failoverAnswered(long ticket, FailoverResult result) {
        throw new IllegalStateException(
                "the failover with ticket " + ticket + " was not requested");
    }

    @Override
    public void restoreQuarantined() {}

    @Override
    public void sync(BackendStatuses statuses) {
        tell(
                NoticeCode.BACKENDS_SYNCED,
                NoticeLevel.INFO,
                "the leader's backend status is not passed to the local Pgpool-II, because bridge_mode is 'off'");
    }

    @Override
    public void runFailover(FailoverOperation operation, Optional<Duration> resume) {
        FailoverRequest request = operation.request();
        tell(
                NoticeCode.FAILOVER_DECIDED,
                NoticeLevel.WARN,
                "decided: " + request.inWords() + "; not executed, because bridge_mode is 'off'");
    }

    @Override
    public void followFailover(FailoverOperation operation) {
        runFailover(operation, Optional.empty());
    }

    @Override
    public void resubmitQuarantined() {
        tell(
                NoticeCode.BACKENDS_SYNCED,
                NoticeLevel.INFO,
                "quarantined backends are not reported again, because bridge_mode is 'off'");
    }

    @Override
    public void run(NodeId from, ClusterCommand command) {
        tell(
                NoticeCode.CLUSTER_COMMAND,
                NoticeLevel.WARN,
                "node "
                        + from
                        + " requested "
                        + command.name()
                        + "; not executed, because bridge_mode is 'off'");
    }

    private void tell(NoticeCode code, NoticeLevel level, String text) {
        log.tell(code.name(), level, text);
    }
}
