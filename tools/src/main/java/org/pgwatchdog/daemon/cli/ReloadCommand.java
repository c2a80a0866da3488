package org.pgwatchdog.daemon.cli;

import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog reload`.
@Command(
        name = "reload",
        description = {
            "Makes the local daemon read its configuration again.",
            "Prints which parameters are applied, and which need a restart. If the configuration has an"
                    + " error, nothing is changed, and the exit code is 1."
        },
        footer = {"  pgwatchdog reload"})
final class ReloadCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        return print(daemon.ask(new ControlRequest.Reload()));
    }
}
