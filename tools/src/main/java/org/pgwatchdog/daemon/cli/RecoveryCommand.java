package org.pgwatchdog.daemon.cli;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog recovery`: reports the second stage of an online recovery to the other nodes, as a pgpool does that has
/// its own watchdog and leads the recovery.
@Command(
        name = "recovery",
        description = {
            "Makes the other nodes' pgpools hold back their clients during the second stage of online"
                    + " recovery.",
            "Needed where pgpool replicates by itself (native_replication, snapshot_isolation,"
                    + " replication_mode), on the node whose pgpool runs pcp_recovery_node. begin returns"
                    + " when all other nodes' clients have left; it fails if one refuses, and tells the"
                    + " others to go on. A recovery that nobody ends, ends after 30 minutes."
        },
        footer = {
            "  pgwatchdog recovery begin          # in recovery_2nd_stage_command",
            "  pgwatchdog recovery end            # after pcp_recovery_node",
            "  pgwatchdog recovery end --force    # if clients are still held back",
            "",
            "Native nodes hold back their clients and answer when the last has left, within",
            "their recovery_timeout. So does a pgwatchdog with",
            "bridge_recovery_begin_command; without it, and with a pgpool that replicates,",
            "it refuses."
        })
final class RecoveryCommand extends DaemonCommand {
    enum Action {
        begin,
        end
    }

    @Parameters(
            paramLabel = "begin|end",
            description = "begin holds the clients back, end lets them continue.")
    private @Nullable Action action;

    @Option(
            names = "--force",
            description = "With end: tell all nodes even if nothing was started here.")
    private boolean force;

    @Override
    public Integer call() throws Exception {
        boolean begins = Objects.requireNonNull(action) == Action.begin;
        if (begins && force) {
            throw new CommandLine.ParameterException(commandLine(), "--force goes with end only");
        }
        RecoveryPhase phase = begins ? RecoveryPhase.START : RecoveryPhase.END;
        return print(daemon.ask(new ControlRequest.Recovery(phase, force)));
    }
}
