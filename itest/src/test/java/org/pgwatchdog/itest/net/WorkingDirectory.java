package org.pgwatchdog.itest.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// The files of one cluster: configuration, sockets, logs, database.
///
/// Lies directly below the system's temporary directory because a Unix socket's path may be no longer
/// than 107 bytes.
public final class WorkingDirectory implements AutoCloseable {

    static final Path ROOT = Path.of(System.getProperty("java.io.tmpdir"));

    static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final Path path;

    private WorkingDirectory(Path path) {
        this.path = path;
    }

    /// Makes the directory that belongs to a network.
    public static WorkingDirectory of(TestHosts hosts) {
        return create(ROOT.resolve(hosts.prefix()));
    }

    /// Makes a directory in `/dev/shm`. Its name must begin with that of a host, so that [StaleRuns] recognizes it.
    public static WorkingDirectory inSharedMemory(String name) {
        return create(SHARED_MEMORY.resolve(name));
    }

    private static WorkingDirectory create(Path path) {
        try {
            Files.createDirectory(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
            return new WorkingDirectory(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Makes the directory of a network on a tmpfs, so that the load on this machine's disk does not delay the cluster.
    public static WorkingDirectory inMemory(TestHosts hosts) {
        WorkingDirectory directory = of(hosts);
        Command.mustRun(
                "mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", directory.path.toString());
        return directory;
    }

    /// A directory in it, made if it was not there.
    public Path directory(String name) {
        try {
            return Files.createDirectories(path.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        StaleRuns.deleteTree(path);
    }
}
