package org.pgwatchdog.daemon.bridge;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pgwatchdog.bridge.pcp.PcpAccepted;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pcp.PcpDesk.Reply;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.wire.pcp.PcpRequest;

/// Carries out commands for the whole cluster (protocol v4, 13.2), on the local pgpool over PCP
/// and on this daemon. Each command runs on its own thread.
record PoolOrders(Optional<PcpClient> pcp, NoticeLog notices, BridgedPool.Orders self) {
    private static final String CODE = "CLUSTER_COMMAND";

    /// Commands that may be in progress; one more is ignored.
    private static final int COMMANDS_MAX = 16;

    void run(NodeId from, ClusterCommand command) {
        if (!Task.tryRun(
                "cluster-command",
                COMMANDS_MAX,
                () -> carryOut("node " + from, command, _ -> {}))) {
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

    /// Carries out the command of a local PCP client, which has been sent to the other nodes.
    CompletionStage<Reply<PcpAccepted>> runForClient(ClusterCommand command) {
        var reply = new CompletableFuture<Reply<PcpAccepted>>();
        Consumer<Optional<String>> answer =
                failure ->
                        reply.complete(
                                failure.<Reply<PcpAccepted>>map(cause ->
                                                new Reply.Declined<>(
                                                        "the command was sent to the other nodes, but has failed on this one",
                                                        cause))
                                        .orElse(new Reply.Given<>(new PcpAccepted())));
        if (!Task.tryRun(
                "cluster-command", COMMANDS_MAX, () -> carryOut("a PCP client", command, answer))) {
            answer.accept(Optional.of(COMMANDS_MAX + " earlier commands have not finished"));
        }
        return reply;
    }

    /// @param ended is told why the command has failed, or that it has not; before this daemon stops
    private void carryOut(String sender, ClusterCommand command, Consumer<Optional<String>> ended) {
        switch (command.name().toUpperCase(Locale.ROOT)) {
            case ClusterCommand.RELOAD_CONFIG -> {
                Optional<String> failure =
                        tellPool(command, client -> client.reload(PcpRequest.Scope.LOCAL));
                ControlAnswer own = self.reload();
                ended.accept(failure.or(() -> Optional.of(own.text()).filter(_ -> !own.done())));
            }
            case ClusterCommand.LOGROTATE ->
                    ended.accept(
                            tellPool(command, client -> client.rotateLog(PcpRequest.Scope.LOCAL)));
            case ClusterCommand.SHUTDOWN -> {
                PcpRequest.StopMode mode = modeOf(command);
                ended.accept(
                        tellPool(command, client -> client.stop(mode, PcpRequest.Scope.LOCAL)));
                self.stop(sender + " requested a shutdown of the cluster");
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

    /// Returns why the local Pgpool-II has not accepted the command.
    private Optional<String> tellPool(
            ClusterCommand command, Function<PcpClient, PcpOutcome<PcpAccepted>> call) {
        if (pcp.isEmpty()) {
            String text =
                    command.name()
                            + " is not passed to the local Pgpool-II, because bridge_pcp_user is not set";
            notices.tell(CODE, NoticeLevel.WARN, text);
            return Optional.of(text);
        }
        PcpOutcome<PcpAccepted> outcome = call.apply(pcp.get());
        boolean done = outcome instanceof PcpOutcome.Done<PcpAccepted>;
        notices.tell(
                CODE,
                done ? NoticeLevel.INFO : NoticeLevel.WARN,
                command.name() + " on the local Pgpool-II: " + outcome.line());
        return done ? Optional.empty() : Optional.of(outcome.line());
    }
}
