package org.pgwatchdog.database;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.DiskReserve;

/// Changes of files that survive a crash of the host, and that PostgreSQL can read also if root makes them.
final class Disk {
    /// The suffix of a file or directory that is being copied or removed. A complete version exists under another name.
    static final String PART = ".pgwatchdog-part";

    /// Space that a copy must leave free, so that PostgreSQL can still create WAL segments.
    static final long RESERVE = 64 << 20;

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Disk() {}

    /// The current time in UTC, for use in a file name.
    static String stamp() {
        return STAMP.format(Instant.now());
    }

    /// The entries of a directory, sorted by name.
    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (UncheckedIOException e) {
            throw new IOException("could not read " + directory, e);
        }
    }

    static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /// The attributes of a file, or of the link if it is one.
    static PosixFileAttributes attributes(Path file) throws IOException {
        return Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    /// Adds permissions, written as in `rw-------`, to those that a file has.
    static void permit(Path file, String permissions) throws IOException {
        Set<PosixFilePermission> all = new HashSet<>(Files.getPosixFilePermissions(file));
        if (all.addAll(PosixFilePermissions.fromString(permissions))) {
            Files.setPosixFilePermissions(file, all);
        }
    }

    /// Copies a file, a link or a directory tree with its permissions, and replaces what has that name. The copy gets its
    /// name only when it is complete and on the disk.
    static void copy(Path from, Path to) throws IOException {
        Path part = to.resolveSibling(name(to) + PART);
        remove(part);
        copyTree(from, part);
        if (Files.exists(part, LinkOption.NOFOLLOW_LINKS)) {
            if (attributes(part).isDirectory() || Files.isDirectory(to)) {
                remove(to);
            }
            Files.move(part, to, StandardCopyOption.ATOMIC_MOVE);
            sync(Objects.requireNonNull(to.getParent()));
        }
    }

    /// Sockets and other special files are left out.
    private static void copyTree(Path from, Path to) throws IOException {
        PosixFileAttributes original = attributes(from);
        if (original.isOther()) {
            return;
        }
        Files.copy(from, to, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
        if (original.isSymbolicLink()) {
            return;
        }
        if (original.isDirectory()) {
            permit(to, "rwx------");
            for (Path entry : list(from)) {
                copyTree(entry, to.resolve(name(entry)));
            }
        }
        Set<PosixFilePermission> permissions = new HashSet<>(original.permissions());
        if (!attributes(to).owner().equals(original.owner())
                && !permissions.contains(PosixFilePermission.OTHERS_READ)) {
            // PostgreSQL accepts a key that its group may read only if root owns it.
            permissions.retainAll(PosixFilePermissions.fromString("rwx------"));
        }
        Files.setPosixFilePermissions(to, permissions);
        sync(to);
    }

    /// Moves a file, a link or a directory tree, also to another file system. After a crash, each of the two names that
    /// exists has the complete content.
    static void move(Path from, Path to) throws IOException {
        PosixFileAttributes original = attributes(from);
        // Renaming a directory changes its entry for the parent directory.
        boolean readOnly = original.isDirectory() && !Files.isWritable(from);
        if (readOnly) {
            permit(from, "-w-------");
        }
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException _) {
            copy(from, to);
            Path obsolete = from.resolveSibling(name(from) + PART);
            remove(Files.move(from, obsolete, StandardCopyOption.ATOMIC_MOVE));
        }
        if (readOnly) {
            Files.setPosixFilePermissions(to, original.permissions());
        }
    }

    /// Waits until the names in a directory are on the disk: new, renamed and removed ones.
    static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /// Gives a file the owner of another one.
    static void ownLike(Path file, Path other, String permissions) throws IOException {
        PosixFileAttributes theirs = Files.readAttributes(other, PosixFileAttributes.class);
        PosixFileAttributeView ours =
                Files.getFileAttributeView(
                        file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        ours.setPermissions(PosixFilePermissions.fromString(permissions));
        if (!ours.readAttributes().owner().equals(theirs.owner())) {
            ours.setGroup(theirs.group());
            ours.setOwner(theirs.owner());
        }
    }

    /// Writes a small file for the owner of its directory.
    static void note(Path file, String text) throws IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        boolean _ =
                replace(
                        directory,
                        String.valueOf(file.getFileName()),
                        text.getBytes(StandardCharsets.UTF_8));
    }

    /// Makes a directory that PostgreSQL accepts as its own, for the owner of the one above.
    static void directory(Path directory) throws IOException {
        Path above = nearest(directory);
        ownLike(Files.createDirectories(directory), above, "rwx------");
    }

    /// This file, or the first directory above it that exists.
    static Path nearest(Path file) {
        Path parent = file.getParent();
        return parent == null || Files.exists(file) ? file : nearest(parent);
    }

    /// Removes a directory with all that is in it. Follows no link.
    static void remove(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isWritable(directory)) {
                permit(directory, "rwx------");
            }
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                for (Path entry : entries) {
                    remove(entry);
                }
            }
        }
        Files.deleteIfExists(directory);
    }

    /// Gives a file its new content in one step. When this returns, that is on the disk.
    ///
    /// @return false if it had this content already
    static boolean replace(Path directory, String name, byte[] content) throws IOException {
        Path file = directory.resolve(name);
        if (Files.isRegularFile(file) && Arrays.equals(Files.readAllBytes(file), content)) {
            return false;
        }
        DiskReserve.write(
                file, content, "rw-------", () -> replaceWithNewFile(directory, name, content));
        if (Account.isProcessRoot()) {
            // A file from the reserve belongs to this process.
            ownLike(file, directory, "rw-------");
        }
        return true;
    }

    private static void replaceWithNewFile(Path directory, String name, byte[] content)
            throws IOException {
        Path part = directory.resolve(name + ".pgwatchdog");
        Files.deleteIfExists(part);
        try (FileChannel channel =
                FileChannel.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ownLike(part, directory, "rw-------");
            Channels.newOutputStream(channel).write(content);
            channel.force(true);
        }
        Files.move(part, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        sync(directory);
    }
}
