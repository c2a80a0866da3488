package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// A new copy of the primary (`pg_basebackup`) for a data directory. Files that are there are never deleted: the copy is
/// made beside them, and when it is whole, they are renamed. Blocks.
final class BaseCopy {
    /// A source that vanishes ends it sooner.
    private static final Duration LIMIT = Duration.ofDays(7);

    private static final String SUFFIX = ".pgwatchdog-copy";

    /// With a slot, the WAL streamer of `pg_basebackup` reports a flush position and so confirms commits as a synchronous
    /// standby. The slot of the standby retains the WAL instead, and `pg_basebackup` fails if a segment is missing.
    private static final List<String> OPTIONS =
            List.of("--checkpoint=fast", "--wal-method=stream", "--no-slot", "--no-password");

    /// The server logs of the source, under their usual names.
    private static final List<String> LOGS = List.of("log", "pg_log", "current_logfiles");

    private final DataDirectory data;
    private final Path real;
    private final Path fresh;
    private final boolean isEmpty;
    private final HostFileShelter shelter;
    private Upstream upstream = Upstream.NONE;

    /// @throws IOException saying why no copy can take the place of this directory
    BaseCopy(DataDirectory data) throws IOException {
        this.data = data;
        if (!Files.exists(data.path())) {
            Path finished = data.path().resolveSibling(Disk.name(data.path()) + SUFFIX);
            if (new DataDirectory(finished).isMarkedStandby()) {
                // The host crashed between the two renames of an earlier copy.
                Files.move(finished, data.path(), StandardCopyOption.ATOMIC_MOVE);
            } else {
                Disk.directory(data.path());
            }
        }
        this.real = data.path().toRealPath();
        this.isEmpty = data.isEmpty();
        Path parent = Objects.requireNonNull(real.getParent());
        this.fresh = real.resolveSibling(real.getFileName() + SUFFIX);
        this.shelter = HostFileShelter.beside(real);
        if (!Files.isWritable(parent)
                || !Files.getFileStore(parent).equals(Files.getFileStore(real))) {
            throw new IOException(
                    "the base backup is written next to "
                            + real
                            + ", but "
                            + parent
                            + " is on another file system or cannot be written");
        }
        if (Files.isSymbolicLink(real.resolve("pg_wal"))) {
            throw new IOException(
                    real.resolve("pg_wal")
                            + " is a link, but a base backup would have its WAL in the data directory");
        }
    }

    /// Makes the copy. The server may run meanwhile.
    ///
    /// @param version the primary's
    /// @param databaseBytes its size
    void fetch(Upstream source, int version, long databaseBytes) throws IOException {
        upstream = source;
        PostgresPrograms programs = PostgresPrograms.of(installation(), version);
        Disk.remove(fresh);
        long bytes = databaseBytes;
        for (Path file : shelter.hostFiles()) {
            bytes += FileAccess.readableBytes(file);
        }
        long free = Files.getFileStore(real).getUsableSpace();
        if (free < bytes + bytes / 10) {
            throw new IOException(
                    "the base backup needs "
                            + (bytes >> 20)
                            + " MB plus 10%, but only "
                            + (free >> 20)
                            + " MB are free beside "
                            + real);
        }
        Disk.directory(fresh);
        Disk.ownLike(fresh, real, "rwx------");
        List<String> words = new ArrayList<>(OPTIONS);
        String conninfo = source.conninfo() + " application_name=pg_basebackup";
        words.addAll(List.of("-D", fresh.toString(), "-d", conninfo));
        try {
            String _ = programs.run("pg_basebackup", words, source.password(), LIMIT);
        } catch (IOException e) {
            Disk.remove(fresh);
            throw e;
        }
    }

    /// The directory whose `postmaster.opts` names the installation. An interrupted rewind has moved that file.
    private DataDirectory installation() {
        return Files.exists(shelter.directory().resolve("postmaster.opts"))
                ? new DataDirectory(shelter.directory())
                : data;
    }

    /// Puts the copy in the place of the data directory. The server must be stopped.
    ///
    /// @return where the old files are now; empty if there were none
    Optional<Path> install() throws IOException {
        DataDirectory copy = new DataDirectory(fresh);
        try {
            boolean sameDatabase = isSameDatabase(copy);
            takeHostFiles(sameDatabase);
            if (sameDatabase) {
                ConfirmedWal.carryOver(data, copy);
            }
            new StartOverrides(copy).removeAll();
            boolean _ = HostFiles.write(data, fresh, upstream);
            copy.markStandby();
        } catch (IOException e) {
            Disk.remove(fresh);
            throw e;
        }
        Path aside = real.resolveSibling(real.getFileName() + ".replaced-" + Disk.stamp());
        Optional<Path> old = isEmpty ? Optional.empty() : Optional.of(Files.move(real, aside));
        Files.move(fresh, real, StandardCopyOption.ATOMIC_MOVE);
        shelter.retireBeside(aside);
        Disk.sync(Objects.requireNonNull(real.getParent()));
        return old;
    }

    private boolean isSameDatabase(DataDirectory copy) throws IOException {
        String systemId = copy.control().systemId();
        try {
            return data.control().systemId().equals(systemId);
        } catch (IOException _) {
            return false; // The directory is empty or damaged.
        }
    }

    /// A host without a database keeps the configuration of the source, because it may have no other. A host that gets this
    /// database for the first time keeps the source's `postgresql.auto.conf`, which has the settings for replication.
    private void takeHostFiles(boolean sameDatabase) throws IOException {
        boolean configured = Files.exists(real.resolve("PG_VERSION")) || shelter.exists();
        Set<String> fromSource =
                sameDatabase ? Set.of() : Set.of(HostFiles.AUTO, StartOverrides.LIST);
        for (Path file : HostFiles.in(fresh)) {
            String name = Disk.name(file);
            if (configured ? !fromSource.contains(name) : LOGS.contains(name)) {
                Disk.remove(file);
            }
        }
        for (Path file : shelter.hostFiles()) {
            if (!fromSource.contains(Disk.name(file))) {
                Disk.copy(file, fresh.resolve(Disk.name(file)));
            }
        }
        if (configured) {
            Files.setPosixFilePermissions(fresh, Files.getPosixFilePermissions(real));
        }
    }
}
