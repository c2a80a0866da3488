package org.pgwatchdog.tools.cli;

import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.control.ControlAnswer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command that asks the local daemon. Turns its answer into output and an exit code.
@Command(mixinStandardHelpOptions = true, footerHeading = "%nExamples:%n")
abstract class DaemonCommand implements Callable<Integer> {
    @Mixin final DaemonAddress daemon = new DaemonAddress();

    final CommandHosts hosts = new CommandHosts(daemon::hosts);

    @Spec private @Nullable CommandSpec spec;

    final CommandLine commandLine() {
        return Objects.requireNonNull(spec).commandLine();
    }

    /// Prints a successful answer to standard output and a failure to standard error, with host names. Returns the exit code.
    final int print(ControlAnswer answer) {
        if (answer.done()) {
            return print(hosts.label(answer.text()));
        }
        PrintWriter err = commandLine().getErr();
        err.println(
                "pgwatchdog " + commandLine().getCommandName() + ": " + hosts.label(answer.text()));
        err.flush();
        return Commands.FAILED;
    }

    /// Prints one line to standard error, with host names.
    final void printProgress(String line) {
        Terminal.printLine(commandLine().getErr(), hosts.label(line));
    }

    /// Prints the result of a success as it is, and returns its exit code.
    final int print(String result) {
        PrintWriter out = commandLine().getOut();
        out.println(result);
        out.flush();
        return 0;
    }
}
