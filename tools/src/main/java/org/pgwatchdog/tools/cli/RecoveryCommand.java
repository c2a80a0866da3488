package org.pgwatchdog.tools.cli;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog recovery`: reports the second stage of an online recovery to the other nodes, as a pgpool does that has
/// its own watchdog and leads the recovery.
@Command(
        name = "recovery",
        description = {
            "Blocks client connections on the other Pgpool-II nodes during the second stage of"
                    + " online recovery.",
            "This is needed if Pgpool-II itself replicates the data (native_replication,"
                    + " snapshot_isolation, replication_mode). Run it on the node whose Pgpool-II"
                    + " executes pcp_recovery_node. The action begin returns when all clients of"
                    + " the other nodes have disconnected. If a node refuses, begin fails and the"
                    + " other nodes accept clients again. A recovery that is not ended explicitly"
                    + " ends after 30 minutes."
        },
        footer = {
            "  pgwatchdog recovery begin          # in recovery_2nd_stage_command",
            "  pgwatchdog recovery end            # after pcp_recovery_node",
            "  pgwatchdog recovery end --force    # if clients are still blocked",
            "",
            "A node with the built-in watchdog blocks new clients and responds when its last",
            "client has disconnected, within its recovery_timeout. A pgwatchdog node does",
            "the same if bridge_recovery_begin_command is set. If that parameter is not set",
            "and its Pgpool-II replicates the data, the node refuses the request."
        })
final class RecoveryCommand extends DaemonCommand {
    enum Action {
        begin,
        end
    }

    @Parameters(
            paramLabel = "begin|end",
            description = "begin blocks the clients, and end lets them continue.")
    private @Nullable Action action;

    @Option(
            names = "--force",
            description =
                    "With end: notify all nodes even if no recovery was started on this node.")
    private boolean force;

    @Override
    public Integer call() throws Exception {
        boolean begins = Objects.requireNonNull(action) == Action.begin;
        if (begins && force) {
            throw usageError("--force can only be used with end");
        }
        RecoveryPhase phase = begins ? RecoveryPhase.START : RecoveryPhase.END;
        return print(daemon.ask(new ControlRequest.Recovery(phase, force)));
    }
}
