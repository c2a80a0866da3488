package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.wal.SegmentNames;

/// The directory `pg_wal/archive_status`, which records the WAL files that a server has yet to archive.
///
/// Only the files that recovery needs are considered: complete segments and timeline history files.
public record ArchiveStatus(DataDirectory data) {
    private static final String READY = ".ready";
    private static final String DONE = ".done";
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");
    private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");

    /// A list has at most this many names, which is 160 GB of WAL. Further waiting files appear when these are archived.
    private static final int LISTED_MAX = 10_000;

    /// The waiting files that belong to the ancestors of a timeline, the oldest first.
    public List<String> readyBefore(long timeline) throws IOException {
        List<WalPosition> ancestors = TimelineHistory.read(data, timeline);
        return ready(file -> ancestors.stream().anyMatch(end -> includes(end, file)));
    }

    private static boolean includes(WalPosition end, WalPosition position) {
        return end.timeline() == position.timeline() && position.offset() <= end.offset();
    }

    /// The complete segments in `pg_wal` that belong to the parent of a timeline, the newest first, whatever their status is.
    public List<String> segmentsOfParent(long timeline) throws IOException {
        List<WalPosition> ancestors = TimelineHistory.read(data, timeline);
        DirectoryStream.Filter<Path> ofParent =
                entry ->
                        !ancestors.isEmpty()
                                && SegmentNames.isSegment(entry)
                                && end(Disk.name(entry))
                                        .filter(end -> includes(ancestors.getLast(), end))
                                        .isPresent();
        return Disk.first(
                        data.path().resolve("pg_wal"),
                        LISTED_MAX,
                        Comparator.reverseOrder(),
                        ofParent)
                .stream()
                .map(Disk::name)
                .toList();
    }

    /// The history files in `pg_wal` of the ancestors of a timeline, the newest first, whatever their status is.
    public List<String> historyFilesBefore(long timeline) throws IOException {
        return TimelineHistory.read(data, timeline).reversed().stream()
                .map(end -> Disk.name(Path.of(TimelineHistory.file(end.timeline()))))
                .filter(this::exists)
                .toList();
    }

    /// The waiting files that end at or before an LSN, the oldest first.
    public List<String> readyUpTo(long lsn) throws IOException {
        return ready(end -> end.offset() <= lsn);
    }

    /// Whether the WAL file is still in `pg_wal`.
    public boolean exists(String name) {
        return Files.exists(file(name));
    }

    /// Records that a file is in the archive.
    public void markDone(String name) throws IOException {
        rename(name, READY, DONE);
    }

    /// Records that a file is not in the archive, whatever its status was.
    public void markReady(String name) throws IOException {
        rename(name, DONE, READY);
        Disk.store(data.path(), directory().resolve(name + READY), "");
    }

    /// Keeps a file from being archived, unless it is already waiting for that.
    void exclude(String name) throws IOException {
        if (!Files.exists(directory().resolve(name + READY))) {
            Disk.store(data.path(), directory().resolve(name + DONE), "");
        }
    }

    private void rename(String name, String from, String to) throws IOException {
        try {
            DurableFiles.rename(directory().resolve(name + from), directory().resolve(name + to));
        } catch (NoSuchFileException _) {
            // A restartpoint or pg_rewind has removed the status file.
        }
    }

    private List<String> ready(Predicate<WalPosition> hasWantedEnd) throws IOException {
        DirectoryStream.Filter<Path> wanted =
                entry ->
                        Disk.name(entry).endsWith(READY)
                                && end(walName(entry)).filter(hasWantedEnd).isPresent();
        // The name of a history file sorts before the segments of its timeline.
        return Disk.first(directory(), LISTED_MAX, Comparator.naturalOrder(), wanted).stream()
                .map(ArchiveStatus::walName)
                .toList();
    }

    private static String walName(Path statusFile) {
        return Disk.name(statusFile).replace(READY, "");
    }

    /// The LSN that its timeline must reach for a file to be part of a history: the end of a segment, or the first byte after the
    /// switch point for a history file.
    ///
    /// @return empty for other kinds of files, and for a status file without its WAL file
    private Optional<WalPosition> end(String name) throws IOException {
        boolean isHistory = HISTORY.matcher(name).matches();
        if (!isHistory && !SEGMENT.matcher(name).matches()) {
            return Optional.empty();
        }
        long timeline = Long.parseLong(name.substring(0, 8), 16);
        if (isHistory) {
            return TimelineHistory.read(data, timeline).stream()
                    .reduce((_, later) -> later)
                    .map(parent -> new WalPosition(timeline, parent.offset() + 1));
        }
        try {
            long high = Long.parseLong(name.substring(8, 16), 16);
            long number = Long.parseLong(name.substring(16), 16);
            return Optional.of(
                    new WalPosition(
                            timeline, (high << 32) + (number + 1) * Files.size(file(name))));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private Path file(String name) {
        return data.path().resolve("pg_wal").resolve(name);
    }

    private Path directory() {
        return file("archive_status");
    }
}
