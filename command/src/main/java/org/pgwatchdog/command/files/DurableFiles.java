package org.pgwatchdog.command.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.pgwatchdog.command.DiskReserve;

/// Changes files so that each change is on the disk when the method returns. New content is written to a temporary file,
/// which is then renamed, so a crash or an error leaves either the old or the new file.
///
/// | method | for | a symbolic link is | metadata |
/// |---|---|---|---|
/// | [#replace] | files that pgwatchdog maintains | replaced | as given |
/// | [#edit] | files of the operator | followed | kept |
/// | [#create], [#copy] | files that must not exist yet | an error | as given, or as the original |
///
/// All methods use the privileges of the process. Root must first switch to the user who can influence the path.
/// Thread-safe; waits for the disk.
public final class DurableFiles {
    /// The suffix of an incomplete file. If a crash leaves one, the next write of the same file removes it.
    public static final String PART = ".pgwatchdog-part";

    /// A disk writes this many bytes atomically.
    private static final int SECTOR_BYTES = 512;

    /// The old text of a larger file remains beyond this offset until the file is truncated.
    private static final int PADDED_BYTES_MAX = 1 << 20;

    /// The kernel's limit for one path.
    private static final int LINKS_MAX = 40;

    private static final int STICKY = 01000;

    /// The files that threads of this process are writing. One lock for all would let a hanging disk block the other disks.
    private static final Set<Path> BUSY = new HashSet<>();

    private DurableFiles() {}

    /// Replaces whatever has this name. On a full file system, it uses the [DiskReserve] of the directory, if there is one.
    public static void replace(Path file, byte[] content, FileMetadata metadata)
            throws IOException {
        try (var _ = lock(file)) {
            try {
                install(file, content, metadata, ATOMIC_MOVE);
            } catch (IOException failure) {
                String permissions = PosixFilePermissions.toString(metadata.initialPermissions());
                DiskReserve.write(
                        file,
                        content,
                        permissions,
                        () -> {
                            throw failure;
                        });
                metadata.applyTo(file);
                sync(file);
            }
        }
    }

    /// Creates a file with its complete content.
    ///
    /// @throws FileAlreadyExistsException if the name is in use
    public static void create(Path file, byte[] content, FileMetadata metadata) throws IOException {
        try (var _ = lock(file)) {
            if (Files.exists(file, NOFOLLOW_LINKS)) {
                throw new FileAlreadyExistsException(file.toString());
            }
            install(file, content, metadata);
        }
    }

    /// Creates a copy of a small file, with its modification time and as much of its metadata as the process may set.
    public static void copy(Path from, Path to) throws IOException {
        create(to, Files.readAllBytes(from), FileMetadata.of(followLinks(from)).ifPermitted());
        Files.setAttribute(to, "lastModifiedTime", Files.getLastModifiedTime(from), NOFOLLOW_LINKS);
        sync(to);
    }

    /// Changes the content of a text file and nothing else, or creates the file. This requires the permission to write it.
    ///
    /// The file keeps its inode, so that hard links, bind mounts and open descriptors show the new content. Pgpool-II, for example, keeps
    /// `pool_passwd` open. While that inode is overwritten, a complete new file has its name.
    ///
    /// No such substitute is possible if the file is a mount point, its directory is not writable, the file system has no hard links,
    /// or the process may not set its metadata. A crash can then leave additional empty lines and, in a file of more than one
    /// sector, a mix of both versions, so make a [#copy] of such a file first.
    public static void edit(Path file, byte[] content, FileMetadata ifNew) throws IOException {
        Path target = followLinks(file);
        try (var _ = lock(target)) {
            if (!Files.exists(file)) {
                install(target, content, ifNew, ATOMIC_MOVE);
            } else if (!Files.isRegularFile(target, NOFOLLOW_LINKS)) {
                Files.write(file, content, WRITE); // A device or a pipe, such as /dev/stdout.
            } else {
                try (FileChannel old = FileChannel.open(target, WRITE, NOFOLLOW_LINKS)) {
                    editExisting(target, old, content);
                }
            }
        }
    }

    private static void editExisting(Path file, FileChannel inode, byte[] content)
            throws IOException {
        Path aside = file.resolveSibling(file.getFileName() + ".old" + PART);
        boolean isAside = Files.isWritable(parent(file)) && substitute(file, aside, content);
        boolean isComplete = true;
        try {
            grow(inode, content.length);
            isComplete = false;
            overwrite(inode, content);
            isComplete = true;
        } finally {
            if (isAside && isComplete) {
                rename(aside, file);
            }
        }
    }

    /// Gives the name `file` to a new file, and the name `aside` to the old one. Returns false if that is not possible.
    private static boolean substitute(Path file, Path aside, byte[] content) throws IOException {
        try (Part part = new Part(file)) {
            FileMetadata metadata = FileMetadata.of(file);
            try {
                part.write(content, metadata);
            } catch (IOException e) {
                // On a full disk, a single sector can still be changed safely.
                if (Math.max(content.length, Files.size(file)) > SECTOR_BYTES) {
                    throw e;
                }
                return false;
            }
            try {
                part.finish(metadata);
                Files.deleteIfExists(aside);
                Files.createLink(aside, file);
                Files.move(part.path(), file, ATOMIC_MOVE);
            } catch (FileSystemException _) {
                Files.deleteIfExists(aside);
                return false;
            }
        }
        syncName(file);
        return true;
    }

    /// Appends line ends, so that a full disk is noticed before the old text is changed.
    private static void grow(FileChannel file, int length) throws IOException {
        long oldLength = file.size();
        if (length > oldLength) {
            try {
                Channels.newOutputStream(file.position(oldLength))
                        .write(lineEnds(length - oldLength));
                file.force(true);
            } catch (IOException e) {
                file.truncate(oldLength);
                throw e;
            }
        }
    }

    /// Until the file is truncated, line ends cover the rest of the old text.
    private static void overwrite(FileChannel file, byte[] content) throws IOException {
        byte[] padded = lineEnds(Math.max(Math.min(file.size(), PADDED_BYTES_MAX), content.length));
        System.arraycopy(content, 0, padded, 0, content.length);
        Channels.newOutputStream(file.position(0)).write(padded);
        file.force(true);
        file.truncate(content.length).force(true);
    }

    private static byte[] lineEnds(long count) {
        byte[] bytes = new byte[(int) count];
        Arrays.fill(bytes, (byte) '\n');
        return bytes;
    }

    private static void install(
            Path file, byte[] content, FileMetadata metadata, CopyOption... options)
            throws IOException {
        try (Part part = new Part(file)) {
            part.write(content, metadata);
            part.finish(metadata);
            Files.move(part.path(), file, options);
        }
        syncName(file);
    }

    /// The temporary file for the new content of `file`. Closing removes it unless it was renamed.
    private record Part(Path file) implements Closeable {
        Path path() {
            return file.resolveSibling(file.getFileName() + PART);
        }

        void write(byte[] content, FileMetadata metadata) throws IOException {
            Files.deleteIfExists(path());
            var permissions = PosixFilePermissions.asFileAttribute(metadata.initialPermissions());
            try (FileChannel out =
                    FileChannel.open(path(), Set.of(CREATE_NEW, WRITE), permissions)) {
                Channels.newOutputStream(out).write(content);
            } catch (AccessDeniedException _) {
                throw new AccessDeniedException(file.toString());
            }
        }

        void finish(FileMetadata metadata) throws IOException {
            // The final mode may not permit opening the file.
            try (FileChannel written = FileChannel.open(path(), READ, NOFOLLOW_LINKS)) {
                metadata.applyTo(path());
                written.force(true);
            }
        }

        @Override
        public void close() throws IOException {
            Files.deleteIfExists(path());
        }
    }

    /// The file to which a symbolic link leads, which need not exist. Like the kernel's `fs.protected_symlinks`, this refuses another
    /// user's link in a directory such as `/tmp`.
    public static Path followLinks(Path file) throws IOException {
        Path target = file;
        for (int links = 0; Files.isSymbolicLink(target); links++) {
            if (links == LINKS_MAX) {
                throw new FileSystemLoopException(file.toString());
            }
            Object owner = Files.getAttribute(target, "unix:uid", NOFOLLOW_LINKS);
            if ((FileMetadata.like(parent(target)).mode() & STICKY) != 0
                    && !owner.equals(FileMetadata.processUid())
                    && !owner.equals(Files.getAttribute(parent(target), "unix:uid"))) {
                throw new AccessDeniedException(
                        target.toString(), null, "it is a symbolic link of another user");
            }
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        return target;
    }

    /// Renames a file or directory within its file system, and replaces what has the new name. Its content must be on the disk.
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, ATOMIC_MOVE);
        syncName(to);
        if (!parent(from).equals(parent(to))) {
            syncName(from);
        }
    }

    /// Removes a file, a symbolic link or an empty directory. Returns false if there was none.
    public static boolean delete(Path file) throws IOException {
        boolean existed = Files.deleteIfExists(file);
        if (existed) {
            syncName(file);
        }
        return existed;
    }

    /// Creates a directory and its missing parents.
    public static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(parent(directory));
            sync(Files.createDirectories(directory));
            syncName(directory);
        }
    }

    /// Creates a directory that must not exist yet.
    public static void createDirectory(Path directory, FileMetadata metadata) throws IOException {
        createDirectories(parent(directory));
        Files.createDirectory(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        metadata.applyTo(directory);
        sync(directory);
        syncName(directory);
    }

    public static void createSymbolicLink(Path link, Path target) throws IOException {
        syncName(Files.createSymbolicLink(link, target));
    }

    /// Changes the mode of a file or directory.
    public static void setMode(Path file, int mode) throws IOException {
        sync(Files.setAttribute(file, "unix:mode", mode));
    }

    /// Waits until the content and metadata of a file, or the entries of a directory, are on the disk.
    public static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, READ)) {
            channel.force(true);
        }
    }

    /// Waits until the creation or removal of this name is on the disk.
    public static void syncName(Path file) throws IOException {
        try {
            sync(parent(file));
        } catch (AccessDeniedException _) {
            // A directory without read permission cannot be synced. PostgreSQL ignores this, too.
        }
    }

    private static Path parent(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    private static Closeable lock(Path file) throws InterruptedIOException {
        synchronized (BUSY) {
            try {
                while (!BUSY.add(file)) {
                    BUSY.wait();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting to write " + file);
            }
        }
        return () -> {
            synchronized (BUSY) {
                BUSY.remove(file);
                BUSY.notifyAll();
            }
        };
    }
}
