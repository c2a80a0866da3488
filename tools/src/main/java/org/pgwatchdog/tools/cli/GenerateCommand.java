package org.pgwatchdog.tools.cli;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.status.Version;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `pgwatchdog generate`: creates files for the packages from the definitions of the commands.
@Command(
        name = "generate",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Prints the manual page, or the completion script for bash and zsh.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  pgwatchdog generate man > pgwatchdog.1",
            "  pgwatchdog generate completion \\",
            "      > /usr/share/bash-completion/completions/pgwatchdog"
        })
final class GenerateCommand implements Runnable {
    /// The files that can be generated.
    enum What {
        MAN,
        COMPLETION
    }

    @Parameters(paramLabel = "WHAT", description = "man or completion.")
    private What what = What.MAN;

    @Spec private @Nullable CommandSpec spec;

    @Override
    public void run() {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        CommandLine program = Commands.commandLine();
        program.getCommandSpec().removeSubcommand("generate");
        line.getOut()
                .print(
                        switch (what) {
                            case MAN -> ManPage.of(program, "pgwatchdog " + Version.text());
                            case COMPLETION -> AutoComplete.bash("pgwatchdog", program);
                        });
        line.getOut().flush();
    }
}
