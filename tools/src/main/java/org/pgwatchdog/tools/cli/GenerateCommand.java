package org.pgwatchdog.tools.cli;

import java.io.PrintWriter;
import org.pgwatchdog.daemon.status.Version;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `pgwatchdog generate`: creates files for the packages from the definitions of the commands.
@Command(
        name = "generate",
        hidden = true,
        description = "Prints the manual page, or the completion script for bash and zsh.",
        footer = {
            "  pgwatchdog generate man > pgwatchdog.1",
            "  pgwatchdog generate completion \\",
            "      > /usr/share/bash-completion/completions/pgwatchdog"
        })
final class GenerateCommand extends BaseCommand {
    /// The files that can be generated.
    enum What {
        MAN,
        COMPLETION
    }

    @Parameters(paramLabel = "WHAT", description = "man or completion.")
    private What what = What.MAN;

    @Override
    public Integer call() {
        PrintWriter out = commandLine().getOut();
        CommandLine program = Commands.commandLine();
        program.getCommandSpec().removeSubcommand("generate");
        out.print(
                switch (what) {
                    case MAN -> ManPage.of(program, "pgwatchdog " + Version.text());
                    case COMPLETION -> AutoComplete.bash("pgwatchdog", program);
                });
        out.flush();
        return 0;
    }
}
