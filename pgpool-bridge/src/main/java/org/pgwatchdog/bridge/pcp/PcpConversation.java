package org.pgwatchdog.bridge.pcp;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.session.HostNames;
import org.pgwatchdog.wire.ProtocolLimits;
import org.pgwatchdog.wire.pcp.PcpAnswer;
import org.pgwatchdog.wire.pcp.PcpAnswerReader;
import org.pgwatchdog.wire.pcp.PcpClientCodec;
import org.pgwatchdog.wire.pcp.PcpFrame;
import org.pgwatchdog.wire.pcp.PcpRequest;

/// One connection to a pgpool, for one call. Blocks; used by one thread, but any thread may [#abandon] it, which ends
/// whatever blocks.
final class PcpConversation implements AutoCloseable {
    private final PcpTarget target;
    private volatile String doing;
    private Optional<SocketChannel> channel = Optional.empty();
    private Optional<DataInputStream> in = Optional.empty();
    private boolean abandoned;
    private boolean quarantineReported;

    PcpConversation(PcpTarget target) {
        this.target = target;
        this.doing = "waiting for earlier calls to " + target;
    }

    /// The current action, for messages.
    String doing() {
        return doing;
    }

    /// Sets the current action.
    void busyWith(String what) {
        doing = what;
    }

    /// Whether a connection was established; only for the thread that uses it.
    boolean wasConnected() {
        return in.isPresent();
    }

    /// Connects to the socket, or to the first of the host's addresses that accepts the connection.
    void connect() throws IOException {
        Optional<Path> socket = target.socket();
        if (socket.isPresent()) {
            busyWith("connecting to " + target);
            connect(UnixDomainSocketAddress.of(socket.get()));
            return;
        }
        busyWith("looking up the host name " + target.host());
        List<InetAddress> addresses = HostNames.resolve(target.host(), PcpLimits.LOOK_UP_MAX);
        busyWith("connecting to " + target);
        for (int index = 0; ; index++) {
            try {
                connect(new InetSocketAddress(addresses.get(index), target.port()));
                return;
            } catch (AsynchronousCloseException given) {
                throw given;
            } catch (IOException failed) {
                if (index == addresses.size() - 1) {
                    throw failed;
                }
            }
        }
    }

    /// Sends a request and reads its whole answer.
    ///
    /// @throws org.pgwatchdog.wire.ProtocolException if the received data is no answer to it
    PcpAnswer ask(PcpRequest request) throws IOException {
        send(request);
        busyWith("waiting for " + words(request) + " from " + target);
        PcpAnswerReader reader = new PcpAnswerReader(request);
        while (true) {
            Optional<PcpAnswer> answer = reader.accept(receive());
            if (answer.isPresent()) {
                quarantineReported = reader.isQuarantineReported();
                return answer.get();
            }
        }
    }

    /// Whether the last answer had node records that tell if a node is quarantined; only for the thread that asked.
    boolean wasQuarantineReported() {
        return quarantineReported;
    }

    /// Sends a request without waiting for an answer.
    void send(PcpRequest request) throws IOException {
        busyWith("asking " + target + " for " + words(request));
        ByteBuffer bytes = ByteBuffer.wrap(PcpClientCodec.encode(request).bytes());
        SocketChannel open = channel.orElseThrow();
        while (bytes.hasRemaining()) {
            open.write(bytes);
        }
    }

    /// Describes a request for an operator.
    private static String words(PcpRequest request) {
        return switch (request) {
            case PcpRequest.Salt _, PcpRequest.Login _ -> "the login";
            case PcpRequest.CountNodes _ -> "the node count";
            case PcpRequest.GetNodes(OptionalInt id) ->
                    id.isPresent() ? "the state of backend " + id.getAsInt() : "the nodes";
            case PcpRequest.CountClients _ -> "the processes";
            case PcpRequest.ListParameters _ -> "the names of its parameters";
            case PcpRequest.GetHealthStatistics(int id) ->
                    "the health check statistics of backend " + id;
            case PcpRequest.GetWatchdog _ -> "the watchdog cluster";
            case PcpRequest.Attach(int id) -> "the attachment of backend " + id;
            case PcpRequest.Detach(int id, boolean gracefully) ->
                    "the " + (gracefully ? "graceful " : "") + "detachment of backend " + id;
            case PcpRequest.Promote(int id, boolean _, boolean gracefully) ->
                    "the " + (gracefully ? "graceful " : "") + "promotion of backend " + id;
            case PcpRequest.Recover(int id) -> "the recovery of backend " + id;
            case PcpRequest.Stop _ -> "the shutdown";
            case PcpRequest.Reload _ -> "the reload";
            case PcpRequest.RotateLog _ -> "the log rotation";
            case PcpRequest.InvalidateCache _ -> "the invalidation of the query cache";
            case PcpRequest.End _ -> "the end of the session";
            case PcpRequest.NotServed _, PcpRequest.Malformed _, PcpRequest.Unknown _ ->
                    "an invalid request";
        };
    }

    private PcpFrame receive() throws IOException {
        DataInputStream from = in.orElseThrow();
        int type = from.readUnsignedByte();
        int length =
                PcpFrame.payloadLength(type, from.readInt(), ProtocolLimits.PCP_ANSWER_LENGTH_MAX);
        byte[] payload = from.readNBytes(length);
        if (payload.length < length) {
            throw new EOFException();
        }
        return new PcpFrame((char) type, payload);
    }

    private void connect(SocketAddress address) throws IOException {
        SocketChannel opened =
                address instanceof UnixDomainSocketAddress
                        ? SocketChannel.open(java.net.StandardProtocolFamily.UNIX)
                        : SocketChannel.open();
        synchronized (this) {
            close();
            channel = Optional.of(opened);
            if (abandoned) {
                close();
                throw new AsynchronousCloseException();
            }
        }
        opened.connect(address);
        in =
                Optional.of(
                        new DataInputStream(
                                new BufferedInputStream(Channels.newInputStream(opened))));
    }

    /// Ends the connection, also while it is being opened. Any thread.
    synchronized void abandon() {
        abandoned = true;
        close();
    }

    @Override
    public synchronized void close() {
        try {
            if (channel.isPresent()) {
                channel.get().close();
            }
        } catch (IOException alreadyLost) {
            // The connection is not used any more.
            busyWith("closing the connection to " + target);
        }
    }
}
