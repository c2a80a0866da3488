package org.pgwatchdog.daemon.cli;

import java.util.concurrent.Callable;
import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Spec;

/// `pgwatchdog stop`.
@Command(
        name = "stop",
        mixinStandardHelpOptions = true,
        description = {
            "Stops the local daemon: it hands leadership over and releases the virtual IP first.",
            "Returns at once; the daemon has ended when pgwatchdog status exits with 3."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  pgwatchdog stop"})
final class StopCommand implements Callable<Integer> {
    @Mixin private DaemonAddress daemon = new DaemonAddress();

    @Spec private picocli.CommandLine.Model.@org.jspecify.annotations.Nullable CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        return Answers.print(spec, daemon.ask(new ControlRequest.Stop()));
    }
}
