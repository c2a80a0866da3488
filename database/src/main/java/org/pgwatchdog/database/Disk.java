package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Objects;

/// Changes of files that survive a crash of the host, and that PostgreSQL can read also if root makes them.
final class Disk {
    private Disk() {}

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
        Path part = directory.resolve(name + ".pgwatchdog");
        Files.deleteIfExists(part);
        try (FileChannel channel =
                FileChannel.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ownLike(part, directory, "rw-------");
            Channels.newOutputStream(channel).write(content);
            channel.force(true);
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        sync(directory);
        return true;
    }
}
