package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.programs.ControlData;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.database.wal.FirstSegment;
import org.pgwatchdog.database.wal.SegmentNames;
import org.pgwatchdog.database.wal.SplitRecord;
import org.pgwatchdog.database.wal.WalFiles;

/// Implements [TimelineFiles] for one server.
record LaterTimelines(LocalServer server) implements TimelineFiles {
    private static final Pattern SLOT = Pattern.compile("(?is)\\s*primary_slot_name\\b.*");

    /// The time for one history file.
    private static final Duration RESTORE_MAX = Duration.ofSeconds(10);

    /// How many IDs are looked up. Timelines beyond them are ignored.
    private static final int PROBES_MAX = 64;

    @Override
    public int newest() {
        return Timeline.newest(server.data().path());
    }

    @Override
    public boolean hasHistory(long timeline) {
        return Files.exists(server.data().path().resolve(TimelineHistory.file(timeline)));
    }

    /// Like PostgreSQL, it stops at the first ID that has a history file neither in the archive nor in `pg_wal`.
    @Override
    public OptionalLong newestInArchive(long timeline) throws IOException {
        WalArchive archive = new WalArchive(server.data());
        archive.rememberEnvironment();
        WalArchive.Settings settings = archive.settings();
        long newest = timeline;
        for (long next = timeline + 1; next <= timeline + PROBES_MAX; next++) {
            TimeLimit time = new TimeLimit(RESTORE_MAX);
            String name = Disk.name(Path.of(TimelineHistory.file(next)));
            if (archive.contains(settings, name, RESTORE_MAX)) {
                newest = next;
            } else if (time.spent()) {
                return newest > timeline ? OptionalLong.of(newest) : OptionalLong.empty();
            } else if (!hasHistory(next)) {
                break;
            }
        }
        return OptionalLong.of(newest);
    }

    @Override
    public SortedMap<Long, List<WalPosition>> continuing(WalPosition position) throws IOException {
        SortedMap<Long, List<WalPosition>> found = new TreeMap<>();
        for (long timeline : new WalFiles(server.data()).timelinesWithHistory()) {
            if (timeline <= position.timeline()) {
                break;
            }
            List<WalPosition> history = TimelineHistory.read(server.data(), timeline);
            if (TimelineHistory.leads(history, position, Long.MAX_VALUE)) {
                found.put(timeline, history);
            }
        }
        return found;
    }

    @Override
    public boolean completeFirstSegments() throws IOException {
        DataDirectory data = server.data();
        if (Files.exists(data.path().resolve("backup_label"))) {
            // After a rewind or a restore, pg_control does not describe the files in pg_wal yet.
            return false;
        }
        boolean changed = false;
        for (Map.Entry<Long, List<WalPosition>> later :
                continuing(ControlData.of(data).position()).entrySet()) {
            Optional<FirstSegment> first = FirstSegment.of(data, later.getKey(), later.getValue());
            changed |= first.isPresent() && first.get().complete();
        }
        if (changed) {
            // This ends the pause of a startup process that waits for WAL.
            data.reload();
        }
        return changed;
    }

    @Override
    public void createFirstSegment(long timeline, List<WalPosition> history) throws IOException {
        Optional<FirstSegment> first = FirstSegment.of(server.data(), timeline, history);
        if (first.isPresent()) {
            first.get().create();
            // The promotion would rename the new file to *.partial, where no WAL sender finds it.
            // Neither file is complete, and the next timeline's segment will have all their WAL.
            ArchiveStatus status = new ArchiveStatus(server.data());
            status.exclude(Disk.name(first.get().file()));
            status.exclude(Disk.name(first.get().parent().file()));
        }
    }

    @Override
    public void restoreRenamedSegments(List<WalPosition> history) throws IOException {
        DataDirectory data = server.data();
        SegmentNames names = new WalFiles(data).names();
        for (int index = 1; index < history.size(); index++) {
            long number = history.get(index).offset() / names.size();
            String name = names.name(history.get(index).timeline(), number);
            Path file = data.path().resolve("pg_wal", name);
            Path renamed = file.resolveSibling(name + ".partial");
            if (history.get(index - 1).offset() / names.size() == number
                    && Files.exists(renamed)
                    && !Files.exists(file)) {
                new ArchiveStatus(data).exclude(name);
                // PostgreSQL would recycle a hard link as two segments.
                Disk.copy(renamed, file);
            }
        }
    }

    @Override
    public void holdStreaming() throws IOException {
        if (HostFiles.replaceLines(
                server.data().path(),
                SLOT,
                List.of(HostFiles.line("primary_slot_name", MISSING_SLOT)))) {
            server.data().reload();
        }
    }

    @Override
    public boolean stopAndTruncate(WalPosition end) throws IOException {
        server.stop();
        boolean endsThere =
                server.walContents()
                        .near(server.storedWal().end())
                        .filter(wal -> wal.end().equals(end))
                        .isPresent();
        if (!endsThere || server.data().runs()) {
            return false;
        }
        new SplitRecord(new WalFiles(server.data()), end).remove();
        return true;
    }

    @Override
    public void restartOn(long timeline) throws IOException {
        server.stop();
        server.start(
                false,
                List.of(StartOverrides.line("recovery_target_timeline", Long.toString(timeline))));
    }

    @Override
    public void restartWithout(Map<Long, List<WalPosition>> timelines) throws IOException {
        DataDirectory data = server.data();
        server.stop();
        long reached = server.storedWal().end().timeline();
        for (Map.Entry<Long, List<WalPosition>> later : timelines.entrySet()) {
            if (later.getKey() > reached) {
                Optional<FirstSegment> first =
                        FirstSegment.of(data, later.getKey(), later.getValue());
                if (first.isPresent()) {
                    DurableFiles.delete(first.get().file());
                }
                DurableFiles.delete(data.path().resolve(TimelineHistory.file(later.getKey())));
            }
        }
        server.start(false);
    }
}
