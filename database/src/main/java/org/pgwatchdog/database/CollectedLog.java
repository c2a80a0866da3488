package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;

/// Finds out why a server with `logging_collector = on` has not started. Such a server writes only its first lines to the
/// standard error. Blocks, with a limit.
record CollectedLog(DataDirectory data) {
    private static final int TAIL_BYTES = 64 << 10;

    /// File systems store the time of a change less precisely than the clock shows it.
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    /// The first message of each start. The collector is already running then.
    private static final String START = "starting PostgreSQL ";

    /// What a server tells each client while it starts or stops.
    private static final String PASSING = "the database system is ";

    /// An error in the formats `stderr`, `csvlog` and `jsonlog`.
    private static final Pattern ERROR =
            Pattern.compile(
                    "\\b(?:FATAL|PANIC): +(.*)"
                            + "|,(?:FATAL|PANIC),\\w{5},\"((?:[^\"]|\"\")*+)\""
                            + "|\"error_severity\":\"(?:FATAL|PANIC)\".*?\"message\":\"((?:[^\"\\\\]|\\\\.)*+)\"");

    /// The last error of a start that began at this time. If PostgreSQL cannot even tell where its log is, the result is the
    /// error in its configuration.
    Optional<String> lastError(Instant begun) {
        Path directory;
        try {
            directory = data.path().resolve(new ServerSettings(data).value("log_directory"));
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            return Optional.of(message.replaceFirst("^postgres failed: ", ""))
                    .filter(text -> !text.equals(message));
        }
        try {
            DirectoryStream.Filter<Path> recent =
                    file ->
                            Files.isRegularFile(file)
                                    && Files.getLastModifiedTime(file)
                                            .toInstant()
                                            .isAfter(begun.minus(CLOCK_TOLERANCE));
            for (Path file : Disk.list(directory, recent)) {
                Optional<String> error = lastErrorIn(tail(file));
                if (error.isPresent()) {
                    return error;
                }
            }
        } catch (IOException _) {
            // Without a collector, the directory need not exist.
        }
        return Optional.empty();
    }

    /// The last error after the last start in this text.
    static Optional<String> lastErrorIn(String text) {
        return ERROR.matcher(text.substring(Math.max(0, text.lastIndexOf(START))))
                .results()
                .map(found ->
                        found.group(found.group(1) != null ? 1 : found.group(2) != null ? 2 : 3))
                .filter(message -> !message.contains(PASSING))
                .reduce((_, later) -> later)
                .map(message -> CommandOutcome.printable(message.strip()));
    }

    private static String tail(Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            file.position(Math.max(0, file.size() - TAIL_BYTES));
            return new String(
                    Channels.newInputStream(file).readNBytes(TAIL_BYTES), StandardCharsets.UTF_8);
        }
    }
}
