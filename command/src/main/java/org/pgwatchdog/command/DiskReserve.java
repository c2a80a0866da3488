package org.pgwatchdog.command;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Spare files in `state_dir`, with which small files can still be replaced atomically when the file system has no free blocks
/// or inodes.
///
/// The new content overwrites a spare file, which then exchanges its name with the old file. No space is released that another
/// program could take, and the old file becomes a spare file. Only the creation of a file uses one up. A copy-on-write file
/// system may refuse even this, which [#problem] detects.
///
/// Thread-safe; several processes may share the directory. All methods may wait for the disk.
public record DiskReserve(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

    /// The name of the lock file, and the prefix of the spare files.
    private static final String NAME = ".pgwatchdog-reserve";

    private static final int FILES = 8;
    private static final int FILE_BYTES = 4096;

    /// A failover may have to create the votes file, the cluster record and the list of primaries.
    private static final int FILES_NEEDED = 3;

    /// With less free space than this, [#problem] tries a write.
    private static final long AMPLE_BYTES = 16 << 20;

    private static final int AT_FDCWD = -100;
    private static final int RENAME_EXCHANGE = 2;

    /// A file lock excludes only other processes.
    private static final Object THREADS = new Object();

    /// The usual way to write a file.
    public interface Write {
        void run() throws IOException;
    }

    /// Writes a file in the usual way, or, if that fails, by means of the reserve in its directory.
    ///
    /// @param permissions as in `rw-------`
    /// @throws IOException the failure of the usual way, if the directory has no reserve or the reserve does not help
    public static void write(Path file, byte[] content, String permissions, Write usual)
            throws IOException {
        try {
            usual.run();
        } catch (IOException failure) {
            var reserve =
                    new DiskReserve(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            try {
                reserve.locked(() -> reserve.replace(file, content, permissions));
            } catch (IOException e) {
                failure.addSuppressed(e);
                throw failure;
            }
        }
    }

    /// Creates the missing spare files, as far as there is space for them.
    public void fill() {
        try {
            if (!isOwn(lockFile())) {
                create(lockFile()).close();
            }
            if (usable().size() < FILES) {
                locked(this::createSpares);
            }
        } catch (IOException e) {
            LOG.debug("could not reserve space in {}: {}", directory, e.toString());
        }
    }

    /// Refills the reserve, and returns the reason why a file could not be stored now; empty if it could. Writes nothing while
    /// the reserve is complete and there is ample free space.
    public Optional<String> problem() {
        if (!Files.isWritable(directory)) {
            return Optional.of("state_dir " + directory + " is not writable");
        }
        fill();
        try {
            if (usable().size() < FILES_NEEDED) {
                tryNewFile();
            } else if (directory.toFile().getUsableSpace() < AMPLE_BYTES) {
                locked(() -> overwrite(spare(), new byte[FILE_BYTES]));
            } else {
                // After an error, ext4 can still seem writable, but it opens no file for writing.
                locked(() -> {});
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("could not write to state_dir " + directory + ": " + e.getMessage());
        }
    }

    private void tryNewFile() throws IOException {
        Path file = Files.createTempFile(directory, NAME, ".test");
        try {
            overwrite(file, new byte[FILES_NEEDED * FILE_BYTES]);
        } finally {
            Files.delete(file);
        }
    }

    private void createSpares() throws IOException {
        for (Path spare : spares().filter(one -> !isUsable(one)).toList()) {
            try (FileChannel out = create(spare)) {
                out.write(ByteBuffer.allocate(FILE_BYTES));
            }
        }
    }

    private void replace(Path file, byte[] content, String permissions) throws IOException {
        Path spare = spare();
        // Until an earlier exchange is on the disk, a crash could give this file its old name back.
        syncDirectory();
        Files.getFileAttributeView(spare, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setPermissions(PosixFilePermissions.fromString(permissions));
        overwrite(spare, content);
        if (!isOwn(file) || !exchange(spare, file)) {
            Files.move(spare, file, StandardCopyOption.ATOMIC_MOVE);
        }
        syncDirectory();
    }

    private void syncDirectory() throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /// Returns false if the file system cannot exchange names, as with NFS. Not every C library has `renameat2`.
    private static boolean exchange(Path one, Path other) {
        int renameat2 =
                switch (System.getProperty("os.arch")) {
                    case "amd64" -> 316;
                    case "aarch64" -> 276;
                    default -> -1;
                };
        try (Arena arena = Arena.ofConfined()) {
            long from = arena.allocateFrom(one.toString()).address();
            long to = arena.allocateFrom(other.toString()).address();
            return renameat2 > 0
                    && CFunction.named("syscall")
                                    .callIgnoringErrno(
                                            renameat2,
                                            AT_FDCWD,
                                            from,
                                            AT_FDCWD,
                                            to,
                                            RENAME_EXCHANGE)
                            == 0;
        }
    }

    private static void overwrite(Path file, byte[] content) throws IOException {
        try (FileChannel out = open(file)) {
            Channels.newOutputStream(out).write(content);
            out.truncate(content.length);
            out.force(true);
        }
    }

    private void locked(Write work) throws IOException {
        if (!isOwn(lockFile())) {
            throw new IOException("no space is reserved in " + directory);
        }
        synchronized (THREADS) {
            try (FileChannel channel = open(lockFile());
                    FileLock _ = channel.lock()) {
                work.run();
            }
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    private static FileChannel create(Path file) throws IOException {
        Files.deleteIfExists(file);
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private Path lockFile() {
        return directory.resolve(NAME);
    }

    private Stream<Path> spares() {
        return IntStream.range(0, FILES).mapToObj(number -> directory.resolve(NAME + "." + number));
    }

    private List<Path> usable() {
        return spares().filter(DiskReserve::isUsable).toList();
    }

    private Path spare() throws IOException {
        return usable().stream()
                .findFirst()
                .orElseThrow(() -> new IOException("the reserved space is used up"));
    }

    /// An empty file has no block.
    private static boolean isUsable(Path spare) {
        return isOwn(spare) && spare.toFile().length() > 0;
    }

    /// Whether it is a regular file of this user that has no other name. Other users may be able to write to the directory.
    private static boolean isOwn(Path file) {
        try {
            return Files.readAttributes(
                            file, "unix:isRegularFile,uid,nlink", LinkOption.NOFOLLOW_LINKS)
                    .equals(Map.of("isRegularFile", true, "uid", ProcessUser.uid(), "nlink", 1));
        } catch (IOException _) {
            return false;
        }
    }
}
