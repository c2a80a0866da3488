package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.DebianCluster;

/// The settings that the next start of a server would read from its configuration files (`postgres -C`). The server need
/// not run. Blocks, with a limit.
public record ServerSettings(DataDirectory data) {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Pattern ARGUMENT = Pattern.compile("\"([^\"]*)\"");

    /// The value of one parameter, in its base unit.
    ///
    /// @param assignments further settings, each as `name=value`
    /// @throws IOException if the configuration has an error, which the message names
    public String value(String name, String... assignments) throws IOException {
        List<String> words = withOptions("-C", name);
        if (!name.equalsIgnoreCase("lc_messages")) {
            // The configuration would override the C locale of the environment.
            words.addAll(List.of("-c", "lc_messages=C"));
        }
        for (String assignment : assignments) {
            words.addAll(List.of("-c", assignment));
        }
        // Warnings about the configuration come before the value.
        String printed = PostgresPrograms.of(data).run("postgres", words, "", LIMIT);
        return printed.lines().reduce((_, later) -> later).orElse("");
    }

    /// The arguments for `postgres`: these words, the data directory, and the options of the server's last start.
    public List<String> withOptions(String... first) throws IOException {
        List<String> words = new ArrayList<>(List.of(first));
        words.addAll(List.of("-D", data.path().toString()));
        Optional<Path> debian = Installation.debianCluster(data).map(DebianCluster::configuration);
        debian.ifPresent(file -> words.addAll(List.of("-c", "config_file=" + file)));
        ARGUMENT.matcher(Installation.lastArguments(data))
                .results()
                .forEach(argument -> words.add(argument.group(1)));
        return words;
    }
}
