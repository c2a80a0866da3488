package org.pgwatchdog.tools.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.tools.reference.Markdown;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Renders picocli's model of all visible commands as Markdown, independently of the terminal's width and colors.
public final class CommandReference {
    private static final int SYNOPSIS_WIDTH = 100;

    /// An option that this many commands share is described only once.
    private static final int COMMON = 20;

    private static final List<String> COLUMNS = List.of("Argument", "Description");

    private final Markdown page = new Markdown();
    private final List<List<String>> common;

    private CommandReference(CommandSpec program) {
        List<List<String>> rows = argumentsBelow(program).toList();
        common =
                rows.stream()
                        .distinct()
                        .filter(row -> Collections.frequency(rows, row) >= COMMON)
                        .toList();
        page.heading(2, "Common options");
        page.paragraph(
                "Unless a command describes them differently, these options have the following meaning:");
        page.table(COLUMNS, common);
    }

    private static Stream<List<String>> argumentsBelow(CommandSpec command) {
        return Stream.concat(
                arguments(command).stream(),
                command.subcommands().values().stream()
                        .flatMap(one -> argumentsBelow(one.getCommandSpec())));
    }

    public static String markdown() {
        CommandLine program =
                Commands.commandLine()
                        .setUsageHelpAutoWidth(false)
                        .setUsageHelpWidth(SYNOPSIS_WIDTH);
        CommandReference reference = new CommandReference(program.getCommandSpec());
        reference.command(program.getCommandSpec(), 2);
        return reference.page.text();
    }

    private void command(CommandSpec command, int level) {
        page.heading(level, "`" + command.qualifiedName(" ") + "`");
        page.paragraph(formatted(" ", command.usageMessage().description()));
        String synopsis = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
        page.code(String.join("\n", synopsis.lines().toList()));
        List<CommandSpec> subcommands =
                command.subcommands().values().stream()
                        .map(CommandLine::getCommandSpec)
                        .filter(one -> !one.usageMessage().hidden())
                        .toList();
        if (command.parent() == null) {
            for (HelpSection section : Commands.SECTIONS) {
                page.paragraph(section.title() + ":");
                summaries(
                        section.in(command.commandLine()).stream()
                                .map(CommandLine::getCommandSpec));
            }
        } else {
            summaries(subcommands.stream());
        }
        page.table(
                COLUMNS, arguments(command).stream().filter(row -> !common.contains(row)).toList());
        String footer = formatted("\n", command.usageMessage().footer());
        if (!footer.isBlank()) {
            page.paragraph("Examples:");
            page.code(footer);
        }
        subcommands.forEach(one -> command(one, command.parent() == null ? level : level + 1));
    }

    private void summaries(Stream<CommandSpec> commands) {
        page.table(List.of("Command", "Purpose"), commands.map(CommandReference::summary).toList());
    }

    private static List<String> summary(CommandSpec command) {
        String anchor = command.qualifiedName("-");
        return List.of(
                "[`" + command.name() + "`](#" + anchor + ")",
                formatted(" ", command.usageMessage().description()[0]));
    }

    private static List<List<String>> arguments(CommandSpec command) {
        List<List<String>> rows = new ArrayList<>();
        for (ArgSpec parameter : command.positionalParameters()) {
            if (!parameter.hidden()) {
                rows.add(row(parameter.paramLabel(), parameter));
            }
        }
        for (OptionSpec option : command.options()) {
            if (!option.hidden() && !option.usageHelp() && !option.versionHelp()) {
                rows.add(row(String.join(", ", option.names()) + value(option), option));
            }
        }
        return rows;
    }

    private static String value(OptionSpec option) {
        if (option.arity().max() == 0) {
            return "";
        }
        String value = "=" + option.paramLabel();
        return option.arity().min() == 0 ? "[" + value + "]" : value;
    }

    private static List<String> row(String name, ArgSpec argument) {
        return List.of("`" + name + "`", formatted(" ", argument.description()));
    }

    /// picocli treats help texts as format strings.
    private static String formatted(String separator, String... lines) {
        return String.join(separator, lines).replaceAll("(?<!%)%n", "\n").replace("%%", "%");
    }
}
