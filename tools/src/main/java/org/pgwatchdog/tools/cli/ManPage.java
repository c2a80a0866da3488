package org.pgwatchdog.tools.cli;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Creates the manual page from the definitions of the commands, with the macros of man(7).
final class ManPage {
    private final StringBuilder page = new StringBuilder();

    private ManPage() {}

    /// The page `pgwatchdog(1)`.
    static String of(CommandLine program, String version) {
        ManPage page = new ManPage();
        CommandSpec spec = program.getCommandSpec();
        page.macro(".TH " + spec.name().toUpperCase(Locale.ROOT) + " 1 \"\" \"" + version + "\"");
        // No hyphenation, so that names of parameters and files are not broken.
        page.macro(".nh\n.ad l");
        page.section("NAME");
        page.text(spec.name() + " - high availability for PostgreSQL and Pgpool-II");
        page.section("SYNOPSIS");
        page.macro(".B " + escaped(spec.name()) + "\n.I COMMAND\n[\\fIOPTION\\fR ...]");
        page.section("DESCRIPTION");
        page.text(String.join(" ", spec.usageMessage().description()));
        page.text(
                "Without \\-f, the commands read this host's pgpool.conf and then"
                        + " /etc/pgwatchdog/pgwatchdog.conf, which overrides it. The commands"
                        + " route, eip, dns and az read these files only for a read-only action,"
                        + " and only if a required option is missing.");
        for (HelpSection section : Commands.SECTIONS) {
            page.section("COMMANDS: " + escaped(section.title().toUpperCase(Locale.ROOT)));
            section.in(program).forEach(page::command);
        }
        page.end();
        return page.page.toString();
    }

    private void end() {
        section("EXIT STATUS");
        text(
                "0 done, 1 failed, 2 invalid usage or configuration, 3 daemon not reachable. The"
                        + " AWS commands have additional exit codes; see their descriptions.");
        section("FILES");
        item("/etc/pgwatchdog/pgwatchdog.conf");
        text("The settings of pgwatchdog. They override pgpool.conf and use the same syntax.");
        item("/etc/pgpool2/pgpool.conf, /etc/pgpool\\-II/pgpool.conf");
        text("The configuration of Pgpool\\-II on this host.");
        item("/etc/pgwatchdog/environment");
        text("Sets the path of pgpool.conf if it is in another location: PGPOOL_CONF=FILE.");
        item("/usr/share/doc/pgwatchdog");
        text("The manual: docs/*.md, and conf/pgpool.conf.sample with every parameter.");
        section("SEE ALSO");
        macro(".BR pgpool (8),\n.BR pcp_watchdog_info (1),\n.BR systemctl (1)");
    }

    private void command(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        String name = spec.qualifiedName(" ").replaceFirst("^\\S+ ", "");
        macro(".SS \"" + escaped(name) + synopsis(spec) + "\"");
        text(String.join(" ", spec.usageMessage().description()));
        spec.positionalParameters().forEach(one -> argument(one.paramLabel(), one));
        for (OptionSpec option : spec.options()) {
            if (!option.hidden() && !option.usageHelp() && !option.versionHelp()) {
                String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
                argument(String.join(", ", option.names()) + value, option);
            }
        }
        List<String> examples =
                List.of(spec.usageMessage().footer()).stream()
                        .filter(line -> line.startsWith("  "))
                        .toList();
        if (!examples.isEmpty()) {
            macro(".PP\nExamples:\n.PP\n.RS 4\n.nf");
            examples.forEach(line -> macro(escaped(line.substring(2).stripTrailing())));
            macro(".fi\n.RE");
        }
        command.getSubcommands().values().stream()
                .filter(one -> !one.getCommandSpec().usageMessage().hidden())
                .forEach(this::command);
    }

    private static String synopsis(CommandSpec spec) {
        return spec.positionalParameters().stream()
                .map(one -> " " + escaped(one.paramLabel()))
                .collect(Collectors.joining());
    }

    private void argument(String name, ArgSpec argument) {
        item(escaped(name));
        text(String.join(" ", argument.description()));
    }

    private void section(String title) {
        macro(".SH \"" + title + "\"");
    }

    private void item(String name) {
        macro(".TP\n.B \"" + name.replace("\"", "\\(dq") + "\"");
    }

    /// Adds a paragraph.
    private void text(String text) {
        macro(escaped(text.strip()));
    }

    private void macro(String line) {
        page.append(line).append('\n');
    }

    /// Escapes a text, so that no line starts a macro and hyphens can be copied.
    private static String escaped(String text) {
        String plain =
                text.replace("\\-", "-")
                        .replace("\\", "\\e")
                        .replace("-", "\\-")
                        .replace("\u2026", "...");
        return plain.startsWith(".") || plain.startsWith("'") ? "\\&" + plain : plain;
    }
}
