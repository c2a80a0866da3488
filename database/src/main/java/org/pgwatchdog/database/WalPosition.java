package org.pgwatchdog.database;

import java.io.IOException;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A position in the WAL. The natural order, by timeline and then by LSN, is meaningful only within the history of one server.
/// To compare two servers, their timeline histories are needed.
///
/// @param timeline the timeline
/// @param offset the byte in it (LSN)
public record WalPosition(long timeline, long offset) implements Comparable<WalPosition> {
    private static final Comparator<WalPosition> ORDER =
            Comparator.comparingLong(WalPosition::timeline)
                    .thenComparing(WalPosition::offset, Long::compareUnsigned);

    private static final String OFFSET = "([0-9A-F]+)/([0-9A-F]+)";
    private static final Pattern CHECKPOINT = line("Latest checkpoint location", OFFSET);
    private static final Pattern CHECKPOINT_TIMELINE =
            line("Latest checkpoint's TimeLineID", "([0-9]+)");
    private static final Pattern RECOVERY = line("Minimum recovery ending location", OFFSET);
    private static final Pattern RECOVERY_TIMELINE =
            line("Min recovery ending loc's timeline", "([0-9]+)");

    private static Pattern line(String name, String value) {
        return Pattern.compile("^" + name + ": *" + value + "$", Pattern.MULTILINE);
    }

    /// Reads the output of `pg_controldata` in English. A promotion shows in the end of the recovery first, and in the last
    /// checkpoint only later.
    /// Only for pgwatchdog's own modules.
    public static WalPosition ofControlData(String text) throws IOException {
        WalPosition checkpoint = read(text, CHECKPOINT_TIMELINE, CHECKPOINT);
        WalPosition recovery = read(text, RECOVERY_TIMELINE, RECOVERY);
        return checkpoint.compareTo(recovery) > 0 ? checkpoint : recovery;
    }

    private static WalPosition read(String text, Pattern timeline, Pattern offset)
            throws IOException {
        Matcher number = timeline.matcher(text);
        Matcher place = offset.matcher(text);
        if (!number.find() || !place.find()) {
            throw new IOException("pg_controldata does not report the WAL position");
        }
        return new WalPosition(
                Long.parseLong(number.group(1)),
                (Long.parseLong(place.group(1), 16) << 32) + Long.parseLong(place.group(2), 16));
    }

    @Override
    public int compareTo(WalPosition other) {
        return ORDER.compare(this, other);
    }

    /// As PostgreSQL writes it, after the timeline: `2:0/3000060`.
    @Override
    public String toString() {
        return "%d:%X/%X".formatted(timeline, offset >>> 32, offset & 0xFFFFFFFFL);
    }
}
