package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.command.files.DurableFiles;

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
        Set<Path> files = files(data, divergence);
        long bytes = 0;
        long present = 0;
        for (Path file : files) {
            bytes += Files.size(file);
            present += Files.exists(directory.resolve(Disk.name(file))) ? Files.size(file) : 0;
        }
        checkRoom(place, bytes - present);
        if (!Files.exists(directory.resolve(PENDING))) {
            Disk.createDirectory(directory, real);
            Disk.store(real, directory.resolve(PENDING), identity);
        }
        for (Path file : files) {
            Path copy = directory.resolve(Disk.name(file));
            if (!Files.exists(copy) || Files.mismatch(file, copy) >= 0) {
                Disk.copy(file.toRealPath(), copy);
            }
        }
        long timeline = ControlData.of(data).position().timeline();
        long end = new WalFiles(data).end(timeline).orElse(divergence.offset());
        Disk.store(
                real,
                directory.resolve("README"),
                readme(real, divergence, new WalPosition(timeline, end), directory));
        return new DivergedWal(
                directory, divergence, Math.max(0, end - divergence.offset()), bytes);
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

    /// Protects the directory from later attempts, because the rewind has changed the originals.
    void seal() throws IOException {
        DurableFiles.delete(directory.resolve(PENDING));
    }

    /// Copies unarchived segments from before the divergence back into `pg_wal`. Recovery begins at the last common
    /// checkpoint, but `pg_rewind` may remove a segment that the source no longer has.
    void returnCommonSegments(DataDirectory data) throws IOException {
        for (Path file : Disk.list(directory)) {
            String name = Disk.name(file);
            Path original = data.path().resolve("pg_wal").resolve(name);
            if (name.matches("[0-9A-F]{24}") && !Files.exists(original)) {
                long end =
                        (Long.parseLong(name.substring(8, 16), 16) << 32)
                                + (Long.parseLong(name.substring(16), 16) + 1) * Files.size(file);
                if (end <= divergence.offset()) {
                    Disk.copy(file, original);
                }
            }
        }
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

    private static Set<Path> files(DataDirectory data, WalPosition divergence) throws IOException {
        Path wal = data.path().resolve("pg_wal");
        Set<Path> files = new TreeSet<>(List.of(data.path().resolve("global/pg_control")));
        int newest = Timeline.newest(data.path());
        if (newest == 0) {
            throw new IOException("could not read " + wal);
        }
        for (long timeline = divergence.timeline(); timeline <= newest; timeline++) {
            new WalFiles(data)
                    .segments(timeline).stream()
                            .filter(segment ->
                                    segment.start() + segment.size() > divergence.offset())
                            .forEach(segment -> files.add(segment.file()));
        }
        for (Path file : Disk.list(wal)) {
            String name = Disk.name(file);
            if (name.endsWith(".history")
                    || Files.exists(wal.resolve("archive_status/" + name + READY))) {
                files.add(file);
            }
        }
        return files;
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
