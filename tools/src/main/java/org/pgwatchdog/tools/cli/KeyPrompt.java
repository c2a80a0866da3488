package org.pgwatchdog.tools.cli;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.command.time.Task;

/// Asks for a key that was not given on the command line.
final class KeyPrompt {
    /// The value of an option that was given without a key. No argument of a process can contain this character.
    static final String ASK = "\0";

    /// A configuration tool can leave standard input open without writing to it. The command then fails after this time.
    private static final Duration INPUT_MAX = Duration.ofMinutes(1);

    private KeyPrompt() {}

    /// Reads one line: on a terminal without echo, otherwise from standard input.
    ///
    /// @return empty at the end of the input
    @SuppressWarnings("SystemConsoleNull") // Since Java 25 it is null again without a terminal.
    static Optional<String> read(String prompt, PrintWriter err) throws IOException {
        Console console = System.console();
        if (console != null && console.isTerminal()) {
            return Optional.ofNullable(console.readPassword("%s: ", prompt)).map(String::new);
        }
        err.println(prompt + ":");
        err.flush();
        return readLine(System.in, INPUT_MAX);
    }

    /// Ignores a byte order mark, as the daemon does in the key file.
    static Optional<String> readLine(InputStream in, Duration limit) throws IOException {
        return Task.start("key-input", () -> firstLine(in))
                .await(limit)
                .orElseThrow(() ->
                        new IOException(
                                "no key has arrived on standard input within "
                                        + limit.toSeconds()
                                        + " s; nothing was changed"))
                .map(line -> line.replaceFirst("^\uFEFF", ""));
    }

    private static Optional<String> firstLine(InputStream in) {
        try {
            return Optional.ofNullable(
                    new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))
                            .readLine());
        } catch (IOException _) {
            // Standard input is closed, as under nohup. The caller reports the empty key.
            return Optional.empty();
        }
    }
}
