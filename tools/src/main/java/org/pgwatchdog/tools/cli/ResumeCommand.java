package org.pgwatchdog.tools.cli;

import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog resume`.
@Command(
        name = "resume",
        description = {
            "Ends a pause, so that elections and moves of the virtual IP are possible again.",
            "Run it on any node after pgwatchdog pause."
        },
        footer = {"  pgwatchdog resume"})
final class ResumeCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        return print(daemon.ask(new ControlRequest.Pause(false)));
    }
}
