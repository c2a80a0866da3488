package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;

/// A file that gets new content.
final class FileChange {
    private final Path file;
    private final byte[] content;
    private final Access access;
    private final boolean isPools;
    private final Optional<Account> writer;

    /// @param access who may read a new file; an existing file keeps its owner and mode
    /// @param isPools whether the file is pgpool's own, which is backed up first
    FileChange(Path file, byte[] content, Access access, boolean isPools) {
        this(file, content, access, isPools, Optional.empty());
    }

    private FileChange(
            Path file, byte[] content, Access access, boolean isPools, Optional<Account> writer) {
        this.writer = writer;
        this.file = file;
        this.content = content.clone();
        this.access = access;
        this.isPools = isPools;
    }

    /// A file that is not pgpool's, with this text.
    static FileChange of(Path file, String text, Access access) {
        return new FileChange(file, text.getBytes(StandardCharsets.UTF_8), access, false);
    }

    /// The same for a file that all users may read.
    static FileChange open(Path file, String text) {
        return of(file, text, new Access.Open());
    }

    /// A file of pgpool or PostgreSQL, which is backed up first.
    ///
    /// @param text as [#read] returns it
    /// @param like the file whose readers may read a new one
    static FileChange edited(Path file, String text, Path like) {
        return new FileChange(
                file, text.getBytes(StandardCharsets.ISO_8859_1), new Access.Like(like), true);
    }

    /// The bytes of a file as Latin-1 characters; empty if there is no such file.
    static String read(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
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

    /// The same change, made with the privileges of this user. The first user that is given counts.
    FileChange by(Optional<Account> user) {
        return new FileChange(file, content, access, isPools, writer.or(() -> user));
    }

    /// Whether the file already has this content.
    boolean isDone() throws IOException {
        return Delegates.as(
                writer,
                () -> Files.exists(file) && Arrays.equals(Files.readAllBytes(file), content));
    }

    /// Refuses a change that its user may not make, so that `setup` does not stop half way.
    void requirePermission() throws IOException, SetupRefusal {
        if (writer.isEmpty()) {
            return;
        }
        Optional<Path> closed = writer.get().call(this::unwritable);
        if (closed.isPresent()) {
            String user = writer.get().name();
            throw new SetupRefusal(
                    "user "
                            + user
                            + " has no permission to write "
                            + closed.get()
                            + ". setup does not change "
                            + file
                            + " as root, because "
                            + user
                            + " can influence which file that is. Make the change by hand, or, if"
                            + " it is the right file, give it to that user");
        }
    }

    private Optional<Path> unwritable() throws IOException {
        Path nearest = file.toAbsolutePath();
        while (!Files.exists(nearest)) {
            nearest = Objects.requireNonNull(nearest.getParent());
        }
        Optional<Path> backups =
                isPools && Files.exists(file)
                        ? Optional.ofNullable(backedUp().getParent())
                        : Optional.empty();
        return Stream.concat(Stream.of(nearest), backups.stream())
                .filter(path -> !Files.isWritable(path))
                .findFirst();
    }

    /// Writes the file. Returns the path of the backup, if one was made.
    Optional<Path> write() throws IOException {
        return Delegates.as(writer, this::writeAsThisUser);
    }

    private Optional<Path> writeAsThisUser() throws IOException {
        try {
            Optional<Path> copy =
                    isPools && Files.exists(file) ? Optional.of(copyOf()) : Optional.empty();
            DurableFiles.createDirectories(
                    Objects.requireNonNull(file.toAbsolutePath().getParent()));
            DurableFiles.edit(
                    file, content, Files.exists(file) ? FileMetadata.PRIVATE : metadataOfNewFile());
            return copy;
        } catch (FileSystemException failed) {
            throw new IOException(
                    failed.getFile()
                            + " cannot be written: "
                            + Optional.ofNullable(failed.getReason())
                                    .orElse(failed.getClass().getSimpleName())
                            + writer.map(user -> "; setup writes it as user " + user.name())
                                    .orElse("; run setup as root"),
                    failed);
        }
    }

    private Path copyOf() throws IOException {
        Path named = backedUp();
        Path copy = copy(named, copiesOf(named).size() + 1);
        DurableFiles.copy(file, copy);
        return copy;
    }

    /// The file beside which the backup is made: the target of a link if the link's own directory cannot be written.
    private Path backedUp() throws IOException {
        Path absolute = file.toAbsolutePath();
        return Files.isWritable(absolute.getParent()) ? absolute : file.toRealPath();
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

    private FileMetadata metadataOfNewFile() throws IOException {
        return switch (access) {
            case Access.Open _ -> FileMetadata.ownedBy(FileMetadata.processUid(), 0644);
            case Access.Private _ -> FileMetadata.PRIVATE;
            case Access.Secret(String user) -> FileMetadata.ownedBy(uidOf(user), 0600);
            // Only root can give a file away. Another writer keeps it, and can read it.
            case Access.Like(Path other) ->
                    writer.isEmpty()
                            ? FileMetadata.like(other)
                            : FileMetadata.like(other).ifPermitted();
        };
    }

    /// A unit may name its user by number.
    static int uidOf(String user) throws IOException {
        Optional<Account> account = Account.named(user);
        if (account.isEmpty() && !user.matches("[0-9]{1,9}")) {
            throw new IOException("user " + user + " does not exist");
        }
        return account.map(Account::uid).orElseGet(() -> Integer.valueOf(user));
    }
}
