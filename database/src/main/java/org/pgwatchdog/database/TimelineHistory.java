package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.regex.Pattern;

/// Reads timeline history files, which list each ancestor of a timeline and the LSN at which its successor branched off.
public final class TimelineHistory {
    private static final Pattern ENTRY =
            Pattern.compile(
                    "^\\s*([0-9]{1,10})\\s+([0-9A-F]{1,8})/([0-9A-F]{1,8})", Pattern.MULTILINE);

    private TimelineHistory() {}

    /// The name of the history file, relative to the data directory.
    public static String file(long timeline) {
        return "pg_wal/%08X.history".formatted(timeline);
    }

    /// The ancestors in a history file, the oldest first, each with its switch point.
    public static List<WalPosition> parse(String text) {
        return ENTRY.matcher(text)
                .results()
                .map(entry ->
                        new WalPosition(
                                Long.parseLong(entry.group(1)),
                                (Long.parseLong(entry.group(2), 16) << 32)
                                        + Long.parseLong(entry.group(3), 16)))
                .toList();
    }

    /// Whether a timeline with this history passes through an earlier position, and has begun before a later LSN.
    public static boolean leads(List<WalPosition> history, WalPosition from, long to) {
        return !history.isEmpty()
                && history.getLast().offset() < to
                && history.stream()
                        .anyMatch(end ->
                                end.timeline() == from.timeline() && end.offset() >= from.offset());
    }

    /// The ancestors of a timeline in this data directory; none if its history file is missing.
    /// Only for pgwatchdog's own modules.
    public static List<WalPosition> read(DataDirectory data, long timeline) throws IOException {
        try {
            return parse(
                    Files.readString(
                            data.path().resolve(file(timeline)), StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }
}
