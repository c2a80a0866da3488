package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.configuration.ConfigurationResult;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlLimits;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Kind;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// What `pgwatchdog database set`, `reset` and `apply-rules` share: show the differences, then change all servers.
abstract class ConfigureCommand extends DaemonCommand {
    private static final String PROCEDURE =
            "It shows the differences, has every server validate the change, and reloads the servers. It also"
                    + " repairs stopped servers. If a host is down, the exit code is 1, and that host applies the"
                    + " stored change when it returns (docs/operate/postgresql-configuration.md).";

    @Option(
            names = "--dry-run",
            description = "Only validate the change, and show the differences.")
    private boolean dryRun;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    /// @throws IllegalArgumentException if the arguments are invalid
    abstract ConfigurationChange change() throws IOException;

    /// `pgwatchdog database set`.
    @Command(
            name = "set",
            description = {"Sets a PostgreSQL parameter on all servers.", PROCEDURE},
            footer = {
                "  pgwatchdog database set statement_timeout 10min",
                "  pgwatchdog database set search_path 'app, public'"
            })
    static final class Set extends ConfigureCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The parameter.")
        private String name = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "VALUE",
                description = "Its value as in postgresql.conf, without the quotes.")
        private @Nullable String value;

        @Option(
                names = "--stdin",
                description =
                        "Read the value from standard input, so that other users cannot see a password.")
        private boolean stdin;

        @Override
        ConfigurationChange change() throws IOException {
            if (stdin == (value != null)) {
                throw new IllegalArgumentException("specify either VALUE or --stdin");
            }
            return ConfigurationChange.of(Kind.SET, name, value == null ? read(System.in) : value);
        }

        /// Ignores a byte order mark and line ends. Empty input is usually the result of a failed command in a pipe.
        static String read(InputStream in) throws IOException {
            String text =
                    new String(
                                    in.readNBytes(ControlLimits.REQUEST_LENGTH_MAX),
                                    StandardCharsets.UTF_8)
                            .replaceAll("^\uFEFF|[\r\n]+\\z", "");
            if (text.isEmpty() || text.contains("\uFFFD")) {
                throw new IllegalArgumentException(
                        "standard input must contain the value, in UTF-8");
            }
            return text;
        }
    }

    /// `pgwatchdog database reset`.
    @Command(
            name = "reset",
            description =
                    "Undoes database set, so that each server uses the value from its postgresql.conf again.",
            footer = "  pgwatchdog database reset statement_timeout")
    static final class Reset extends ConfigureCommand {
        @Parameters(paramLabel = "NAME", description = "The parameter.")
        private String name = "";

        @Override
        ConfigurationChange change() {
            return ConfigurationChange.of(Kind.RESET, name, "");
        }
    }

    /// `pgwatchdog database apply-rules`.
    @Command(
            name = "apply-rules",
            description = {
                "Copies this host's pg_hba.conf and pg_ident.conf to all servers.",
                "It works like database set, and refuses rules that would lock out replication or the health checks."
            },
            footer = "  pgwatchdog database apply-rules --dry-run")
    static final class ApplyRules extends ConfigureCommand {
        @Override
        ConfigurationChange change() {
            return ConfigurationChange.of(Kind.RULES, "", "");
        }
    }

    @Override
    public Integer call() throws IOException, BadConfiguration {
        ConfigurationChange change;
        try {
            change = change();
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(commandLine(), e.getMessage(), e);
        }
        if (!daemon.hasFiles()) {
            throw new BadConfiguration(
                    "pgwatchdog database: -f FILE is missing; the command needs the cluster's key");
        }
        String key = daemon.settings().auth().key().reveal();
        ConfigurationResult result = ask(new ControlRequest.Configure(key, change, false));
        if (!json) {
            result.outcomes().forEach(this::show);
        }
        boolean applies = !dryRun && result.with(Effect.REFUSED).isEmpty();
        if (applies) {
            List<Outcome> planned = result.outcomes();
            result = ask(new ControlRequest.Configure(key, change, true));
            result.outcomes().stream()
                    .filter(one -> !json && !planned.contains(one))
                    .forEach(this::show);
        }
        if (json) {
            return Math.max(
                    print(toJson(result, applies).toString()),
                    result.isComplete() ? 0 : Commands.FAILED);
        }
        for (String warning : result.warnings()) {
            int _ = print("warning: " + Terminal.harmless(hosts.label(warning)));
        }
        String summary = summary(change, result, applies);
        return print(
                result.isComplete() ? ControlAnswer.done(summary) : ControlAnswer.failed(summary));
    }

    private ConfigurationResult ask(ControlRequest.Configure request)
            throws IOException, BadConfiguration {
        ControlAnswer answer = daemon.ask(request);
        if (!answer.done()) {
            throw new IOException(Terminal.harmless(hosts.label(answer.text())));
        }
        return OrderJson.read(answer.data(), ConfigurationResult.class);
    }

    private void show(Outcome outcome) {
        String details = String.join("; ", outcome.details());
        Stream<String> lines =
                switch (outcome.effect()) {
                    case UNCHANGED -> Stream.of(" no difference");
                    case SKIPPED -> Stream.of(" skipped, because " + details);
                    case REFUSED -> Stream.of(" refused: " + details);
                    case CHANGED ->
                            Stream.concat(
                                    Stream.of(""),
                                    outcome.details().stream().map(line -> "  " + line));
                };
        int _ =
                print(
                        "backend "
                                + hosts.known().backends().label(outcome.backend())
                                + ":"
                                + lines.map(Terminal::harmless).collect(Collectors.joining("\n")));
    }

    private String summary(
            ConfigurationChange change, ConfigurationResult result, boolean applied) {
        List<Integer> changed = applied ? result.with(Effect.CHANGED) : List.of();
        List<String> parts = new ArrayList<>();
        parts.add(
                changed.isEmpty()
                        ? (dryRun ? "dry run: " : "") + "nothing was changed"
                        : (result.offline().isEmpty() ? "changed and reloaded " : "changed ")
                                + named(changed));
        if (!result.with(Effect.REFUSED).isEmpty()) {
            parts.add("the change was refused on " + named(result.with(Effect.REFUSED)));
            if (change.kind() == Kind.RULES) {
                parts.add(
                        "if the rules are wrong, correct them on this host now, because the next reload or start of PostgreSQL reads them");
            }
            return String.join("; ", parts);
        }
        if (!result.deferred().isEmpty()) {
            parts.add(
                    "the change is stored, and will be applied automatically to "
                            + named(result.deferred()));
        }
        List<Integer> left =
                result.with(Effect.SKIPPED).stream()
                        .filter(id -> !result.deferred().contains(id))
                        .toList();
        if (!left.isEmpty()) {
            parts.add(
                    (applied ? "repeat this command later for " : "could not check ")
                            + named(left));
        }
        if (!result.offline().isEmpty()) {
            parts.add(
                    "PostgreSQL was not available on "
                            + named(result.offline())
                            + "; to start a server, run: pgwatchdog database follow "
                            + (result.offline().size() == 1
                                    ? result.offline().getFirst().toString()
                                    : "HOST"));
        }
        if (result.needsRestart()) {
            parts.add("the value takes effect only after: pgwatchdog database restart");
        } else if (change.kind() != Kind.RULES && result.offline().isEmpty()) {
            parts.add("no restart is needed");
        } else if (change.kind() == Kind.RULES && !changed.isEmpty()) {
            parts.add(
                    "pool_hba.conf, which applies to the clients of Pgpool-II, is unchanged (see setup --update-access)");
        }
        return String.join("; ", parts);
    }

    private static String named(List<Integer> backends) {
        return (backends.size() == 1 ? "backend " : "backends ")
                + backends.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static JsonOut toJson(ConfigurationResult result, boolean applied) {
        List<JsonOut> backends =
                result.outcomes().stream()
                        .map(one ->
                                new JsonOut()
                                        .put("backend", one.backend())
                                        .put("result", one.effect().name().toLowerCase(Locale.ROOT))
                                        .put("details", one.details()))
                        .toList();
        return new JsonOut()
                .put(
                        "changed",
                        !result.with(Effect.CHANGED).isEmpty()
                                && (applied || result.with(Effect.REFUSED).isEmpty()))
                .put("applied", applied)
                .put("restartRequired", result.needsRestart())
                .put("stored", result.stored())
                .put("warnings", result.warnings())
                .put("backends", backends);
    }
}
