package org.pgwatchdog.daemon.cli;

import java.util.concurrent.Callable;
import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Spec;

/// `pgwatchdog dump`.
@Command(
        name = "dump",
        mixinStandardHelpOptions = true,
        description = {
            "Writes the local daemon's last events and decisions to a file, for a bug report.",
            "Prints the name of the file, the flight recorder. pgwatchdog simulate --replay checks it."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  pgwatchdog dump"})
final class DumpCommand implements Callable<Integer> {
    @Mixin private DaemonAddress daemon = new DaemonAddress();

    @Spec private picocli.CommandLine.Model.@org.jspecify.annotations.Nullable CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        return Answers.print(spec, daemon.ask(new ControlRequest.Dump()));
    }
}
