package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;

/// A directory that holds the [HostFiles] while `pg_rewind` or a restore runs, which would overwrite or remove them. The files are
/// renamed if possible, so they keep their owner and mode, and their size does not matter. After a crash at any point, each
/// file is complete either here or in the data directory.
///
/// @param data the real path of the data directory
public record HostFileShelter(Path data, Path directory) {
    private static final String SUFFIX = ".host-files";

    /// While this file exists, all host files are here, and those in the data directory are the source's.
    private static final String COMPLETE = "pgwatchdog.complete";

    static HostFileShelter beside(Path data) {
        return new HostFileShelter(data, data.resolveSibling(Disk.name(data) + SUFFIX));
    }

    /// The shelter beside the data directory if that place is writable.
    ///
    /// @param fallback a path in the state directory, without the suffix
    public static HostFileShelter of(Path data, Path fallback) {
        return Files.isWritable(Objects.requireNonNull(data.getParent()))
                ? beside(data)
                : new HostFileShelter(data, Path.of(fallback + SUFFIX));
    }

    public boolean exists() {
        return Files.exists(directory);
    }

    /// Whether all host files are here.
    public boolean isComplete() {
        return Files.exists(directory.resolve(COMPLETE));
    }

    /// Moves the host's files out of the data directory.
    public void moveIn() throws IOException {
        Disk.createDirectory(directory, data);
        for (Path file : HostFiles.in(data)) {
            try {
                Disk.move(file, directory.resolve(Disk.name(file)));
            } catch (IOException e) {
                throw new FileAccess(data)
                        .refusal(file, "cannot be moved out of the way of pg_rewind", e);
            }
        }
        DurableFiles.sync(directory);
        DurableFiles.sync(data);
        Disk.store(data, directory.resolve(COMPLETE), "These files belong in " + data + ".\n");
    }

    /// Removes the source's files from the data directory and moves the host's back. Does nothing if there is no shelter.
    public void moveBack() throws IOException {
        if (!exists()) {
            return;
        }
        if (isComplete()) {
            for (Path file : HostFiles.in(data)) {
                Disk.remove(file);
            }
            DurableFiles.delete(directory.resolve(COMPLETE));
        }
        for (Path file : sheltered()) {
            Path home = data.resolve(Disk.name(file));
            Disk.remove(home);
            Disk.move(file, home);
        }
        DurableFiles.sync(data);
        Disk.remove(directory);
    }

    private List<Path> sheltered() throws IOException {
        return Disk.list(directory).stream()
                .filter(file -> !Disk.name(file).startsWith(COMPLETE))
                .filter(file -> !Disk.name(file).endsWith(Disk.PART))
                .toList();
    }
}
