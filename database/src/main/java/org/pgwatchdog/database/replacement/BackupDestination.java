package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.FreeSpace;
import org.pgwatchdog.database.files.MountPoints;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.rebuild.NoSpaceException;

/// Decides which directories of this host receive a base backup, and checks them before anything is copied.
///
/// @param old the directories that the host uses now
/// @param tablespaces those of the primary
public record BackupDestination(StorageLayout old, List<Tablespace> tablespaces) {
    /// The WAL and the tablespaces that the host already has stay where they are. Any other tablespace gets the same
    /// directory as on the primary.
    public StorageLayout layout() {
        SortedMap<String, Path> linked = new TreeMap<>(old.linked());
        linked.keySet().retainAll(Set.of(StorageLayout.WAL));
        for (Tablespace one : tablespaces) {
            linked.put(one.link(), old.linked().getOrDefault(one.link(), one.location()));
        }
        return new StorageLayout(old.data(), linked);
    }

    /// Creates the missing directories.
    ///
    /// @param version the major version of the primary
    /// @param replacesSameVersion whether the old files are of that version, too
    /// @throws IOException naming a directory that cannot be used
    public void prepare(int version, boolean replacesSameVersion) throws IOException {
        Set<Path> replaced = new HashSet<>();
        for (Path directory : old.directories()) {
            if (Files.exists(directory)) {
                checkWritable(directory, "the directory");
                replaced.add(directory.toRealPath());
            }
        }
        Set<Path> used = new HashSet<>(Set.of(old.data()));
        for (Map.Entry<String, Path> link : layout().linked().entrySet()) {
            Path directory = link.getValue();
            boolean isWal = link.getKey().equals(StorageLayout.WAL);
            String role = isWal ? "the WAL directory" : "the tablespace directory";
            if (!Files.exists(directory)) {
                create(directory, role);
            }
            checkWritable(directory, role);
            if (!used.add(directory.toRealPath())) {
                throw new IOException(
                        role + " " + directory + " is also needed for other files of this server");
            }
            if (!isWal && !(replacesSameVersion && replaced.contains(directory.toRealPath()))) {
                checkUnused(directory, Transfer.tablespaceFiles(version));
            }
        }
        Transfer.checkMovable(old.data());
    }

    private void create(Path directory, String role) throws IOException {
        try {
            Disk.createDirectory(directory, old.data());
        } catch (FileSystemException e) {
            throw new IOException(
                    "%s %s does not exist and cannot be created; create it with the owner %s"
                            .formatted(role, directory, owner()),
                    e);
        }
    }

    private void checkWritable(Path directory, String role) throws IOException {
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException(
                    "%s %s is not writable; it must be a directory that belongs to PostgreSQL's user"
                            .formatted(role, directory));
        }
    }

    /// Files to which the data directory has no link may belong to another server that is running on this host.
    private void checkUnused(Path directory, Pattern names) throws IOException {
        for (Path entry : Disk.list(directory)) {
            if (names.matcher(Disk.name(entry)).matches()) {
                throw new IOException(
                        "%s is needed for a tablespace, but has files that do not belong to %s; if no other server uses it, move it away"
                                .formatted(entry, old.data()));
            }
        }
    }

    private String owner() throws IOException {
        return Files.getOwner(old.data()).getName();
    }

    /// Checks that each file system has room for its part of the backup. The amount of WAL is not known in advance.
    ///
    /// @param databaseBytes the size of the primary's databases in all tablespaces
    public void checkSpace(long databaseBytes) throws IOException {
        Optional<String> shortage = shortage(databaseBytes, Map.of());
        if (shortage.isPresent()) {
            throw new NoSpaceException(shortage.get() + " are free");
        }
    }

    /// The same for the time after the old files have been deleted.
    ///
    /// @param freed their size, by [MountPoints#device]
    public void checkSpace(long databaseBytes, Map<Object, Long> freed) throws IOException {
        Optional<String> shortage = shortage(databaseBytes, freed);
        if (shortage.isPresent()) {
            throw new IOException(shortage.get() + " would be free without the old files");
        }
    }

    public boolean hasSpace(long databaseBytes) throws IOException {
        return shortage(databaseBytes, Map.of()).isEmpty();
    }

    private Optional<String> shortage(long databaseBytes, Map<Object, Long> freed)
            throws IOException {
        StorageLayout layout = layout();
        Map<Object, Long> needed = new HashMap<>();
        long rest = databaseBytes;
        for (Tablespace one : tablespaces) {
            Path directory = layout.linked().getOrDefault(one.link(), one.location());
            needed.merge(MountPoints.device(directory), withMargin(one.bytes()), Long::sum);
            rest -= one.bytes();
        }
        needed.merge(MountPoints.device(layout.data()), withMargin(Math.max(0, rest)), Long::sum);
        Path wal = layout.linked().getOrDefault(StorageLayout.WAL, layout.data());
        needed.merge(MountPoints.device(wal), Disk.RESERVE / 2, Long::sum);
        for (Path directory : layout.directories()) {
            Object device = MountPoints.device(directory);
            FileStore store = Files.getFileStore(directory);
            long bytes = needed.getOrDefault(device, 0L) + FreeSpace.reserve(store.getTotalSpace());
            long free = store.getUsableSpace() + freed.getOrDefault(device, 0L);
            if (free < bytes) {
                return Optional.of(
                        "the base backup needs %d MB on the file system of %s, but only %d MB"
                                .formatted(Math.ceilDiv(bytes, 1 << 20), directory, free >> 20));
            }
        }
        return Optional.empty();
    }

    private static long withMargin(long bytes) {
        return bytes + bytes / 10;
    }
}
