package org.pgwatchdog.tools.cli;

import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog reload`.
@Command(
        name = "reload",
        description = {
            "Reloads the configuration of the local daemon.",
            "The command prints which parameters were applied and which require a restart. If the"
                    + " configuration has an error, nothing is changed, and the exit code is 1."
        },
        footer = {"  pgwatchdog reload"})
final class ReloadCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        return print(daemon.ask(new ControlRequest.Reload()));
    }
}
