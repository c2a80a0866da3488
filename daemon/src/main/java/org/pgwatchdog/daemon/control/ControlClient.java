package org.pgwatchdog.daemon.control;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.command.time.TimeLimit;

/// The client side of the control socket: sends one request and reads its answer. A client that follows the event
/// history then reads one line per event. Not thread-safe.
public final class ControlClient implements AutoCloseable {
    /// Maximum length of an answer line that the client accepts, in characters. The status of 128 nodes is far shorter.
    public static final int ANSWER_LENGTH_MAX = 4 << 20;

    /// A control character other than tab and newline, as it is or as JSON escapes it; or any other escape sequence.
    private static final Pattern ESCAPE_OR_CONTROL =
            Pattern.compile(
                    "[\\p{Cc}&&[^\\t]]|\\\\(?:[bfr]|u00(?i:0[0-8b-f]|[189][0-9a-f]|7f)|(?<harmless>.))");

    private final Path socket;
    private final SocketChannel channel;
    private final Selector selector;
    private ByteBuffer received = ByteBuffer.allocate(8 << 10).flip();

    /// The daemon cannot be reached.
    public static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnreachableException(Path socket, IOException cause) {
            super(
                    "no pgwatchdog answers on "
                            + socket
                            + " ("
                            + cause.getMessage()
                            + "); start it (systemctl start pgwatchdog, or pgwatchdog run), or, if it"
                            + " is running, run this command as root or as the daemon's user",
                    cause);
        }
    }

    private ControlClient(Path socket, SocketChannel channel, Selector selector) {
        this.socket = socket;
        this.channel = channel;
        this.selector = selector;
    }

    /// Connects and sends `request`.
    ///
    /// @throws UnreachableException if the daemon cannot be reached
    public static ControlClient ask(Path socket, ControlRequest request) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
            send(channel, request);
            channel.configureBlocking(false);
            Selector selector = Selector.open();
            channel.register(selector, SelectionKey.OP_READ);
            return new ControlClient(socket, channel, selector);
        } catch (IOException failed) {
            channel.close();
            throw new UnreachableException(socket, failed);
        }
    }

    private static void send(SocketChannel channel, ControlRequest request) {
        ByteBuffer line =
                ByteBuffer.wrap((request.toJson() + "\n").getBytes(StandardCharsets.UTF_8));
        try {
            while (line.hasRemaining()) {
                channel.write(line);
            }
        } catch (IOException _) {
            // A busy daemon answers and closes without a look at the request. The answer can still
            // be read.
        }
    }

    /// Sends one request, waits for its answer as long as this kind of request may take, and closes.
    public static ControlAnswer exchange(Path socket, ControlRequest request) throws IOException {
        return exchange(socket, request, request.answerTimeout());
    }

    /// Sends one request, waits at most `limit` for its answer, and closes. For a long request about the databases, the limit
    /// only applies to a daemon that has stopped responding, because the daemon itself waits for progress.
    public static ControlAnswer exchange(Path socket, ControlRequest request, Duration limit)
            throws IOException {
        try (ControlClient client = ask(socket, request)) {
            if (request instanceof ControlRequest.Database(var order) && order.kind().isLong()) {
                client.awaitWhileDaemonResponds(limit, new TimeLimit(order.kind().totalLimit()));
            }
            return client.answer(limit);
        }
    }

    private void awaitWhileDaemonResponds(Duration limit, TimeLimit total) throws IOException {
        while (selector.select(limit.toMillis()) == 0 && !total.spent()) {
            ControlAnswer _ = exchange(socket, new ControlRequest.Status());
        }
        selector.selectedKeys().clear();
    }

    /// Reads the answer.
    ///
    /// @throws IOException if no readable answer came within `limit`
    public ControlAnswer answer(Duration limit) throws IOException {
        String line =
                line(limit)
                        .orElseThrow(() ->
                                new IOException("the daemon closed " + socket + " unexpectedly"));
        try {
            return ControlAnswer.parse(line);
        } catch (IllegalArgumentException bad) {
            throw new IOException(bad.getMessage(), bad);
        }
    }

    /// Reads the next line; empty if the daemon has closed the connection.
    public Optional<String> line(Duration limit) throws IOException {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            Optional<String> line = takeLine();
            if (line.isPresent()) {
                return line;
            }
            long rest = end - System.nanoTime();
            if (rest <= 0 || selector.select(Math.max(1, rest / 1_000_000)) == 0) {
                throw new IOException(
                        "no answer on " + socket + " within " + limit.toMillis() + " ms");
            }
            selector.selectedKeys().clear();
            if (!fill()) {
                return Optional.empty();
            }
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        channel.close();
    }

    private boolean fill() throws IOException {
        received.compact();
        if (!received.hasRemaining()) {
            if (received.capacity() >= ANSWER_LENGTH_MAX) {
                throw new IOException("the daemon's answer is too long");
            }
            received = ByteBuffer.allocate(received.capacity() * 2).put(received.flip());
        }
        int count = channel.read(received);
        received.flip();
        return count >= 0;
    }

    /// Root may be reading the answer on a terminal, which takes control characters as commands.
    private static String printable(String json) {
        return ESCAPE_OR_CONTROL
                .matcher(json)
                .replaceAll(found -> found.group("harmless") == null ? "?" : "$0");
    }

    private Optional<String> takeLine() {
        for (int index = received.position(); index < received.limit(); index++) {
            if (received.get(index) == '\n') {
                byte[] line = new byte[index - received.position()];
                received.get(line).get();
                return Optional.of(printable(new String(line, StandardCharsets.UTF_8)));
            }
        }
        return Optional.empty();
    }
}
