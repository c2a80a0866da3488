package org.pgwatchdog.daemon.cli;

import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog pause`.
@Command(
        name = "pause",
        description =
                "Suspends elections and moves of the virtual IP in the whole cluster, for maintenance.",
        footer = {
            "  pgwatchdog pause",
            "  pgwatchdog resume",
            "",
            "Run it on any node: it tells the others, and pgwatchdog status shows it. Native",
            "nodes do not take part. A leader that hears from no other node for five",
            "minutes ends the pause by itself."
        })
final class PauseCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        return print(daemon.ask(new ControlRequest.Pause(true)));
    }
}
