package org.pgwatchdog.tools.cli;

import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog stop`.
@Command(
        name = "stop",
        description = {
            "Stops the local daemon, which first hands over leadership and releases the virtual"
                    + " IP.",
            "The command returns immediately. The daemon has stopped when pgwatchdog status exits"
                    + " with code 3."
        },
        footer = {"  pgwatchdog stop"})
final class StopCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        return print(daemon.ask(new ControlRequest.Stop()));
    }
}
