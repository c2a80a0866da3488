package org.pgwatchdog.daemon.bridge;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.pgwatchdog.bridge.pcp.PcpAccepted;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.wire.pcp.PcpRequest;

/// Carries out commands that another node sends to the whole cluster (protocol v4, 13.2), on the local pgpool over PCP
/// and on this daemon. Each command runs on its own thread.
record PoolOrders(Optional<PcpClient> pcp, NoticeLog notices, BridgedPool.Orders self) {
    private static final String CODE = "CLUSTER_COMMAND";

    /// Commands that may be in progress; one more is ignored.
    private static final int COMMANDS_MAX = 16;

    void run(NodeId from, ClusterCommand command) {
        if (!Task.tryRun("cluster-command", COMMANDS_MAX, () -> carryOut(from, command))) {
            notices.tell(
                    CODE,
                    NoticeLevel.WARN,
                    "a command of node "
                            + from
                            + " is ignored, because "
                            + COMMANDS_MAX
                            + " earlier commands have not finished");
        }
    }

    private void carryOut(NodeId from, ClusterCommand command) {
        switch (command.name().toUpperCase(Locale.ROOT)) {
            case ClusterCommand.RELOAD_CONFIG -> {
                tellPool(command, client -> client.reload(PcpRequest.Scope.LOCAL));
                var _ = self.reload();
            }
            case ClusterCommand.LOGROTATE ->
                    tellPool(command, client -> client.rotateLog(PcpRequest.Scope.LOCAL));
            case ClusterCommand.SHUTDOWN -> {
                PcpRequest.StopMode mode = modeOf(command);
                tellPool(command, client -> client.stop(mode, PcpRequest.Scope.LOCAL));
                self.stop("node " + from + " requested a shutdown of the cluster");
            }
            default -> {
                // APPLY_LOCK_ON_STANDBY needs no action, because this node never searches for a
                // primary while another node leads. RESTART_CLUSTER and REELECT_LEADER do nothing
                // in natives either.
            }
        }
    }

    private static PcpRequest.StopMode modeOf(ClusterCommand command) {
        String mode = command.argument("mode").orElse("s");
        return switch (mode.isEmpty() ? 's' : mode.charAt(0)) {
            case 'f' -> PcpRequest.StopMode.FAST;
            case 'i' -> PcpRequest.StopMode.IMMEDIATE;
            default -> PcpRequest.StopMode.SMART;
        };
    }

    private void tellPool(
            ClusterCommand command, Function<PcpClient, PcpOutcome<PcpAccepted>> call) {
        if (pcp.isEmpty()) {
            notices.tell(
                    CODE,
                    NoticeLevel.WARN,
                    command.name()
                            + " is not passed to the local Pgpool-II, because bridge_pcp_user is not set");
            return;
        }
        PcpOutcome<PcpAccepted> outcome = call.apply(pcp.get());
        boolean done = outcome instanceof PcpOutcome.Done<PcpAccepted>;
        notices.tell(
                CODE,
                done ? NoticeLevel.INFO : NoticeLevel.WARN,
                command.name() + " on the local Pgpool-II: " + outcome.line());
    }
}
