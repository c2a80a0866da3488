package org.pgwatchdog.tools.cli;

import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog pause`.
@Command(
        name = "pause",
        description = {
            "Suspends elections and moves of the virtual IP in the whole cluster.",
            "A pause does NOT prevent a failover of PostgreSQL. For that, use pgwatchdog maintenance on."
        },
        footer = {
            "  pgwatchdog pause",
            "  pgwatchdog resume",
            "",
            "Run it on any node. Built-in watchdogs are not paused. If the leader has no",
            "contact with any other node for five minutes, it ends the pause automatically."
        })
final class PauseCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        int exitCode = print(daemon.ask(new ControlRequest.Pause(true)));
        if (exitCode == 0) {
            printMessage(
                    "note: a pause does not prevent a failover of PostgreSQL; with manage_replication, pgwatchdog maintenance on does");
        }
        return exitCode;
    }
}
