package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.FreeSpace;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.process.SuspendedServer;
import org.pgwatchdog.database.programs.DetachedProgram;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.programs.ServerSettings;
import org.pgwatchdog.database.rebuild.RebuildOptions;
import org.pgwatchdog.database.rebuild.ServerRebuild;
import org.pgwatchdog.database.replacement.BaseCopy;
import org.pgwatchdog.database.replacement.HostFileShelter;
import org.pgwatchdog.database.replacement.OldDatabase;
import org.pgwatchdog.database.replacement.Transfer;

/// Has the operator's command restore a backup into the data directory of a discarded database. The host's own files are in a
/// shelter meanwhile. Every step after the command can be repeated by a later process.
final class BackupRestore {
    private static final String PARAMETER = "replication_rebuild_command";
    private static final String RESTORE_COMMAND = "restore_command";
    private static final Pattern RESTORE_LINE = Pattern.compile("(?is)\\s*restore_command\\b.*");

    /// Backup tools wait for minutes before they repeat a request to an object store.
    private static final int STALL_FACTOR = 10;

    /// Hides `pg_control` until the result is verified, even if no daemon runs. Not every tool flushes its files.
    private static final String SCRIPT =
            """
            export PGDATA="$1"
            cd / && /bin/sh -c "$2"
            status=$?
            [ ! -e "$1/$3" ] || mv -f "$1/$3" "$1/$4" || exit
            [ "$status" = 0 ] || exit "$status"
            for directory in "$1" "$1/pg_wal" "$1"/pg_tblspc/*; do
                [ ! -d "$directory" ] || sync -f "$directory" || exit
            done
            """;

    private final LocalServer server;
    private final DataDirectory data;
    private final OldDatabase old;
    private final RebuildOptions options;

    /// While this file exists, `primary-fence.sh` refuses to start the server. A command may write `pg_control` before other files.
    private final Path marker;

    BackupRestore(LocalServer server, OldDatabase old, RebuildOptions options) {
        this.server = server;
        this.data = server.data();
        this.old = old;
        this.options = options;
        this.marker = server.stateFile(".restoring");
    }

    boolean isUnfinished() {
        return Files.exists(marker);
    }

    /// Checks what can be known before the database is discarded.
    void check() throws IOException {
        if (options.command().isEmpty()) {
            throw new IOException(PARAMETER + " is not set");
        }
        Transfer.checkMovable(data.path());
        data.removeEmptyLostAndFound();
        List<Path> foreign = StorageLayout.of(data.path()).foreignLostAndFound();
        if (!foreign.isEmpty()) {
            throw new IOException(
                    "the restore could fail on "
                            + foreign.getFirst()
                            + "; move the files in it away");
        }
        for (Path directory : data.directories()) {
            Path copies = directory.resolve(StorageLayout.COPIES);
            if (Files.exists(copies) && !Disk.list(copies).isEmpty()) {
                throw new IOException(
                        "the restore could delete the files that an earlier rebuild has kept in "
                                + copies
                                + "; move or remove them");
            }
        }
    }

    /// @param emptied whether the old files have been deleted, so that the command expects an empty directory
    void start(PostgresPrograms programs, boolean emptied) throws IOException {
        server.program().leaveIfDetached();
        Disk.note(marker, data.realPath() + "\n");
        server.program().begin(DetachedProgram.Purpose.RESTORE, Map.of());
        shelter().moveIn();
        if (emptied) {
            old.removeSkeleton();
        }
        DurableFiles.delete(data.path().resolve("postmaster.pid"));
        DurableFiles.delete(data.path().resolve("standby.signal"));
        if (Files.isSymbolicLink(wal())) {
            DurableFiles.delete(wal());
        }
        List<String> words =
                List.of(
                        "-c",
                        SCRIPT,
                        PARAMETER,
                        data.path().toAbsolutePath().toString(),
                        options.command(),
                        Transfer.CONTROL,
                        OldDatabase.HIDDEN_CONTROL);
        server.program().launch(programs, "/bin/sh", words, "");
    }

    /// Waits for the command, verifies its result, and makes that a standby with the configuration of this host.
    void complete(ServerRebuild.Supervision supervision) throws IOException {
        try (LongStep step =
                LongStep.begin(
                        data.path(),
                        LongStep.Kind.RESTORE,
                        options.stallLimit().multipliedBy(STALL_FACTOR))) {
            CommandOutcome outcome = server.program().await(step, this::checkSpace);
            Rebuilder.requireSuccess(PARAMETER, outcome, step);
        }
        if (data.runs()) {
            throw new IOException(PARAMETER + " must not start PostgreSQL");
        }
        linkWal();
        data.markStandby();
        DurableFiles.delete(data.path().resolve("recovery.signal"));
        Upstream upstream = verify(supervision);
        installHostFiles();
        boolean _ = HostFiles.write(data, data.path(), upstream);
        DurableFiles.delete(marker);
    }

    /// The command creates the links to the tablespaces, so they are read each time.
    private void checkSpace() throws IOException {
        try {
            new FreeSpace(data.directories()).check();
        } catch (NoSuchFileException _) {
            // The command is replacing a directory.
        }
    }

    private Upstream verify(ServerRebuild.Supervision supervision) throws IOException {
        Transfer.renameIfPresent(data.path(), OldDatabase.HIDDEN_CONTROL, Transfer.CONTROL);
        if (!Files.exists(data.path().resolve(Transfer.CONTROL))) {
            throw new IOException(PARAMETER + " has restored no database into " + data.path());
        }
        String systemId = data.control().systemId();
        StoredWal wal = server.storedWal();
        Transfer.renameIfPresent(data.path(), Transfer.CONTROL, OldDatabase.HIDDEN_CONTROL);
        Upstream upstream = Rebuilder.awaitAcceptance(server, supervision, systemId, wal);
        Transfer.renameIfPresent(data.path(), OldDatabase.HIDDEN_CONTROL, Transfer.CONTROL);
        return upstream;
    }

    /// A host without a `restore_command` gets the one that the backup tool has written, because the server needs the archive.
    private void installHostFiles() throws IOException {
        Path auto = data.path().resolve(HostFiles.AUTO);
        List<String> restoreLines = List.of();
        HostFileShelter shelter = shelter();
        if (shelter.isComplete()) {
            new StartOverrides(data).removeAll();
            if (Files.exists(auto)) {
                restoreLines =
                        Files.readAllLines(auto, StandardCharsets.ISO_8859_1).stream()
                                .filter(RESTORE_LINE.asMatchPredicate())
                                .toList();
            }
            OldDatabase.Facts facts = old.facts();
            boolean sameDatabase = old.isSameDatabase(data.control().systemId());
            for (Path file : HostFiles.in(data.path())) {
                if (BaseCopy.isTakenFromSource(
                        file, shelter.directory(), facts.configured(), sameDatabase)) {
                    Disk.copy(file, shelter.directory().resolve(Disk.name(file)));
                }
            }
        }
        shelter.moveBack();
        new StartOverrides(data).removeAll();
        if (!restoreLines.isEmpty() && !hasRestoreCommand()) {
            boolean _ = HostFiles.replaceLines(data.path(), RESTORE_LINE, restoreLines);
        }
    }

    private boolean hasRestoreCommand() {
        try {
            return !new ServerSettings(data).value(RESTORE_COMMAND).isEmpty();
        } catch (IOException _) {
            return false; // The start reports the error in the configuration.
        }
    }

    /// Keeps the result of a failed command from being started, and returns the host's files. The command must have ended.
    void abort() throws IOException {
        if (!isUnfinished()) {
            return;
        }
        if (!Files.exists(data.path())) {
            Disk.createDataDirectory(data.path());
        }
        SuspendedServer.killRemnants(data);
        DurableFiles.delete(data.path().resolve(Transfer.CONTROL));
        shelter().moveBack();
        linkWal();
        DurableFiles.delete(marker);
    }

    /// Returns the WAL to its volume, unless the command has created a link itself.
    private void linkWal() throws IOException {
        String target = old.facts().walTarget();
        if (target.isEmpty() || Files.isSymbolicLink(wal())) {
            return;
        }
        Path volume = data.realPath().resolve(target);
        if (Files.exists(wal())) {
            Disk.forEach(wal(), file -> Disk.copy(file, volume.resolve(Disk.name(file))));
            Disk.remove(wal());
        }
        DurableFiles.createSymbolicLink(wal(), Path.of(target));
    }

    private Path wal() {
        return data.path().resolve(StorageLayout.WAL);
    }

    private HostFileShelter shelter() throws IOException {
        return HostFileShelter.of(data.realPath(), marker);
    }
}
