package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pgwatchdog.database.rebuild.NoSpaceException;

/// Keeps a rebuild from filling a file system, which the old server and `state_dir` may share.
public final class FreeSpace {
    private static final long RESERVE_MIN = Disk.RESERVE / 2;

    /// The space is checked about once a second, and a fast disk writes this much in that time.
    private static final long RESERVE_MAX = 1L << 30;

    private final Map<Path, FileStore> stores = new TreeMap<>();

    public FreeSpace(List<Path> directories) throws IOException {
        for (Path directory : directories) {
            stores.put(directory, Files.getFileStore(Disk.nearest(directory)));
        }
    }

    /// The space that must stay free on a file system of this size.
    public static long reserve(long totalBytes) {
        return Math.clamp(totalBytes / 100, RESERVE_MIN, RESERVE_MAX);
    }

    /// Fails if one of the file systems is almost full.
    public void check() throws IOException {
        for (Map.Entry<Path, FileStore> one : stores.entrySet()) {
            try {
                check(
                        one.getKey(),
                        one.getValue().getUsableSpace(),
                        one.getValue().getTotalSpace());
            } catch (NoSuchFileException _) {
                // The operator's command is replacing this directory.
            }
        }
    }

    public static void check(Path directory, long freeBytes, long totalBytes)
            throws NoSpaceException {
        if (freeBytes < reserve(totalBytes)) {
            throw new NoSpaceException(
                    "only %d MB were left on the file system of %s"
                            .formatted(freeBytes >> 20, directory));
        }
    }
}
