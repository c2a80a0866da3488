package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.shell.ShellWord;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StorageLayout;

/// Finds files whose permissions would stop a rewind or a base backup half way. The dry run of `pg_rewind` does not find
/// them, because it opens no file for writing.
public final class FileAccess {
    private final Path data;
    private final PosixFileAttributes server;

    /// @param data the real path of the data directory
    public FileAccess(Path data) throws IOException {
        this.data = data;
        this.server = Disk.attributes(data);
    }

    /// Makes the database's files writable for their owner, including those in tablespaces and behind a link `pg_wal`.
    ///
    /// @throws RewindRefusal naming a file that stays unwritable
    public void makeDatabaseWritable(LongStep step) throws IOException {
        for (Path entry : Disk.list(data, HostFiles::isDatabase)) {
            makeWritable(entry, step);
        }
    }

    private void makeWritable(Path file, LongStep step) throws IOException {
        step.noteActivity(file.hashCode());
        PosixFileAttributes found = Disk.attributes(file);
        if (found.isSymbolicLink()) {
            // These are the only links that pg_rewind follows.
            if (file.equals(data.resolve("pg_wal"))
                    || data.resolve("pg_tblspc").equals(file.getParent())) {
                makeWritable(file.toRealPath(), step);
            }
            return;
        }
        boolean owned = found.owner().equals(server.owner());
        if (owned) {
            Disk.permit(file, found.isDirectory() ? "rwx------" : "rw-------");
        }
        if (!(owned || isShared(found)) || !Files.isWritable(file)) {
            throw denied(file, "cannot be written by " + server.owner().getName());
        }
        if (found.isDirectory()) {
            Disk.forEach(
                    file,
                    entry -> {
                        if (!StorageLayout.staysOnVolume(entry)) {
                            makeWritable(entry, step);
                        }
                    });
        }
    }

    /// The mode decides, because this process may be root's while `pg_rewind` never is.
    private boolean isShared(PosixFileAttributes file) {
        return file.permissions()
                .contains(
                        file.group().equals(server.group())
                                ? PosixFilePermission.GROUP_WRITE
                                : PosixFilePermission.OTHERS_WRITE);
    }

    /// Checks the directory of a tablespace that only the source has. `pg_rewind` links to it without looking at it.
    public void checkNewTablespace(Path location) throws IOException {
        if (!Files.isDirectory(location)
                || !Files.getOwner(location).equals(server.owner())
                || !Files.isWritable(location)
                || !Disk.allMatch(location, StorageLayout::staysOnVolume)) {
            throw RewindRefusal.temporary(
                    "the primary has a new tablespace in " + location,
                    "make that an empty directory of "
                            + server.owner().getName()
                            + " on this host");
        }
    }

    /// Checks that this process may change a directory, which renaming it requires.
    void checkWritable(Path directory) throws IOException {
        if (!Files.isWritable(directory)) {
            throw denied(directory, "cannot be written by " + server.owner().getName());
        }
    }

    /// The refusal for a file on which an operation has failed.
    public RewindRefusal refusal(Path file, String problem, IOException cause) throws IOException {
        if (cause instanceof AccessDeniedException) {
            return denied(file, problem);
        }
        return refusal(
                file,
                cause instanceof FileSystemException system && system.getReason() != null
                        ? problem + " (" + system.getReason() + ")"
                        : problem);
    }

    /// Advises `chown` if the file belongs to another user. With `-R`, that command follows no symbolic link.
    private RewindRefusal denied(Path file, String problem) throws IOException {
        if (Disk.attributes(file).owner().equals(server.owner())) {
            return refusal(file, problem);
        }
        return RewindRefusal.foreignFile(
                describe(file, problem),
                "run as root: chown -R "
                        + server.owner().getName()
                        + " "
                        + ShellWord.quoted(file.toString()));
    }

    private static RewindRefusal refusal(Path file, String problem) throws IOException {
        return RewindRefusal.temporary(
                describe(file, problem),
                "change its owner or mode, or move it out of the data directory");
    }

    private static String describe(Path file, String problem) throws IOException {
        return file
                + ", which belongs to "
                + Disk.attributes(file).owner().getName()
                + ", "
                + problem;
    }
}
