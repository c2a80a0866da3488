package org.pgwatchdog.daemon.cli;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.control.ControlRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `pgwatchdog pause`.
@Command(
        name = "pause",
        mixinStandardHelpOptions = true,
        description =
                "Suspends elections and moves of the virtual IP in the whole cluster, for maintenance.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  pgwatchdog pause",
            "  pgwatchdog resume",
            "",
            "Run it on any node: it tells the others, and pgwatchdog status shows it. Native",
            "nodes do not take part. A leader that hears from no other node for five",
            "minutes ends the pause by itself."
        })
final class PauseCommand implements Callable<Integer> {
    @Mixin private DaemonAddress daemon = new DaemonAddress();

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        return Answers.print(spec, daemon.ask(new ControlRequest.Pause(true)));
    }
}
