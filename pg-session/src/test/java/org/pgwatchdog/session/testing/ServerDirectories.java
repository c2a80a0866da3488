package org.pgwatchdog.session.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Temporary directories for PostgreSQL servers. They are in memory if possible, because a base backup, a rewind and crash
/// recovery each flush about a thousand files.
public final class ServerDirectories {
    private static final Path MEMORY = Path.of("/dev/shm");

    /// Containers often have only 64 MB there.
    private static final long ROOM_BYTES = 3L << 30;

    private ServerDirectories() {}

    /// Creates a directory that the caller must remove.
    public static Path create(String prefix) throws IOException {
        return isMemoryUsable()
                ? Files.createTempDirectory(MEMORY, prefix)
                : Files.createTempDirectory(prefix);
    }

    private static boolean isMemoryUsable() throws IOException {
        if (!Files.isWritable(MEMORY) || MEMORY.toFile().getUsableSpace() < ROOM_BYTES) {
            return false;
        }
        // Tests put scripts there, which the mount option noexec would forbid.
        Path script =
                Files.createTempFile(
                        MEMORY,
                        "pgwatchdog",
                        ".sh",
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
        try {
            return Files.isExecutable(script);
        } finally {
            Files.delete(script);
        }
    }
}
