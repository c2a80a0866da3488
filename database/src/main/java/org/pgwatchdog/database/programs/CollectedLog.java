package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.messages.MessageCatalogs;
import org.pgwatchdog.database.messages.ProgramFailure;

/// Finds out why a server with `logging_collector = on` has not started. Such a server writes only its first lines to the
/// standard error. Blocks, with a limit.
public record CollectedLog(DataDirectory data) {
    private static final int TAIL_BYTES = 64 << 10;

    /// File systems store the time of a change less precisely than the clock shows it.
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    /// The first message of each start contains the version, which is not translated. The collector is already running then.
    private static final Pattern START = Pattern.compile("PostgreSQL \\d.* on .*, compiled by ");

    private static final List<String> SEVERITIES = List.of("FATAL", "PANIC");

    /// What a server tells each client while it starts or stops.
    private static final String PASSING = "the database system is ";

    /// An error in the formats `stderr`, `csvlog` and `jsonlog`. The argument matches the severities.
    private static Pattern error(String severities) {
        return Pattern.compile(
                "(?:"
                        + severities
                        + "): +(.*)"
                        + "|,(?:"
                        + severities
                        + "),\\w{5},\"((?:[^\"]|\"\")*+)\""
                        + "|\"error_severity\":\"(?:FATAL|PANIC)\".*?\"message\":\"((?:[^\"\\\\]|\\\\.)*+)\"");
    }

    /// The last error of a start that began at this time. If PostgreSQL cannot even tell where its log is, the result is the
    /// error in its configuration.
    public Optional<String> lastError(Instant begun) {
        Path directory;
        try {
            directory = data.path().resolve(new ServerSettings(data).value("log_directory"));
        } catch (ProgramFailure e) {
            return Optional.of(ProgramFailure.reasonOf(e));
        } catch (IOException _) {
            return Optional.empty();
        }
        try {
            DirectoryStream.Filter<Path> recent =
                    file ->
                            Files.isRegularFile(file)
                                    && Files.getLastModifiedTime(file)
                                            .toInstant()
                                            .isAfter(begun.minus(CLOCK_TOLERANCE));
            for (Path file : Disk.list(directory, recent)) {
                Optional<String> error = lastErrorIn(tail(file, 0, TAIL_BYTES));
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
    public Optional<String> lastErrorIn(String text) {
        Map<String, String> originals = originals();
        String severities =
                Stream.concat(
                                SEVERITIES.stream(),
                                SEVERITIES.stream().flatMap(word -> translations(originals, word)))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("|"));
        int start = START.matcher(text).results().mapToInt(MatchResult::start).max().orElse(0);
        return error(severities)
                .matcher(text.substring(start))
                .results()
                .map(found ->
                        found.group(found.group(1) != null ? 1 : found.group(2) != null ? 2 : 3))
                .filter(message -> !message.contains(PASSING))
                .filter(message -> translations(originals, PASSING).noneMatch(message::contains))
                .reduce((_, later) -> later)
                .map(message -> CommandOutcome.printable(message.strip()));
    }

    private Map<String, String> originals() {
        try {
            int version = data.version();
            return MessageCatalogs.originals(
                    Installation.programs(data, version),
                    version,
                    text -> SEVERITIES.contains(text) || text.startsWith(PASSING));
        } catch (IOException _) {
            return Map.of(); // An English log can still be read.
        }
    }

    private static Stream<String> translations(Map<String, String> originals, String beginning) {
        return originals.entrySet().stream()
                .filter(one -> one.getValue().startsWith(beginning))
                .map(Map.Entry::getKey);
    }

    /// The end of a log file, but nothing before the offset `from`.
    static String tail(Path path, long from, int bytesMax) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            file.position(Math.max(from, file.size() - bytesMax));
            return new String(
                    Channels.newInputStream(file).readNBytes(bytesMax), StandardCharsets.UTF_8);
        }
    }
}
