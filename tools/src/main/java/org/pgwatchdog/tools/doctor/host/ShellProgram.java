package org.pgwatchdog.tools.doctor.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.vip.FileTrust;

/// The first program of a shell command, and whether it can be run.
sealed interface ShellProgram {
    /// The program does not exist.
    record Missing(String word) implements ShellProgram {}

    record NotExecutable(Path file) implements ShellProgram {}

    /// Other users can change the program, which would then run with the daemon's rights.
    record ChangeableByOthers(Path file) implements ShellProgram {}

    record InOrder() implements ShellProgram {}

    /// The shell's built-in commands.
    Set<String> BUILT_IN =
            Set.of(
                    ":", ".", "[", "cd", "echo", "eval", "exec", "exit", "export", "false", "if",
                    "for", "while", "case", "printf", "read", "set", "test", "trap", "true",
                    "umask", "unset", "wait", "{", "(", "!");

    /// The directories in which a service's shell searches, in addition to this process's PATH.
    List<String> USUAL_PATH =
            List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

    Pattern PLAIN_WORD = Pattern.compile("[A-Za-z0-9_./+:@%-]+|\\[|\\{|\\(|!");

    /// Examines a command. Empty if only the shell could determine the program.
    static Optional<ShellProgram> of(String text) {
        String word = text.strip().split("\\s+", 2)[0];
        if (!PLAIN_WORD.matcher(word).matches() || BUILT_IN.contains(word)) {
            return Optional.empty();
        }
        if (word.contains("/")) {
            Path file = Path.of(word);
            return file.isAbsolute() ? Optional.of(judged(file, word)) : Optional.empty();
        }
        return Optional.of(
                path().map(directory -> Path.of(directory, word))
                        .filter(Files::isExecutable)
                        .findFirst()
                        .map(file -> judged(file, word))
                        .orElseGet(() -> new Missing(word)));
    }

    private static ShellProgram judged(Path file, String word) {
        if (!Files.isRegularFile(file)) {
            return new Missing(word);
        }
        if (!Files.isExecutable(file)) {
            return new NotExecutable(file);
        }
        return FileTrust.writableByOthers(file) ? new ChangeableByOthers(file) : new InOrder();
    }

    private static Stream<String> path() {
        String own = System.getenv("PATH");
        return Stream.concat(
                own == null
                        ? Stream.empty()
                        : Arrays.stream(own.split(":")).filter(one -> !one.isEmpty()),
                USUAL_PATH.stream());
    }
}
