package org.pgwatchdog.tools.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/// The commands for one task, as `--help`, the manual page and the reference list them.
record HelpSection(String title, List<Class<?>> commands) {
    HelpSection(String title, Class<?>... commands) {
        this(title, List.of(commands));
    }

    /// The visible commands of this section that the parser knows.
    List<CommandLine> in(CommandLine program) {
        return program.getSubcommands().values().stream()
                .filter(one -> commands.contains(one.getCommandSpec().userObject().getClass()))
                .filter(one -> !one.getCommandSpec().usageMessage().hidden())
                .toList();
    }

    /// The title and the list of commands for `--help`.
    String render(Help help) {
        Map<String, Help> listed = new LinkedHashMap<>(help.subcommands());
        listed.keySet()
                .retainAll(
                        in(help.commandSpec().commandLine()).stream()
                                .map(CommandLine::getCommandName)
                                .toList());
        if (listed.isEmpty()) {
            return "";
        }
        // The descriptions of all sections begin in the same column.
        int names =
                4 + help.subcommands().keySet().stream().mapToInt(String::length).max().orElse(0);
        var table =
                Help.TextTable.forColumns(
                        help.colorScheme(),
                        new Help.Column(names, 2, Help.Column.Overflow.SPAN),
                        new Help.Column(
                                help.commandSpec().usageMessage().width() - names,
                                0,
                                Help.Column.Overflow.WRAP));
        table.indentWrappedLines = 0;
        listed.forEach((name, command) ->
                table.addRowValues(name, command.commandSpec().usageMessage().description()[0]));
        return help.createHeading("%n%s:%n", title) + table;
    }
}
