package org.pgwatchdog.daemon.files;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;

/// The files of this daemon in `state_dir`. That may be a directory to which everybody may write (`/tmp`), where others can
/// put a link or a file of their own in the place of ours.
public final class OwnFiles {
    private OwnFiles() {}

    /// Opens a file without following a link, and creates it for this user alone if the options say so.
    ///
    /// @throws IOException also if somebody else may have put it there
    public static FileChannel open(Path file, Set<? extends OpenOption> options)
            throws IOException {
        var all = new HashSet<OpenOption>(options);
        all.add(LinkOption.NOFOLLOW_LINKS);
        FileChannel opened =
                FileChannel.open(
                        file,
                        all,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        try {
            requireTrusted(file);
        } catch (IOException refused) {
            opened.close();
            throw refused;
        }
        return opened;
    }

    /// The first bytes of a file that [#open] accepts.
    public static byte[] read(Path file, int bytesMax) throws IOException {
        try (var in = Channels.newInputStream(open(file, Set.of(StandardOpenOption.READ)))) {
            return in.readNBytes(bytesMax);
        }
    }

    /// Gives a file its new content in one step. When this returns, the content survives a power failure.
    public static void replace(Path file, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        DurableFiles.replace(file, content, FileMetadata.PRIVATE.orKeptFrom(file));
    }

    /// Requires a plain file. In a directory to which others may write it must also be this user's.
    private static void requireTrusted(Path file) throws IOException {
        Set<PosixFilePermission> directory =
                Files.getPosixFilePermissions(file.toAbsolutePath().getParent());
        if (directory.contains(PosixFilePermission.OTHERS_WRITE)
                || directory.contains(PosixFilePermission.GROUP_WRITE)) {
            require(file);
        }
    }

    /// Requires a plain file of this process's user, without another name.
    ///
    /// @throws IOException if it is anything else, with what to do
    public static void require(Path file) throws IOException {
        Map<String, Object> attributes =
                Files.readAttributes(
                        file, "unix:isRegularFile,uid,nlink", LinkOption.NOFOLLOW_LINKS);
        if (!Boolean.TRUE.equals(attributes.get("isRegularFile"))
                || !Integer.valueOf(1).equals(attributes.get("nlink"))
                || !(attributes.get("uid") instanceof Integer owner)
                || owner != FileMetadata.processUid()) {
            throw new IOException(
                    file
                            + " is not a regular file owned by the daemon's user; remove it, or set"
                            + " state_dir to a directory that only this user may write to");
        }
    }
}
