package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.FileTrees;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.MountPoints;
import org.pgwatchdog.database.files.StorageLayout;

/// The database that a rebuild replaces.
///
/// A database is discarded by removing `pg_control`, without which PostgreSQL cannot start. A marker in `state_dir` then shows
/// that the remaining files may be deleted. It counts only while there is no `pg_control`, because an operator may restore
/// the server by hand.
public record OldDatabase(DataDirectory data, Path marker) {
    /// The name of `pg_control` while the files must not be used.
    public static final String HIDDEN_CONTROL = Transfer.CONTROL + ".pgwatchdog-unusable";

    /// These entries keep the version and the layout known until the new files arrive.
    private static final Set<String> SKELETON =
            Set.of(
                    "PG_VERSION",
                    "standby.signal",
                    StorageLayout.WAL,
                    StorageLayout.TABLESPACES,
                    Transfer.STATISTICS);

    /// What the new database needs to know about the old one.
    ///
    /// @param systemId empty if the directory was empty or damaged
    /// @param configured whether the host has its own configuration
    /// @param walTarget where the link `pg_wal` leads; empty if it is no link
    public record Facts(String systemId, boolean configured, String walTarget) {}

    public boolean isDiscarded() {
        return Files.exists(marker) && Files.notExists(data.path().resolve(Transfer.CONTROL));
    }

    public Facts facts() throws IOException {
        Path wal = data.path().resolve(StorageLayout.WAL);
        String walTarget = Files.isSymbolicLink(wal) ? Files.readSymbolicLink(wal).toString() : "";
        if (!Files.exists(marker)) {
            return new Facts(
                    systemId(), Files.exists(data.path().resolve("PG_VERSION")), walTarget);
        }
        List<String> lines = Files.readAllLines(marker);
        if (lines.size() < 3) {
            throw new IOException(marker + " is damaged, and must be removed");
        }
        return new Facts(
                lines.get(0),
                Boolean.parseBoolean(lines.get(1)),
                walTarget.isEmpty() ? lines.get(2) : walTarget);
    }

    /// A damaged database that was discarded is assumed to be the same, because no copy of its settings would remain.
    public boolean isSameDatabase(String systemId) throws IOException {
        Facts facts = facts();
        return facts.systemId().equals(systemId)
                || (facts.systemId().isEmpty() && facts.configured() && Files.exists(marker));
    }

    private String systemId() {
        try {
            return data.control().systemId();
        } catch (IOException _) {
            return ""; // The directory is empty or damaged.
        }
    }

    public int versionOr(int otherwise) {
        try {
            return data.version();
        } catch (IOException _) {
            return otherwise; // The directory is empty or damaged.
        }
    }

    /// Makes the stopped server unable to start. That is on the disk when this returns.
    public void discard() throws IOException {
        Facts facts = facts();
        Transfer.renameIfPresent(data.path(), Transfer.CONTROL, HIDDEN_CONTROL);
        try {
            // A server that starts from now on fails, because it reads pg_control after it has
            // written postmaster.pid.
            if (data.runs()) {
                throw new IOException("PostgreSQL has been started meanwhile");
            }
            Disk.note(
                    marker,
                    facts.systemId() + "\n" + facts.configured() + "\n" + facts.walTarget() + "\n");
        } catch (IOException e) {
            if (!Files.exists(marker)) {
                Transfer.renameIfPresent(data.path(), HIDDEN_CONTROL, Transfer.CONTROL);
            }
            throw e;
        }
        DurableFiles.delete(data.path().resolve(HIDDEN_CONTROL));
    }

    /// Removes the marker, because a new database is in place.
    public void forget() throws IOException {
        DurableFiles.delete(marker);
    }

    public FileTrees.Part wal() {
        return new FileTrees.Part(
                data.path().resolve(StorageLayout.WAL), Transfer.WAL_FILES.asMatchPredicate());
    }

    /// All its files except the skeleton. The host's files and those that earlier rebuilds have kept are not among them.
    ///
    /// @param version counts if the data directory does not show its own
    public List<FileTrees.Part> files(int version) throws IOException {
        Predicate<String> own = Transfer.tablespaceFiles(versionOr(version)).asMatchPredicate();
        List<FileTrees.Part> parts = new ArrayList<>(List.of(wal()));
        parts.add(
                new FileTrees.Part(
                        data.path(),
                        name -> HostFiles.isDatabase(Path.of(name)) && !SKELETON.contains(name)));
        Path tablespaces = data.path().resolve(StorageLayout.TABLESPACES);
        if (Files.isDirectory(tablespaces)) {
            Disk.forEach(tablespaces, link -> parts.add(new FileTrees.Part(link, own)));
        }
        return parts;
    }

    /// Removes what the deletion of its [#files] has left, except for mount points.
    public void removeSkeleton() throws IOException {
        for (String name : SKELETON) {
            if (!MountPoints.contains(data.path().resolve(name))) {
                Disk.remove(data.path().resolve(name));
            }
        }
    }
}
