package org.pgwatchdog.vip.guard;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.shell.ShellWord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A guard that systemd runs as a separate service (`packaging/systemd/pgwatchdog-guard@.service`), so that it survives
/// whatever ends all processes of this one's service. Each connection to its socket starts a guard. If the connection
/// ends while the address may be up, the guard releases the address.
///
/// This process sends `address IP` and `release WORDS` once, quoted for a shell, and then `up` or `down` at each
/// change. The guard sends `ready` when it has started. A lost connection is opened again each second.
public final class ServiceGuard implements Guard {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceGuard.class);
    private static final int READY_MAX = 64;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Path socket;
    private final String introduction;
    private final Consumer<Boolean> watches;
    private final Thread keeper;
    private @Nullable SocketChannel guard;
    private boolean armed;
    private boolean closed;
    private boolean complained;

    private ServiceGuard(Path socket, String introduction, Consumer<Boolean> watches) {
        this.socket = socket;
        this.introduction = introduction;
        this.watches = watches;
        this.keeper = Thread.ofPlatform().daemon().name("vip-guard").unstarted(this::keep);
    }

    /// Starts a guard that is not armed; it connects in the background.
    ///
    /// @param address the address of this host that is removed first; if empty, only the command releases
    /// @param release the program with its full path, and its arguments; empty: none
    /// @param watches called with true when a guard is ready, and with false when it is gone
    public static ServiceGuard start(
            Path socket,
            Optional<String> address,
            List<String> release,
            Consumer<Boolean> watches) {
        String words = release.stream().map(ShellWord::quoted).collect(Collectors.joining(" "));
        String introduction =
                address.map(ip -> "address " + ip + "\n").orElse("")
                        + (words.isEmpty() ? "" : "release " + words + "\n");
        var guard = new ServiceGuard(socket, introduction, watches);
        guard.keeper.start();
        return guard;
    }

    /// Starts a guard that has nothing to release, and waits until it is ready.
    ///
    /// @throws IOException saying why there is none
    public static void probe(Path socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(socket));
            if (channel.read(ByteBuffer.allocate(READY_MAX)) <= 0) {
                throw new IOException("the guard exited immediately");
            }
        }
    }

    @Override
    public void arm() {
        tell(true);
    }

    @Override
    public void disarm() {
        tell(false);
    }

    /// Always true, because the guard is replaced automatically.
    @Override
    public boolean isAlive() {
        return true;
    }

    @Override
    public void close() {
        SocketChannel last;
        synchronized (this) {
            closed = true;
            last = guard;
        }
        closeQuietly(last);
        keeper.interrupt();
    }

    private synchronized void tell(boolean up) {
        if (armed == up) {
            return;
        }
        armed = up;
        SocketChannel now = guard;
        if (now != null) {
            try {
                send(now, state());
            } catch (IOException e) {
                LOG.debug("the guard has closed the connection", e);
                closeQuietly(now);
            }
        }
    }

    private String state() {
        return armed ? "up\n" : "down\n";
    }

    private void keep() {
        try {
            while (!isClosed()) {
                runOnce();
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs one guard, from its start to its end.
    private void runOnce() {
        boolean ready = false;
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(socket));
            ByteBuffer word = ByteBuffer.allocate(READY_MAX);
            ready = channel.read(word) > 0;
            if (ready) {
                introduce(channel);
                while (channel.read(word.clear()) >= 0) {
                    // The guard sends nothing after `ready`; only its end matters.
                }
            }
            complain("the guard has exited");
        } catch (IOException e) {
            complain(String.valueOf(e.getMessage()));
        }
        synchronized (this) {
            guard = null;
        }
        if (ready && !isClosed()) {
            watches.accept(false);
        }
    }

    private void introduce(SocketChannel channel) throws IOException {
        synchronized (this) {
            if (closed) {
                return;
            }
            send(channel, introduction + state());
            guard = channel;
            complained = false;
        }
        watches.accept(true);
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized void complain(String why) {
        if (!complained && !closed) {
            complained = true;
            LOG.warn(
                    "no guard of the virtual IP is running outside of this service,"
                            + " trying again each second: socket={} error={}; check that"
                            + " pgwatchdog-guard.socket is started and that this user may open it",
                    socket,
                    why);
        }
    }

    private static void send(SocketChannel channel, String text) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private static void closeQuietly(@Nullable SocketChannel channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("closing the connection to the guard", e);
            }
        }
    }
}
