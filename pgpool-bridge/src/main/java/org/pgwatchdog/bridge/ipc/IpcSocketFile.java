package org.pgwatchdog.bridge.ipc;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file of the local command socket. It is bound under its own name, by which `systemd-tmpfiles` knows in /tmp that
/// somebody listens. Whoever connects before it has its permissions is turned away. Blocks, but never for long; for one
/// thread.
final class IpcSocketFile {
    /// Only the daemon's user and root may connect, as with natives under the usual umask 022.
    private static final String MODE = "rwx------";

    private static final Logger LOG = LoggerFactory.getLogger(IpcSocketFile.class);

    private final Path path;
    private Optional<Identity> own = Optional.empty();
    private Optional<ServerSocketChannel> bound = Optional.empty();

    /// Distinguishes a file from a later one with the same name; the inode alone may be reused.
    private record Identity(@Nullable Object key, FileTime modified) {}

    IpcSocketFile(Path path) {
        this.path = path;
    }

    Path path() {
        return path;
    }

    /// Checks that the socket can be created, and removes a file that a dead process left.
    ///
    /// @throws IOException naming the obstacle
    void makeRoom() throws IOException {
        int length = path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > IpcLimits.PATH_BYTES_MAX) {
            throw new IOException(
                    "the socket path "
                            + path
                            + " has "
                            + length
                            + " bytes, at most "
                            + IpcLimits.PATH_BYTES_MAX
                            + ": choose a shorter wd_ipc_socket_dir");
        }
        Path directory = Objects.requireNonNullElse(path.getParent(), path);
        if (!Files.isDirectory(directory)) {
            throw new IOException("wd_ipc_socket_dir " + directory + " is not a directory");
        }
        BasicFileAttributes attributes;
        try {
            attributes =
                    Files.readAttributes(
                            path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException free) {
            return;
        }
        if (!attributes.isOther()) {
            throw new IOException(path + " exists and is not a socket: remove it");
        }
        if (somebodyAnswers()) {
            throw new IOException(
                    path
                            + " is in use by another watchdog: stop it (a local Pgpool-II"
                            + " must have use_watchdog = off), or give this node another"
                            + " wd_port");
        }
        Files.deleteIfExists(path);
    }

    /// Binds the socket, sets its permissions and remembers its identity.
    ServerSocketChannel bind() throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(path), IpcLimits.BACKLOG);
            own = identity();
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(MODE));
            channel.configureBlocking(false);
            SocketChannel early = channel.accept();
            while (early != null) {
                early.close();
                early = channel.accept();
            }
            bound = Optional.of(channel);
            return channel;
        } catch (IOException failed) {
            channel.close();
            remove();
            throw failed;
        }
    }

    /// Closes the socket; its file stays until [#remove()].
    void stopListening() {
        try {
            if (bound.isPresent()) {
                bound.get().close();
            }
        } catch (IOException failed) {
            LOG.debug("the socket was not closed socket={}", path, failed);
        }
    }

    /// Removes the file if it is still the one that was bound.
    void remove() throws IOException {
        if (own.isPresent() && own.equals(identity())) {
            Files.deleteIfExists(path);
        }
        own = Optional.empty();
    }

    private Optional<Identity> identity() throws IOException {
        try {
            BasicFileAttributes attributes =
                    Files.readAttributes(
                            path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return Optional.of(new Identity(attributes.fileKey(), attributes.lastModifiedTime()));
        } catch (NoSuchFileException gone) {
            return Optional.empty();
        }
    }

    /// Whether a process listens on the socket. Only a refused connection proves that none does.
    private boolean somebodyAnswers() throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(path));
            return true;
        } catch (ConnectException refused) {
            return false;
        }
    }
}
