package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.Timeline;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.FileTrees;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.wal.ConfirmedWal;
import org.pgwatchdog.database.wal.WalFiles;

/// Replaces the database in a data directory by a base backup of the primary. The backup is written to other directories on the
/// same volumes, and when it is complete, the two are swapped. Blocks.
public final class BaseCopy {
    private static final String STAGED = "pgwatchdog-copy";

    /// The server logs of the source, under their usual names.
    private static final List<String> LOGS = List.of("log", "pg_log", "current_logfiles");

    /// A partly deleted directory may lack these files, although it still has `PG_VERSION`.
    private static final List<String> REQUIRED =
            List.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf");

    private static final String VERSION = "version";
    private static final String DATA = "data";

    private final OldDatabase replaced;
    private final DataDirectory data;
    private final int version;
    private final StorageLayout destination;
    private final StorageLayout staged;

    /// @param version the major version of the primary
    /// @param destination where the new files are after the swap
    public BaseCopy(OldDatabase replaced, int version, StorageLayout destination)
            throws IOException {
        this.replaced = replaced;
        this.data = replaced.data();
        this.version = version;
        this.destination = destination;
        this.staged = destination.alongside(STAGED);
    }

    /// What a later process needs for [#ofNotes].
    public Map<String, String> notes() {
        Map<String, String> notes = new TreeMap<>();
        destination.linked().forEach((name, directory) -> notes.put(name, directory.toString()));
        notes.put(VERSION, Integer.toString(version));
        notes.put(DATA, destination.data().toString());
        return notes;
    }

    public static BaseCopy ofNotes(OldDatabase replaced, Map<String, String> notes)
            throws IOException {
        Path real = replaced.data().realPath();
        String version = notes.getOrDefault(VERSION, "");
        if (!version.matches("\\d{1,4}") || !real.toString().equals(notes.get(DATA))) {
            throw new IOException("the base backup was not begun for " + real);
        }
        SortedMap<String, Path> linked = new TreeMap<>();
        notes.forEach((name, directory) -> {
            if (name.equals(StorageLayout.WAL) || name.startsWith(StorageLayout.TABLESPACES)) {
                linked.put(name, Path.of(directory));
            }
        });
        return new BaseCopy(replaced, Integer.parseInt(version), new StorageLayout(real, linked));
    }

    public StorageLayout destination() {
        return destination;
    }

    /// The directories to which the backup is written.
    public StorageLayout staged() {
        return staged;
    }

    /// Removes the backup, unless a pending swap needs it.
    public void remove(FileTrees trees) throws IOException {
        SwapJournal journal = new SwapJournal(data);
        if (journal.pending().isEmpty()) {
            journal.forget();
            trees.remove(staged);
        }
    }

    /// Prepares the backup for this host, and begins the swap, which [#finish] completes. The server must be stopped.
    ///
    /// @param resumed whether the backup may have ended long ago, while no daemon was running
    public void beginSwap(Upstream upstream, boolean resumed) throws IOException {
        DataDirectory copy = new DataDirectory(staged.data());
        OldDatabase.Facts facts = replaced.facts();
        boolean sameDatabase = replaced.isSameDatabase(copy.control().systemId());
        selectHostFiles(facts.configured(), sameDatabase);
        if (sameDatabase) {
            ConfirmedWal.carryOver(data, copy);
            if (resumed && lacksWalOfServer(copy)) {
                throw new IOException(
                        "the server has later WAL than the base backup, which is out of date");
            }
        }
        new StartOverrides(copy).removeAll();
        boolean _ = HostFiles.write(data, copy.path(), upstream);
        copy.markStandby();
        StorageLayout old = currentLayout();
        StorageLayout kept = old.alongside("replaced-" + Disk.stamp());
        kept.createFor(data.path());
        for (Path file : HostFiles.in(old.data())) {
            if (Disk.name(file).endsWith(".conf")
                    && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                    && Files.isReadable(file)) {
                Disk.copy(file, kept.data().resolve(Disk.name(file)));
            }
        }
        new SwapJournal(data)
                .begin(
                        SwapJournal.Purpose.BASE_BACKUP,
                        new Transfer(
                                old,
                                kept,
                                Transfer.Scope.DATABASE_AND_SETTINGS,
                                replaced.versionOr(version)),
                        new Transfer(staged, destination, Transfer.Scope.EVERYTHING, version));
    }

    private boolean lacksWalOfServer(DataDirectory copy) throws IOException {
        int timeline = Timeline.newest(copy.path());
        return Files.isReadable(data.path().resolve(StorageLayout.WAL))
                && new WalFiles(data).end(timeline).orElse(0)
                        > new WalFiles(copy).end(timeline).orElse(0);
    }

    /// Completes the pending swap of a base backup, which an earlier process may have begun.
    ///
    /// @param discarded whether the old database was discarded, so that nothing of it is kept
    /// @return the data directory that has the old files; empty if there were none
    public static Optional<Path> finish(DataDirectory data, boolean discarded) throws IOException {
        StorageLayout kept = new SwapJournal(data).finish().out().to();
        for (Path directory : kept.directories()) {
            if (!discarded
                    && Files.isDirectory(directory)
                    && !Disk.allMatch(directory, Files::isSymbolicLink)) {
                return Optional.of(kept.data());
            }
        }
        kept.remove();
        return Optional.empty();
    }

    /// The old server may have created or dropped a tablespace during the backup. A missing directory has nothing to keep.
    private StorageLayout currentLayout() throws IOException {
        StorageLayout now = StorageLayout.of(data.path());
        SortedMap<String, Path> present = new TreeMap<>(now.linked());
        present.values().removeIf(directory -> !Files.isDirectory(directory));
        return new StorageLayout(now.data(), present);
    }

    /// Leaves only those host files in the backup that are to be installed. The host's own files stay in place.
    ///
    /// A host without a database gets the configuration of the source, because it may have no other. A host that gets this
    /// database for the first time gets the source's `postgresql.auto.conf`, which has the settings for replication.
    private void selectHostFiles(boolean configured, boolean sameDatabase) throws IOException {
        for (Path file : Disk.list(staged.data())) {
            if (!HostFiles.isDatabase(file)
                    && !isTakenFromSource(file, data.path(), configured, sameDatabase)) {
                Disk.remove(file);
            }
        }
        for (String name : HostFiles.SETTINGS) {
            if (sameDatabase && Files.exists(data.path().resolve(name))) {
                Disk.copy(data.path().resolve(name).toRealPath(), staged.data().resolve(name));
            }
        }
        if (!configured) {
            // PostgreSQL refuses the mode that the root of a new file system has. pg_basebackup has
            // given the subdirectories the group access of the source.
            int mode = Disk.directoryMode(staged.data().resolve("global"));
            DurableFiles.setMode(staged.data(), mode);
            DurableFiles.setMode(data.path(), mode);
        }
    }

    /// Whether a host file in a backup is installed.
    ///
    /// @param own the directory that has the files of this host
    public static boolean isTakenFromSource(
            Path file, Path own, boolean configured, boolean sameDatabase) {
        String name = Disk.name(file);
        if (HostFiles.SETTINGS.contains(name)) {
            return !sameDatabase;
        }
        return (!configured || REQUIRED.contains(name))
                && !LOGS.contains(name)
                && !name.equals(SwapJournal.FILE)
                && !StorageLayout.staysOnVolume(file)
                && !Files.exists(own.resolve(name), LinkOption.NOFOLLOW_LINKS);
    }
}
