package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.programs.ControlData;
import org.pgwatchdog.database.wal.SegmentNames;
import org.pgwatchdog.database.wal.WalFiles;

/// A copy of the WAL that a rewind removes. With it, an operator can recover the transactions that the primary never got.
///
/// @param divergence where the WAL of the server and of the primary begin to differ
/// @param divergedBytes how much WAL the server has after that point
/// @param fileBytes the size of the copied files
public record DivergedWal(
        Path directory, WalPosition divergence, long divergedBytes, long fileBytes) {
    /// This file identifies the directory until the rewind begins, so that another attempt uses it again.
    private static final String PENDING = "rewind-pending";

    private static final String READY = ".ready";

    private static final Pattern NOTE =
            Pattern.compile("([0-9]{1,18}) ".repeat(4) + "([^\\x00]+)\n");

    /// The subdirectory for segments that are only set aside during the rewind.
    private static final String SET_ASIDE = "for-recovery";

    /// Copies the files of a server that has been shut down cleanly. They are on the disk when this returns.
    ///
    /// @param stateDirectory is used if the parent of the data directory is not writable
    static DivergedWal keep(DataDirectory data, WalPosition divergence, Path stateDirectory)
            throws IOException {
        Path real = data.path().toRealPath();
        Path parent = Objects.requireNonNull(real.getParent());
        Path place = Files.isWritable(parent) ? parent : stateDirectory;
        String prefix = Disk.name(real) + ".diverged-";
        String identity = real + " " + data.control().systemId() + " " + divergence + "\n";
        Path directory =
                pending(place, prefix, identity).orElse(place.resolve(prefix + Disk.stamp()));
        // The server may have recycled these files since an earlier attempt.
        Disk.remove(directory.resolve(SET_ASIDE));
        AtomicLong bytes = new AtomicLong();
        AtomicLong present = new AtomicLong();
        try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.WAL_COPY)) {
            forEachFile(
                    data,
                    divergence,
                    file -> {
                        step.noteActivity(bytes.addAndGet(Files.size(file)));
                        present.addAndGet(
                                Files.exists(directory.resolve(Disk.name(file)))
                                        ? Files.size(file)
                                        : 0);
                    });
            checkRoom(place, bytes.get() - present.get());
            if (!Files.exists(directory.resolve(PENDING))) {
                Disk.createDirectory(directory, real);
                Disk.store(real, directory.resolve(PENDING), identity);
            }
            AtomicLong done = new AtomicLong();
            forEachFile(
                    data,
                    divergence,
                    file -> {
                        Path copy = directory.resolve(Disk.name(file));
                        if (!Files.exists(copy) || Files.mismatch(file, copy) >= 0) {
                            Disk.copy(file.toRealPath(), copy);
                        }
                        step.report(done.addAndGet(Files.size(file)), bytes.get());
                    });
        }
        long timeline = ControlData.of(data).position().timeline();
        long end = new WalFiles(data).end(timeline).orElse(divergence.offset());
        Disk.store(
                real,
                directory.resolve("README"),
                readme(real, divergence, new WalPosition(timeline, end), directory));
        return new DivergedWal(
                directory, divergence, Math.max(0, end - divergence.offset()), bytes.get());
    }

    private static String readme(Path data, WalPosition from, WalPosition to, Path directory) {
        return """
        pgwatchdog copied these files from %1$s before it ran pg_rewind.
        That server had WAL from %2$s to %3$s (timeline:LSN) that the new primary never received.
        Segments that had not been archived yet are here, too.

        To recover the lost transactions on a separate server:
        1. Restore a base backup that ended before %2$s into a new directory.
        2. Add these settings to its postgresql.auto.conf, with a free port:
             restore_command = 'cp "%4$s/%%f" "%%p" || YOUR_USUAL_RESTORE_COMMAND'
             recovery_target_timeline = '%5$d'
             archive_mode = off
             primary_conninfo = ''
             synchronous_standby_names = ''
        3. Remove standby.signal, create recovery.signal, and start the server.
        4. When recovery has ended, copy the rows that you need to the primary.

        Without a base backup, pg_waldump shows what the segments contain.
        pgwatchdog never removes this directory. Remove it when you no longer need it.
        """
                .formatted(data, from, to, directory, to.timeline());
    }

    /// Stores where this copy is, and how much WAL it stands for.
    void note(Path file) throws IOException {
        Disk.note(
                file,
                "%s %s %s %s %s\n"
                        .formatted(
                                divergence.timeline(),
                                divergence.offset(),
                                divergedBytes,
                                fileBytes,
                                directory));
    }

    /// Reads the result of [#note]. Empty if there is none, or if an operator has removed the copy.
    static Optional<DivergedWal> noted(Path file) throws IOException {
        Matcher note = NOTE.matcher(Files.exists(file) ? Files.readString(file) : "");
        if (!note.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                        new DivergedWal(
                                Path.of(note.group(5)),
                                new WalPosition(
                                        Long.parseLong(note.group(1)),
                                        Long.parseLong(note.group(2))),
                                Long.parseLong(note.group(3)),
                                Long.parseLong(note.group(4))))
                .filter(kept -> Files.exists(kept.directory()));
    }

    /// Protects the directory from later attempts, because the rewind has changed the originals.
    void seal() throws IOException {
        DurableFiles.delete(directory.resolve(PENDING));
    }

    /// Sets a segment aside until [#returnCommonSegments]. The source must not have it, because `pg_rewind` would then write to it.
    void setAside(DataDirectory data, Path segment) throws IOException {
        Path place = placeForSegments(data);
        Path link = place.resolve(Disk.name(segment));
        try {
            DurableFiles.syncName(Files.createLink(link, segment));
        } catch (FileSystemException _) { // The directory is on another file system.
            checkRoom(place, Files.size(segment));
            Disk.copy(segment, link);
        }
    }

    /// The same for a file that has been restored from the archive under another name.
    void setAsideCopy(DataDirectory data, Path file, String name) throws IOException {
        Path place = placeForSegments(data);
        checkRoom(place, Files.size(file));
        Disk.fileIn(data.path()).applyTo(file);
        Disk.copy(file, place.resolve(name));
    }

    private Path placeForSegments(DataDirectory data) throws IOException {
        Path place = directory.resolve(SET_ASIDE);
        if (!Files.exists(place)) {
            Disk.createDirectory(place, data.path());
        }
        return place;
    }

    /// Returns the segments from before the divergence, and the others that were set aside, to `pg_wal`, from which `pg_rewind` removes what the source no longer has.
    /// Those that had not been archived get that status again.
    void returnCommonSegments(DataDirectory data) throws IOException {
        Path wal = data.path().resolve("pg_wal");
        Path place = directory.resolve(SET_ASIDE);
        try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.WAL_COPY)) {
            if (Files.exists(place)) {
                Disk.forEach(
                        place,
                        file -> {
                            step.noteActivity(file.hashCode());
                            if (SegmentNames.isSegment(file)) {
                                if (endOf(file) > divergence.offset()) {
                                    // It has come from the archive.
                                    new ArchiveStatus(data).exclude(Disk.name(file));
                                }
                                Disk.move(file, wal.resolve(Disk.name(file)));
                            }
                        });
                DurableFiles.sync(wal);
                Disk.remove(place);
            }
            Disk.forEach(
                    directory,
                    file -> {
                        step.noteActivity(file.hashCode());
                        String name = Disk.name(file);
                        if (SegmentNames.isSegment(file) && endOf(file) <= divergence.offset()) {
                            if (!Files.exists(wal.resolve(name))) {
                                Disk.copy(file, wal.resolve(name));
                            }
                            new ArchiveStatus(data).markReady(name);
                        }
                    });
        }
    }

    private static long endOf(Path segment) throws IOException {
        long size = Math.max(1, Files.size(segment));
        return (new SegmentNames(size).number(Disk.name(segment)) + 1) * size;
    }

    private static Optional<Path> pending(Path place, String prefix, String identity)
            throws IOException {
        for (Path directory : Disk.list(place)) {
            Path note = directory.resolve(PENDING);
            if (Disk.name(directory).startsWith(prefix)
                    && Files.exists(note)
                    && Files.readString(note).equals(identity)) {
                return Optional.of(directory);
            }
        }
        return Optional.empty();
    }

    private static void forEachFile(
            DataDirectory data, WalPosition divergence, Disk.Visitor visitor) throws IOException {
        Path wal = data.path().resolve("pg_wal");
        visitor.visit(data.path().resolve("global/pg_control"));
        Disk.forEach(
                wal,
                file -> {
                    String name = Disk.name(file);
                    if (name.endsWith(".history")
                            || Files.exists(wal.resolve("archive_status/" + name + READY))
                            || hasWalAfter(divergence, file)) {
                        visitor.visit(file);
                    }
                });
    }

    private static boolean hasWalAfter(WalPosition divergence, Path file) throws IOException {
        return SegmentNames.isSegment(file)
                && SegmentNames.timeline(Disk.name(file)) >= divergence.timeline()
                && WalFiles.segment(file)
                        .filter(it -> it.start() + it.size() > divergence.offset())
                        .isPresent();
    }

    private static void checkRoom(Path place, long bytes) throws IOException {
        long free = Files.getFileStore(place).getUsableSpace();
        if (free < bytes + Disk.RESERVE) {
            throw RewindRefusal.temporary(
                    "there is no room in " + place + " for a copy of its diverged WAL",
                    "make %d MB available there".formatted(((bytes + Disk.RESERVE) >> 20) + 1));
        }
    }
}
