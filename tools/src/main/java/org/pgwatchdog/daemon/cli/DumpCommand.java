package org.pgwatchdog.daemon.cli;

import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog dump`.
@Command(
        name = "dump",
        description = {
            "Writes the local daemon's last events and decisions to a file, for a bug report.",
            "Prints the name of the file, the flight recorder. pgwatchdog simulate --replay checks it."
        },
        footer = {"  pgwatchdog dump"})
final class DumpCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        return print(daemon.ask(new ControlRequest.Dump()));
    }
}
