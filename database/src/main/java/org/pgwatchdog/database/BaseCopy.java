package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pgwatchdog.command.files.DurableFiles;

/// Replaces the database in a data directory by a base backup of the primary. The old files are never deleted: the backup
/// is written to other directories on the same volumes, and when it is complete, the two are swapped. Blocks.
final class BaseCopy {
    private static final String STAGED = "pgwatchdog-copy";

    /// The server logs of the source, under their usual names.
    private static final List<String> LOGS = List.of("log", "pg_log", "current_logfiles");

    /// A partly deleted directory may lack these files, although it still has `PG_VERSION`.
    private static final List<String> REQUIRED =
            List.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf");

    private final DataDirectory data;
    private final Upstream upstream;
    private final int version;
    private final PostgresPrograms programs;
    private final BackupDestination destination;
    private final StorageLayout staged;

    /// Asks the primary for its tablespaces. No swap may be pending.
    ///
    /// @param version the major version of the primary
    BaseCopy(DataDirectory data, Upstream upstream, int version) throws IOException {
        this.data = data;
        this.upstream = upstream;
        this.version = version;
        this.programs = PostgresPrograms.of(data, version);
        StorageLayout old = StorageLayout.of(data.path());
        this.destination = new BackupDestination(old, tablespaces(old));
        this.staged = destination.layout().alongside(STAGED);
    }

    /// A host without tablespaces needs only the replication login. `pg_basebackup` then writes any tablespace directly to
    /// its location, which must be empty.
    private List<Tablespace> tablespaces(StorageLayout old) throws IOException {
        try {
            return Tablespace.withSizes(upstream, programs);
        } catch (IOException e) {
            if (Set.of(StorageLayout.WAL).containsAll(old.linked().keySet())) {
                return List.of();
            }
            throw new IOException("could not list the primary's tablespaces: " + e.getMessage(), e);
        }
    }

    /// Takes the backup. The server may run meanwhile.
    ///
    /// @param databaseBytes the size of the primary's databases
    void fetch(PgBasebackup program, long databaseBytes) throws IOException {
        destination.prepare(version, oldVersion() == version);
        discard();
        destination.checkSpace(databaseBytes);
        staged.createFor(data.path());
        program.run(programs, upstream, destination.tablespaces(), staged);
    }

    /// Frees the space of a backup that has failed. An error in doing so must not hide that failure.
    void discardAfter(IOException failure) {
        try {
            discard();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /// Removes the backup, unless a pending swap needs it.
    private void discard() throws IOException {
        SwapJournal journal = new SwapJournal(data);
        if (journal.pending().isEmpty()) {
            journal.forget();
            staged.remove();
        }
    }

    /// Prepares the backup for this host, and begins the swap, which [#finish] completes. The server must be stopped.
    void beginSwap() throws IOException {
        DataDirectory copy = new DataDirectory(staged.data());
        boolean sameDatabase = isSameDatabase(copy);
        selectHostFiles(sameDatabase);
        if (sameDatabase) {
            ConfirmedWal.carryOver(data, copy);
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
                        new Transfer(old, kept, Transfer.Scope.DATABASE_AND_SETTINGS, oldVersion()),
                        new Transfer(
                                staged, destination.layout(), Transfer.Scope.EVERYTHING, version));
    }

    /// Completes the pending swap of a base backup, which an earlier process may have begun.
    ///
    /// @return the data directory that has the old files; empty if there were none
    static Optional<Path> finish(DataDirectory data) throws IOException {
        StorageLayout kept = new SwapJournal(data).finish().out().to();
        for (Path directory : kept.directories()) {
            if (Files.isDirectory(directory)
                    && !Disk.list(directory).stream().allMatch(Files::isSymbolicLink)) {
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

    private int oldVersion() {
        try {
            return data.version();
        } catch (IOException _) {
            return version; // The directory is empty or damaged.
        }
    }

    private boolean isSameDatabase(DataDirectory copy) throws IOException {
        String systemId = copy.control().systemId();
        try {
            return data.control().systemId().equals(systemId);
        } catch (IOException _) {
            return false; // The directory is empty or damaged.
        }
    }

    /// Leaves only those host files in the backup that are to be installed. The host's own files stay in place.
    ///
    /// A host without a database gets the configuration of the source, because it may have no other. A host that gets this
    /// database for the first time gets the source's `postgresql.auto.conf`, which has the settings for replication.
    private void selectHostFiles(boolean sameDatabase) throws IOException {
        boolean configured = Files.exists(data.path().resolve("PG_VERSION"));
        for (Path file : Disk.list(staged.data())) {
            if (!HostFiles.isDatabase(file) && !isTakenFromSource(file, configured, sameDatabase)) {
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

    private boolean isTakenFromSource(Path file, boolean configured, boolean sameDatabase) {
        String name = Disk.name(file);
        if (HostFiles.SETTINGS.contains(name)) {
            return !sameDatabase;
        }
        return (!configured || REQUIRED.contains(name))
                && !LOGS.contains(name)
                && !name.equals(SwapJournal.FILE)
                && !StorageLayout.staysOnVolume(file)
                && !Files.exists(data.path().resolve(name), LinkOption.NOFOLLOW_LINKS);
    }
}
