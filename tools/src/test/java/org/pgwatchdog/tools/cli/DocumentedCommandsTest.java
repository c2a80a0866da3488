package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/// The subcommands and options that the manual shows exist. The commands are only parsed, never executed.
final class DocumentedCommandsTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern PLACEHOLDER = Pattern.compile("[A-Z][A-Z_]*|[<$%…].*|[^-].*\\|.*");

    /// Commands that a page names although they do not exist, such as a rejected alternative.
    private static final Map<String, String> HYPOTHETICAL =
            Map.of("0009-a-restart-hands-over-to-the-next-process.md", "pgwatchdog restart");

    private final CommandSpec program = Commands.commandLine().getCommandSpec();
    private final CommandLine parser =
            new CommandLine(syntaxOf(program))
                    .setExpandAtFiles(false)
                    .setOverwrittenOptionsAllowed(true)
                    .setUnmatchedArgumentsAllowed(true)
                    .setUnmatchedOptionsAllowedAsOptionParameters(false);

    @Test
    void commandsInTheManualExist() throws IOException {
        List<String> problems = new ArrayList<>();
        int count = 0;
        for (Path page : pages()) {
            String hypothetical = HYPOTHETICAL.getOrDefault(page.getFileName().toString(), "");
            for (DocumentedCommand command : commandsIn(Files.readString(page))) {
                count++;
                if (!command.text().equals(hypothetical)) {
                    problemOf(command)
                            .ifPresent(one -> problems.add(ROOT.relativize(page) + ": " + one));
                }
            }
        }
        assertThat(problems).isEmpty();
        assertThat(count).as("the number of commands found").isGreaterThan(300);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Run `pgwatchdog stauts`.",
                "Run `pgwatchdog databse copy N`.",
                "Run `pgwatchdog database\nclone N`.",
                "Run `pgwatchdog vip raise`.",
                "Run `pgwatchdog help stauts`.",
                "Run `pgwatchdog status --help --wrong`.",
                "Run `pgwatchdog database copy N [--wrong]`.",
                "Run `pgwatchdog status -f FILE --fix`.",
                "Run `podman exec pgwatchdog pgwatchdog doctor --wrong`.",
                "Run:\n\n    cd /tmp && sudo -u postgres pgwatchdog status --wrong\n",
                "```\npgwatchdog setup --dry-run \\\n  --wrong\n```",
                "```\nfailover_command = 'pgwatchdog notify failover --wrong %d'\n```",
                "```\n$ pgwatchdog show the cluster\n```",
                "1. Run:\n   ```sh\n   pgwatchdog show the cluster\n   ```"
            })
    void wrongCommandIsReported(String page) {
        assertThat(commandsIn(page))
                .singleElement()
                .satisfies(one -> assertThat(problemOf(one)).isPresent());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "`pgwatchdog database copy`",
                "`pgwatchdog setup --primary`",
                "`pgwatchdog database switchover [--to N]`",
                "`pgwatchdog COMMAND --json`",
                "`pgwatchdog maintenance on|off`",
                "`pgwatchdog database follow <backend ID>`",
                "`pgwatchdog notify failover --host \"%h\" …`",
                "`pgwatchdog status --json | jq --raw-output .leader`",
                "```sh\npgwatchdog status  # not --wrong\n```"
            })
    void incompleteCommandsAndPlaceholdersPass(String page) {
        assertThat(commandsIn(page))
                .singleElement()
                .satisfies(one -> assertThat(problemOf(one)).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pgwatchdog waits, and `status` shows that pgwatchdog runs `ip`.",
                "`systemctl restart pgwatchdog pgpool2`",
                "`pgwatchdog route check: [CODE] cause; remedy`",
                "```\npgwatchdog 0.1.0 started\npgwatchdog is running\n```",
                "```\npgwatchdog status shows the reason\n```",
                "```\n$ cat log\npgwatchdog stopped\n```",
                "```sh\n# pgwatchdog must be running\n```"
            })
    void proseAndOutputAreIgnored(String page) {
        assertThat(commandsIn(page)).isEmpty();
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(Stream.of(ROOT.resolve("README.md")), docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    private List<DocumentedCommand> commandsIn(String page) {
        return DocumentedCommand.in(page).stream()
                .filter(one -> one.isShell() || looksLikeCommand(one.words()))
                .toList();
    }

    /// Distinguishes a command, even a misspelled one, from a message that begins with the name of the program.
    private boolean looksLikeCommand(List<String> words) {
        List<String> head = words.stream().takeWhile(word -> !word.startsWith("-")).toList();
        if (head.stream().anyMatch(word -> word.matches(".*\\w[:,.]"))) {
            return false;
        }
        if (head.size() < words.size()) {
            return true;
        }
        long names = head.stream().filter(word -> word.matches("[a-z][a-z-]*")).count();
        return names <= 3
                && (head.size() == 1
                        ? names == 1
                        : head.stream().limit(2).anyMatch(this::isSubcommand));
    }

    private boolean isSubcommand(String word) {
        return program.subcommands().containsKey(word)
                || program.subcommands().values().stream()
                        .anyMatch(group -> group.getSubcommands().containsKey(word));
    }

    private Optional<String> problemOf(DocumentedCommand command) {
        try {
            List<String> unknown =
                    parser.parseArgs(arguments(command.words())).asCommandLineList().stream()
                            .flatMap(level -> level.getUnmatchedArguments().stream())
                            .toList();
            return unknown.isEmpty()
                    ? Optional.empty()
                    : Optional.of(command.text() + ": unknown " + unknown);
        } catch (ParameterException invalid) {
            return Optional.of(command.text() + ": " + invalid.getMessage());
        }
    }

    /// Replaces or omits placeholders, and stops at a placeholder for a subcommand. `help COMMAND` is checked as `COMMAND`.
    private String[] arguments(List<String> words) {
        List<String> arguments = new ArrayList<>();
        CommandSpec command = program;
        for (String word : words.subList(words.getFirst().equals("help") ? 1 : 0, words.size())) {
            if (!PLACEHOLDER.matcher(word).matches()) {
                arguments.add(word);
                CommandLine subcommand = command.subcommands().get(word);
                command = subcommand == null ? command : subcommand.getCommandSpec();
            } else if (!command.subcommands().isEmpty()) {
                break;
            } else if (takesValue(command, arguments.getLast())) {
                arguments.add("value");
            }
        }
        return arguments.toArray(String[]::new);
    }

    private static boolean takesValue(CommandSpec command, String word) {
        OptionSpec option = command.optionsMap().get(word);
        return option != null && option.arity().max() > 0;
    }

    /// Copies the syntax of a real command. In the copy, nothing is required, any text is a valid value of an option, and
    /// there is no code to execute.
    private static CommandSpec syntaxOf(CommandSpec real) {
        CommandSpec copy = CommandSpec.create().name(real.name());
        for (OptionSpec option : real.options()) {
            boolean isFlag = option.arity().max() == 0;
            copy.addOption(
                    OptionSpec.builder(option.names())
                            .arity(isFlag ? "0" : "0..1")
                            .type(isFlag ? boolean.class : String.class)
                            .build());
        }
        if (!real.optionsMap().containsKey("--help")) {
            // Main serves the help of run and notify itself.
            copy.addOption(OptionSpec.builder("--help").build());
        }
        for (PositionalParamSpec parameter : real.positionalParameters()) {
            copy.addPositional(
                    PositionalParamSpec.builder()
                            .index(parameter.index())
                            .arity("0..1")
                            .required(false)
                            .type(parameter.type().isEnum() ? parameter.type() : String.class)
                            .build());
        }
        real.subcommands()
                .forEach((name, one) -> copy.addSubcommand(name, syntaxOf(one.getCommandSpec())));
        return copy;
    }
}
