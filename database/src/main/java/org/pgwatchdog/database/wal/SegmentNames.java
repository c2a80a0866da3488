package org.pgwatchdog.database.wal;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.files.Disk;

/// Converts between the names of WAL segments and their numbers. The number of a segment is its first LSN divided by its size.
///
/// @param size `wal_segment_size`
public record SegmentNames(long size) {
    private static final Pattern NAME = Pattern.compile("[0-9A-F]{24}");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    public static boolean isSegment(Path file) {
        return NAME.matcher(Disk.name(file)).matches();
    }

    public static long timeline(String name) {
        return Long.parseLong(name, 0, 8, 16);
    }

    /// Returns the number of a segment.
    ///
    /// @param name with or without the timeline
    public long number(String name) {
        long digits = Long.parseUnsignedLong(name.substring(name.length() - 16), 16);
        return (digits >>> 32) * perGroup() + (digits & 0xFFFFFFFFL);
    }

    public String name(long timeline, long number) {
        return HEX.toHexDigits((int) timeline)
                + HEX.toHexDigits((int) (number / perGroup()))
                + HEX.toHexDigits((int) (number % perGroup()));
    }

    /// The name of a segment in the history of a timeline. A segment with a switch point has the name of the later timeline.
    public String name(long timeline, List<WalPosition> ancestors, long number) {
        long owner =
                ancestors.stream()
                        .filter(end -> (number + 1) * size <= end.offset())
                        .mapToLong(WalPosition::timeline)
                        .findFirst()
                        .orElse(timeline);
        return name(owner, number);
    }

    private long perGroup() {
        return (1L << 32) / size;
    }
}
