package org.pgwatchdog.tools.cli;

import java.util.Iterator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// The entry for `help` in the list of commands, for the manual page and completion. Main turns `help COMMAND` into
/// `COMMAND --help`, because not every command is served by this library.
@Command(
        name = "help",
        mixinStandardHelpOptions = true,
        description = "Shows the help of a command, as COMMAND --help does.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  pgwatchdog help",
            "  pgwatchdog help status",
            "  pgwatchdog help eip associate"
        })
@SuppressWarnings("UnusedVariable") // The library reads the field.
final class HelpCommand implements Runnable {
    @Parameters(
            arity = "0..*",
            paramLabel = "COMMAND",
            completionCandidates = Names.class,
            description = "The command to describe. If it is omitted, all commands are listed.")
    private List<String> command = List.of();

    /// The names of the listed commands.
    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Commands.commandLine().getSubcommands().values().stream()
                    .filter(one -> !one.getCommandSpec().usageMessage().hidden())
                    .map(CommandLine::getCommandName)
                    .iterator();
        }
    }

    @Override
    public void run() {
        throw new IllegalStateException("help is served before the command line library");
    }
}
