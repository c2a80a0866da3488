package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;

/// Copies, moves and removes directory trees, and chooses the owner and mode of the files that this module writes, so that
/// PostgreSQL can read them even if root has written them.
public final class Disk {
    /// The suffix of a file or directory that is being copied or removed. A complete version exists under another name.
    public static final String PART = DurableFiles.PART;

    /// Space that a copy must leave free, so that PostgreSQL can still create WAL segments.
    public static final long RESERVE = 64 << 20;

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Disk() {}

    /// The current time in UTC, for use in a file name.
    public static String stamp() {
        return STAMP.format(Instant.now());
    }

    /// What is done with each entry of a directory.
    public interface Visitor {
        void visit(Path entry) throws IOException;
    }

    /// The entries of a directory, sorted by name. Not for directories that grow with the data: those of relations, WAL or logs.
    public static List<Path> list(Path directory) throws IOException {
        return list(directory, _ -> true);
    }

    /// The few entries of a directory that match, sorted by name.
    public static List<Path> list(Path directory, DirectoryStream.Filter<Path> filter)
            throws IOException {
        return first(directory, Integer.MAX_VALUE, Comparator.naturalOrder(), filter);
    }

    /// The first entries that match, in this order. The memory that is needed depends only on their number.
    public static List<Path> first(
            Path directory, int count, Comparator<Path> order, DirectoryStream.Filter<Path> filter)
            throws IOException {
        TreeSet<Path> found = new TreeSet<>(order);
        forEach(
                directory,
                entry -> {
                    if ((found.size() < count || order.compare(entry, found.last()) < 0)
                            && filter.accept(entry)) {
                        found.add(entry);
                        if (found.size() > count) {
                            found.pollLast();
                        }
                    }
                });
        return List.copyOf(found);
    }

    /// Visits the entries of a directory in any order, in constant memory.
    public static void forEach(Path directory, Visitor visitor) throws IOException {
        boolean _ =
                allMatch(
                        directory,
                        entry -> {
                            visitor.visit(entry);
                            return true;
                        });
    }

    /// Whether all entries of a directory match. Stops at the first that does not.
    public static boolean allMatch(Path directory, DirectoryStream.Filter<Path> filter)
            throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (!filter.accept(entry)) {
                    return false;
                }
            }
            return true;
        } catch (DirectoryIteratorException e) {
            throw new IOException("could not read " + directory, e);
        }
    }

    public static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /// The attributes of a file, or of the link if it is one.
    public static PosixFileAttributes attributes(Path file) throws IOException {
        return Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    /// Adds permissions, written as in `rw-------`, to those that a file has.
    public static void permit(Path file, String permissions) throws IOException {
        Set<PosixFilePermission> all = new HashSet<>(Files.getPosixFilePermissions(file));
        if (all.addAll(PosixFilePermissions.fromString(permissions))) {
            Files.setPosixFilePermissions(file, all);
        }
    }

    /// Copies a file, a link or a directory tree with its permissions, and replaces what has that name. The copy gets its
    /// name only when it is complete and on the disk.
    public static void copy(Path from, Path to) throws IOException {
        Path part = to.resolveSibling(name(to) + PART);
        remove(part);
        copyTree(from, part);
        if (Files.exists(part, LinkOption.NOFOLLOW_LINKS)) {
            if (attributes(part).isDirectory() || Files.isDirectory(to)) {
                remove(to);
            }
            DurableFiles.rename(part, to);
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
            forEach(from, entry -> copyTree(entry, to.resolve(name(entry))));
        }
        Set<PosixFilePermission> permissions = new HashSet<>(original.permissions());
        if (!attributes(to).owner().equals(original.owner())
                && !permissions.contains(PosixFilePermission.OTHERS_READ)) {
            // PostgreSQL accepts a key that its group may read only if root owns it.
            permissions.retainAll(PosixFilePermissions.fromString("rwx------"));
        }
        Files.setPosixFilePermissions(to, permissions);
        DurableFiles.sync(to);
    }

    /// Moves a file, a link or a directory tree, also to another file system. After a crash, each of the two names that
    /// exists has the complete content. The caller syncs both directories.
    public static void move(Path from, Path to) throws IOException {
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

    /// Makes a temporary file or directory private to the owner of another one.
    public static void ownLike(Path file, Path other) throws IOException {
        ownedLike(other, Files.isDirectory(file) ? 0700 : 0600).applyTo(file);
    }

    private static FileMetadata ownedLike(Path other, int mode) throws IOException {
        FileMetadata metadata = FileMetadata.like(other).withMode(mode);
        return Account.isProcessRoot() ? metadata : metadata.ifPermitted();
    }

    /// The mode that PostgreSQL gives to directories in this data directory, which may allow group access (`initdb -g`).
    public static int directoryMode(Path data) throws IOException {
        return (FileMetadata.like(data).mode() & 0777) == 0750 ? 0750 : 0700;
    }

    /// The metadata of a new file in this data directory.
    public static FileMetadata fileIn(Path data) throws IOException {
        return ownedLike(data, directoryMode(data) & 0666);
    }

    /// Creates a directory with the owner and the group access of a data directory.
    public static void createDirectory(Path directory, Path data) throws IOException {
        DurableFiles.createDirectory(directory, ownedLike(data, directoryMode(data)));
    }

    /// Creates a data directory for the owner of the directory above it.
    public static void createDataDirectory(Path data) throws IOException {
        DurableFiles.createDirectory(data, ownedLike(nearest(data), 0700));
    }

    /// Writes a file in `state_dir` for the owner of that directory, unless the file has this content.
    public static void note(Path file, String text) throws IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        update(
                file,
                text.getBytes(StandardCharsets.UTF_8),
                ownedLike(directory, 0600).orKeptFrom(file));
    }

    /// Writes a file in or below a data directory. The group can read it if it has access to that directory.
    ///
    /// @return false if the file had this content already
    public static boolean store(Path data, Path file, byte[] content) throws IOException {
        Path target = target(file);
        FileMetadata usual = fileIn(data);
        FileMetadata kept = usual.orKeptFrom(target);
        return update(target, content, kept.withMode(kept.mode() | (usual.mode() & 0040)));
    }

    public static void store(Path data, Path file, String text) throws IOException {
        store(data, file, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Writes a password file in a data directory. libpq would ignore it if the group could read it.
    static void storeSecret(Path data, Path file, String text) throws IOException {
        Path target = target(file);
        update(
                target,
                text.getBytes(StandardCharsets.UTF_8),
                fileIn(data).orKeptFrom(target).withMode(0600));
    }

    /// A symbolic link is replaced if its target cannot be, or if this process is root's, because the server's user controls it.
    private static Path target(Path file) throws IOException {
        Path target = Account.isProcessRoot() ? file : DurableFiles.followLinks(file);
        return Files.isWritable(target.toAbsolutePath().getParent()) ? target : file;
    }

    private static boolean update(Path file, byte[] content, FileMetadata metadata)
            throws IOException {
        if (!Files.isRegularFile(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
            DurableFiles.replace(file, content, metadata);
            return true;
        }
        if (!Files.isSymbolicLink(file) && FileMetadata.like(file).mode() != metadata.mode()) {
            metadata.applyTo(file);
            DurableFiles.sync(file);
        }
        return false;
    }

    /// This file, or the first directory above it that exists.
    public static Path nearest(Path file) {
        Path parent = file.getParent();
        return parent == null || Files.exists(file) ? file : nearest(parent);
    }

    /// Removes a directory with all that is in it. Follows no link.
    public static void remove(Path directory) throws IOException {
        if (removeTree(directory)) {
            DurableFiles.syncName(directory);
        }
    }

    private static boolean removeTree(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isWritable(directory)) {
                permit(directory, "rwx------");
            }
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                for (Path entry : entries) {
                    removeTree(entry);
                }
            }
        }
        return Files.deleteIfExists(directory);
    }
}
