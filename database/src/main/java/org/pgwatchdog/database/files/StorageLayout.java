package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pgwatchdog.command.files.DurableFiles;

/// The directories that hold one database cluster. Each of them may be on a file system of its own.
///
/// @param data the real path of the data directory
/// @param linked the other directories, by their names in the data directory: `pg_tblspc/OID` for each tablespace, and
///     `pg_wal` if that is a symbolic link or a mount point
public record StorageLayout(Path data, SortedMap<String, Path> linked) {
    public static final String WAL = "pg_wal";
    public static final String TABLESPACES = "pg_tblspc";

    /// The subdirectory for files that must stay on a volume although they are not part of the database.
    public static final String COPIES = "pgwatchdog.copies";

    /// `pg_basebackup` and `pg_rewind` do not copy a directory with this prefix from their source. `pg_rewind` recognizes it
    /// only below the top level, which is one reason for [#COPIES].
    private static final String EXCLUDED = "pgsql_tmp.";

    private static final String LOST_AND_FOUND = "lost+found";

    /// Reads the layout of an existing directory. The target of a link may be missing.
    public static StorageLayout of(Path dataDirectory) throws IOException {
        Path data = dataDirectory.toRealPath();
        SortedMap<String, Path> linked = new TreeMap<>();
        Path wal = data.resolve(WAL);
        if (Files.isSymbolicLink(wal)) {
            linked.put(WAL, target(wal));
        } else if (MountPoints.contains(wal)) {
            linked.put(WAL, wal);
        }
        if (Files.isDirectory(data.resolve(TABLESPACES))) {
            for (Path link : Disk.list(data.resolve(TABLESPACES))) {
                if (Files.isSymbolicLink(link)) {
                    linked.put(TABLESPACES + "/" + Disk.name(link), target(link));
                }
            }
        }
        return new StorageLayout(data, linked);
    }

    private static Path target(Path link) throws IOException {
        Path target = Files.readSymbolicLink(link);
        return target.isAbsolute() ? target : link.resolveSibling(target).normalize();
    }

    /// Whether an entry of one of the directories belongs to the volume, and so is never moved or removed.
    public static boolean staysOnVolume(Path entry) {
        return Disk.name(entry).equals(COPIES) || Disk.name(entry).equals(LOST_AND_FOUND);
    }

    public boolean hasTablespaces() {
        return linked.keySet().stream().anyMatch(name -> !name.equals(WAL));
    }

    /// All directories, beginning with the data directory.
    public List<Path> directories() {
        List<Path> all = new ArrayList<>(List.of(data));
        all.addAll(linked.values());
        return all;
    }

    /// The place for a second cluster whose files can be exchanged with those of this one by renaming them. Its data
    /// directory is beside this one if possible. All other directories are inside their counterparts.
    public StorageLayout alongside(String suffix) throws IOException {
        boolean beside =
                Files.isWritable(Objects.requireNonNull(data.getParent()))
                        && !MountPoints.contains(data);
        SortedMap<String, Path> others = new TreeMap<>();
        linked.forEach((name, directory) -> others.put(name, inside(directory, suffix)));
        return new StorageLayout(
                beside ? data.resolveSibling(Disk.name(data) + "." + suffix) : inside(data, suffix),
                others);
    }

    private static Path inside(Path directory, String suffix) {
        return directory.resolve(COPIES).resolve(EXCLUDED + suffix);
    }

    /// Creates the directories of a layout that [#alongside] has returned. They must not exist.
    public void createFor(Path owned) throws IOException {
        for (Path directory : directories()) {
            Path parent = Objects.requireNonNull(directory.getParent());
            if (!Files.exists(parent)) {
                Disk.createDirectory(parent, owned);
            }
            Disk.createDirectory(directory, owned);
        }
    }

    /// Removes the directories of a layout that [#alongside] has returned, with their contents.
    public void remove() throws IOException {
        for (Path directory : directories()) {
            Disk.remove(directory);
            Path parent = Objects.requireNonNull(directory.getParent());
            if (Disk.name(parent).equals(COPIES)) {
                removeIfEmpty(parent);
            }
        }
    }

    /// Whether a directory has entries that `pg_rewind` must not see, because it would remove them or fail on them.
    public boolean hasVolumeFiles() throws IOException {
        for (Path directory : directories()) {
            Path copies = directory.resolve(COPIES);
            if (Files.exists(directory.resolve(LOST_AND_FOUND))
                    || (Files.exists(copies) && !Disk.list(copies).isEmpty())) {
                return true;
            }
        }
        return false;
    }

    /// Removes each `lost+found` that is empty and belongs to another user than the data directory.
    public void removeEmptyLostAndFound() throws IOException {
        for (Path found : foreignLostAndFound()) {
            removeIfEmpty(found);
        }
    }

    /// The directories `lost+found` that do not belong to the user of PostgreSQL.
    public List<Path> foreignLostAndFound() throws IOException {
        List<Path> foreign = new ArrayList<>();
        for (Path directory : directories()) {
            Path found = directory.resolve(LOST_AND_FOUND);
            if (Files.isDirectory(found, LinkOption.NOFOLLOW_LINKS)
                    && !Files.getOwner(found).equals(Files.getOwner(data))) {
                foreign.add(found);
            }
        }
        return foreign;
    }

    private static void removeIfEmpty(Path directory) throws IOException {
        try {
            DurableFiles.delete(directory);
        } catch (DirectoryNotEmptyException _) {
            // Trying is the only test that needs no permission to read the directory.
        }
    }
}
