package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.MountPoints;
import org.pgwatchdog.database.files.StorageLayout;

/// Moves a stopped database cluster between two layouts on the same volumes. It renames the entries of each directory,
/// because the directories themselves may be mount points. An interrupted transfer is completed by running it again.
///
/// `pg_control` has another name from the first step to the last, so PostgreSQL starts in neither place meanwhile.
///
/// @param version the major version of the cluster; a tablespace directory may also have files of other versions
public record Transfer(StorageLayout from, StorageLayout to, Scope scope, int version) {
    public static final String CONTROL = "global/pg_control";
    private static final String HIDDEN_CONTROL = CONTROL + ".pgwatchdog-moving";

    /// These files are copied, so that both places remain recognizable as the data directory of a standby.
    private static final Set<String> COPIED = Set.of("PG_VERSION", "standby.signal");

    /// If this directory is a mount point, it stays in place. It has only temporary files.
    static final String STATISTICS = "pg_stat_tmp";

    static final Pattern WAL_FILES =
            Pattern.compile("[0-9A-F]{8}.*|archive_status|summaries|RECOVERY.*|xlogtemp.*");

    /// Which entries of the data directory are moved. The names are stored in the [SwapJournal].
    public enum Scope {
        DATABASE,
        /// Also `postgresql.auto.conf` and the list of its temporary lines.
        DATABASE_AND_SETTINGS,
        EVERYTHING
    }

    /// The pattern for the subdirectory that a cluster of this version has in the directory of a tablespace.
    static Pattern tablespaceFiles(int version) {
        return Pattern.compile("PG_" + version + "_\\d+");
    }

    /// Checks that the entries of a data directory can be renamed.
    public static void checkMovable(Path data) throws IOException {
        for (Path entry : Disk.list(data)) {
            String name = Disk.name(entry);
            if (!HostFiles.isDatabase(entry)
                    || !Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                continue;
            }
            if (!MountPoints.contains(entry)) {
                new FileAccess(data).checkWritable(entry);
            } else if (!name.equals(StorageLayout.WAL) && !name.equals(STATISTICS)) {
                throw new IOException(
                        entry + " is a mount point, which only pg_wal and pg_stat_tmp may be");
            }
        }
    }

    /// The first step of [#run]. From then on, PostgreSQL does not start in the old place.
    void hideControlFile() throws IOException {
        renameIfPresent(from.data(), CONTROL, HIDDEN_CONTROL);
    }

    /// Undoes [#hideControlFile].
    void restoreControlFile() throws IOException {
        renameIfPresent(from.data(), HIDDEN_CONTROL, CONTROL);
    }

    /// All changes are on the disk when this returns.
    void run() throws IOException {
        hideControlFile();
        for (Map.Entry<String, Path> link : from.linked().entrySet()) {
            boolean isWal = link.getKey().equals(StorageLayout.WAL);
            moveEntries(
                    link.getValue(),
                    Objects.requireNonNull(to.linked().get(link.getKey())),
                    isWal ? WAL_FILES : tablespaceFiles(version));
        }
        for (Path entry : Disk.list(from.data())) {
            Path target = to.data().resolve(Disk.name(entry));
            if (COPIED.contains(Disk.name(entry))) {
                Disk.copy(entry, target);
            } else if (isMoved(entry, target)) {
                Disk.move(entry, target);
            }
        }
        for (Map.Entry<String, Path> link : to.linked().entrySet()) {
            relink(link.getKey(), link.getValue());
        }
        DurableFiles.sync(to.data());
        DurableFiles.sync(from.data());
        renameIfPresent(to.data(), HIDDEN_CONTROL, CONTROL);
    }

    private static void moveEntries(Path source, Path target, Pattern names) throws IOException {
        Disk.forEach(
                source,
                entry -> {
                    if (names.matcher(Disk.name(entry)).matches()) {
                        Disk.move(entry, target.resolve(Disk.name(entry)));
                    }
                });
        DurableFiles.sync(target);
        DurableFiles.sync(source);
    }

    private boolean isMoved(Path entry, Path target) throws IOException {
        String name = Disk.name(entry);
        if (from.linked().containsKey(name)
                || (name.equals(STATISTICS)
                        && (MountPoints.contains(entry) || MountPoints.contains(target)))) {
            return false;
        }
        return switch (scope) {
            case DATABASE -> HostFiles.isDatabase(entry);
            case DATABASE_AND_SETTINGS ->
                    HostFiles.isDatabase(entry) || HostFiles.SETTINGS.contains(name);
            case EVERYTHING -> true;
        };
    }

    /// Points a link at the new place of its files. Otherwise two clusters would share a directory. The host's own `pg_wal`
    /// never moves, and a tablespace has no link if it was dropped during the base backup or by the rewind.
    private void relink(String name, Path target) throws IOException {
        Path link = to.data().resolve(name);
        boolean exists = Files.exists(link, LinkOption.NOFOLLOW_LINKS);
        if (name.equals(StorageLayout.WAL) ? exists : !exists) {
            return;
        }
        Path part = to.data().resolve("link" + Disk.PART);
        DurableFiles.delete(part);
        DurableFiles.createSymbolicLink(part, target);
        DurableFiles.rename(part, link);
    }

    public static void renameIfPresent(Path data, String name, String newName) throws IOException {
        if (Files.exists(data.resolve(name))) {
            DurableFiles.rename(data.resolve(name), data.resolve(newName));
        }
    }
}
