package org.pgwatchdog.daemon.cli;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Asks for a key that was not given on the command line.
final class KeyPrompt {
    /// The value of an option that was given without a key. No argument of a process can contain this character.
    static final String ASK = "\0";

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
        return Optional.ofNullable(
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .readLine());
    }
}
