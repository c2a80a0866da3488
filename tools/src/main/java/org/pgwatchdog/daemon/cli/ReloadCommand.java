package org.pgwatchdog.daemon.cli;

import java.util.concurrent.Callable;
import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Spec;

/// `pgwatchdog reload`.
@Command(
        name = "reload",
        mixinStandardHelpOptions = true,
        description = {
            "Makes the local daemon read its configuration again.",
            "Prints which parameters are applied, and which need a restart. If the configuration has an"
                    + " error, nothing is changed, and the exit code is 1."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  pgwatchdog reload"})
final class ReloadCommand implements Callable<Integer> {
    @Mixin private DaemonAddress daemon = new DaemonAddress();

    @Spec private picocli.CommandLine.Model.@org.jspecify.annotations.Nullable CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        return Answers.print(spec, daemon.ask(new ControlRequest.Reload()));
    }
}
