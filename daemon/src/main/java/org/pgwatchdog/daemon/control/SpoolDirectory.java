package org.pgwatchdog.daemon.control;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The directory in which pgpool's hooks leave their reports. It is kept open, and its files are reached only through
/// the open directory, never by path and never through a symbolic link. A user who may write to this directory or its
/// parent therefore cannot redirect a daemon that runs as root to other files. Thread-safe.
final class SpoolDirectory implements AutoCloseable {
    /// Maximum number of files that one scan of the spool directory reads; the next scan reads the rest.
    private static final int NAMES_MAX = 1_024;

    private final Path path;
    private final SecureDirectoryStream<Path> directory;

    private SpoolDirectory(Path path, SecureDirectoryStream<Path> directory) {
        this.path = path;
        this.directory = directory;
    }

    /// Creates the directory and removes what an earlier daemon left at this path.
    ///
    /// @param group a group that may use it besides this process's user
    /// @throws IOException naming the obstacle
    static SpoolDirectory create(Path path, Optional<String> group) throws IOException {
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(path.resolveSibling("."))) {
            if (!(stream instanceof SecureDirectoryStream<Path> parent)) {
                throw new IOException("this system cannot hold a directory open");
            }
            clear(parent, path.getFileName());
            Files.createDirectory(
                    path,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            SpoolDirectory spool =
                    new SpoolDirectory(
                            path,
                            parent.newDirectoryStream(
                                    path.getFileName(), LinkOption.NOFOLLOW_LINKS));
            try {
                spool.openTo(group);
                return spool;
            } catch (IOException failed) {
                spool.close();
                throw failed;
            }
        } catch (IOException failed) {
            throw new IOException(
                    "cannot create the spool directory for the hooks of Pgpool-II at "
                            + path
                            + ": "
                            + failed
                            + "; check control_socket_dir and control_socket_group",
                    failed);
        }
    }

    /// Whether the path still leads to this directory. It does not if the directory was removed or replaced.
    boolean isInPlace() throws IOException {
        try {
            BasicFileAttributes atPath =
                    Files.readAttributes(
                            path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            BasicFileAttributes open =
                    directory.getFileAttributeView(BasicFileAttributeView.class).readAttributes();
            return Objects.equals(atPath.fileKey(), open.fileKey());
        } catch (NoSuchFileException gone) {
            return false;
        }
    }

    /// The names of the current files, at most [#NAMES_MAX].
    List<String> names() throws IOException {
        return names(directory);
    }

    /// The attributes of a file, or of the link itself if it is one. Empty if it does not exist.
    Optional<BasicFileAttributes> attributes(String name) throws IOException {
        try {
            return Optional.of(
                    directory
                            .getFileAttributeView(
                                    Path.of(name),
                                    BasicFileAttributeView.class,
                                    LinkOption.NOFOLLOW_LINKS)
                            .readAttributes());
        } catch (NoSuchFileException gone) {
            return Optional.empty();
        }
    }

    /// Renames a file atomically and replaces an existing one.
    ///
    /// @return false if the file does not exist
    boolean rename(String from, String to) throws IOException {
        try {
            directory.move(Path.of(from), directory, Path.of(to));
            return true;
        } catch (NoSuchFileException gone) {
            return false;
        }
    }

    /// The text of a file, with bad UTF-8 replaced. Empty if the file has more than `bytesMax` bytes.
    Optional<String> read(String name, int bytesMax) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(bytesMax + 1);
        try (SeekableByteChannel channel =
                directory.newByteChannel(
                        Path.of(name),
                        Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS))) {
            while (bytes.hasRemaining() && channel.read(bytes) >= 0) {}
        }
        return bytes.hasRemaining()
                ? Optional.of(StandardCharsets.UTF_8.decode(bytes.flip()).toString())
                : Optional.empty();
    }

    /// Writes a new file with mode 0644.
    void write(String name, String text) throws IOException {
        try (SeekableByteChannel channel =
                directory.newByteChannel(
                        Path.of(name),
                        Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW))) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        }
        directory
                .getFileAttributeView(
                        Path.of(name), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
    }

    /// Removes a file, a symbolic link itself, or an empty directory.
    ///
    /// @return false if it does not exist
    boolean delete(String name) throws IOException {
        return delete(directory, name);
    }

    /// Removes the directory with all files in it, unless it was removed or replaced already.
    @Override
    public void close() throws IOException {
        try (directory) {
            if (!isInPlace()) {
                return;
            }
            empty(directory);
        }
        Files.deleteIfExists(path);
    }

    private void openTo(Optional<String> group) throws IOException {
        if (group.isPresent()) {
            PosixFileAttributeView view =
                    directory.getFileAttributeView(PosixFileAttributeView.class);
            view.setGroup(
                    path.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByGroupName(group.get()));
            view.setPermissions(PosixFilePermissions.fromString("rwxrwx---"));
        }
    }

    private static void clear(SecureDirectoryStream<Path> parent, Path name) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes =
                    parent.getFileAttributeView(
                                    name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                            .readAttributes();
        } catch (NoSuchFileException nothing) {
            return;
        }
        if (attributes.isDirectory()) {
            try (SecureDirectoryStream<Path> old =
                    parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
                empty(old);
            }
        }
        delete(parent, name.toString());
    }

    private static void empty(SecureDirectoryStream<Path> directory) throws IOException {
        List<String> names;
        do {
            names = names(directory);
            for (String name : names) {
                delete(directory, name);
            }
        } while (!names.isEmpty());
    }

    /// Opens the directory again as `.`, because a stream can be read only once.
    private static List<String> names(SecureDirectoryStream<Path> directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> now =
                directory.newDirectoryStream(Path.of("."), LinkOption.NOFOLLOW_LINKS)) {
            for (Path one : now) {
                if (names.size() == NAMES_MAX) {
                    break;
                }
                names.add(one.getFileName().toString());
            }
        } catch (DirectoryIteratorException failed) {
            throw failed.getCause();
        }
        return names;
    }

    private static boolean delete(SecureDirectoryStream<Path> directory, String name)
            throws IOException {
        try {
            directory.deleteFile(Path.of(name));
        } catch (NoSuchFileException gone) {
            return false;
        } catch (FileSystemException isDirectory) {
            directory.deleteDirectory(Path.of(name));
        }
        return true;
    }
}
