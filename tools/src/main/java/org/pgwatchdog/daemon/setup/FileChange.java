package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// A file that gets new content.
final class FileChange {
    private final Path file;
    private final byte[] content;
    private final Access access;
    private final boolean isPools;

    /// @param access who may read a new file; an existing file keeps its owner and mode
    /// @param isPools whether the file is pgpool's own, which is backed up first
    FileChange(Path file, byte[] content, Access access, boolean isPools) {
        this.file = file;
        this.content = content.clone();
        this.access = access;
        this.isPools = isPools;
    }

    /// A file that is not pgpool's, with this text.
    static FileChange of(Path file, String text, Access access) {
        return new FileChange(file, text.getBytes(StandardCharsets.UTF_8), access, false);
    }

    /// The bytes of a file as Latin-1 characters; empty if there is no such file.
    static String read(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }

    /// Creates a file that only its owner can read.
    static Path createPrivate(Path file) throws IOException {
        return Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    static void giveTo(String user, Path file) throws IOException {
        Files.setOwner(
                file,
                file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
    }

    /// The readers of a new file.
    sealed interface Access {
        /// All users.
        record Open() implements Access {}

        /// Only the user of the service.
        record Secret(String user) implements Access {}

        /// Only the user who writes it.
        record Private() implements Access {}

        /// The users who may read another file.
        record Like(Path file) implements Access {}
    }

    Path file() {
        return file;
    }

    byte[] content() {
        return content.clone();
    }

    /// Whether the file already has this content.
    boolean isDone() throws IOException {
        return Files.exists(file) && Arrays.equals(Files.readAllBytes(file), content);
    }

    /// Writes the file. Returns the path of the backup, if one was made.
    Optional<Path> write() throws IOException {
        try {
            Optional<Path> copy =
                    isPools && Files.exists(file) ? Optional.of(copyOf()) : Optional.empty();
            boolean isNew = !Files.exists(file);
            if (isNew) {
                Files.createDirectories(file.toAbsolutePath().getParent());
                createPrivate(file);
            }
            Files.write(file, content);
            if (isNew) {
                admit();
            }
            return copy;
        } catch (FileSystemException failed) {
            throw new IOException(
                    failed.getFile()
                            + " cannot be written: "
                            + Optional.ofNullable(failed.getReason())
                                    .orElse(failed.getClass().getSimpleName())
                            + "; setup needs the rights of root",
                    failed);
        }
    }

    private Path copyOf() throws IOException {
        return Files.copy(
                file, copy(file, copiesOf(file).size() + 1), StandardCopyOption.COPY_ATTRIBUTES);
    }

    /// The copies of `file` that earlier changes have left, the oldest first.
    static List<Path> copiesOf(Path file) {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> copy(file, number))
                .takeWhile(Files::exists)
                .toList();
    }

    private static Path copy(Path file, int number) {
        String ending = ".before-pgwatchdog" + (number == 1 ? "" : "." + number);
        return file.resolveSibling(file.getFileName() + ending);
    }

    private void admit() throws IOException {
        switch (access) {
            case Access.Open _ ->
                    Files.setPosixFilePermissions(
                            file, PosixFilePermissions.fromString("rw-r--r--"));
            case Access.Private _ -> {}
            case Access.Secret(String user) -> giveTo(user, file);
            case Access.Like(Path other) -> {
                PosixFileAttributes theirs = Files.readAttributes(other, PosixFileAttributes.class);
                PosixFileAttributeView ours =
                        Files.getFileAttributeView(file, PosixFileAttributeView.class);
                ours.setOwner(theirs.owner());
                ours.setGroup(theirs.group());
                ours.setPermissions(theirs.permissions());
            }
        }
    }
}
