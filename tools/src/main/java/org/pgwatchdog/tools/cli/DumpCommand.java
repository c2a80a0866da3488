package org.pgwatchdog.tools.cli;

import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;

/// `pgwatchdog dump`.
@Command(
        name = "dump",
        description = {
            "Writes the local daemon's recent events and decisions to a file, for a bug report.",
            "The command prints the name of this flight recorder file. You can check the file with"
                    + " pgwatchdog simulate --replay."
        },
        footer = {"  pgwatchdog dump"})
final class DumpCommand extends DaemonCommand {

    @Override
    public Integer call() throws Exception {
        ControlAnswer answer = daemon.ask(new ControlRequest.Dump());
        return answer.done() ? print(answer.text()) : print(answer);
    }
}
