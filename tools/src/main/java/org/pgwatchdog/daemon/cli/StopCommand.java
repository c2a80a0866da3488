package org.pgwatchdog.daemon.cli;

import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog stop`.
@Command(
        name = "stop",
        description = {
            "Stops the local daemon: it hands leadership over and releases the virtual IP first.",
            "Returns at once; the daemon has ended when pgwatchdog status exits with 3."
        },
        footer = {"  pgwatchdog stop"})
final class StopCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        return print(daemon.ask(new ControlRequest.Stop()));
    }
}
