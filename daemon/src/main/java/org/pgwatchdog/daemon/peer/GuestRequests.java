package org.pgwatchdog.daemon.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import org.bouncycastle.tls.TlsClientProtocol;
import org.bouncycastle.tls.TlsFatalAlertReceived;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.peer.OrderPackets;
import org.pgwatchdog.wire.peer.PeerPacket;
import org.pgwatchdog.wire.peer.PeerPacketEncoder;

/// Single requests on connections of their own, between hosts that have the cluster's key but need not know each other as members
/// (docs/development/protocol/peer.md, "Guests").
public final class GuestRequests {
    /// The number of requests that are answered at the same time. The connection of a further one is closed.
    private static final int REQUESTS_MAX = 32;

    private static final int REPLY_BYTES_MAX = 1 << 20;

    private GuestRequests() {}

    /// Sends a request on a connected socket, and waits for the reply within the socket's timeout.
    public static String ask(Socket socket, PeerAuthentication key, String request)
            throws IOException {
        socket.setTcpNoDelay(true);
        var tls = new TlsClientProtocol(socket.getInputStream(), socket.getOutputStream());
        try {
            tls.connect(PeerTls.guest(key));
        } catch (TlsFatalAlertReceived e) {
            throw new IOException("it has another key, or runs an earlier release", e);
        }
        ByteBuf packet = Unpooled.buffer();
        PeerPacketEncoder.write(
                new PeerPacket(OrderPackets.ORDER, 1, request.getBytes(StandardCharsets.UTF_8)),
                packet);
        tls.getOutputStream().write(ByteBufUtil.getBytes(packet));
        var in = new DataInputStream(tls.getInputStream());
        in.skipNBytes(Byte.BYTES + Integer.BYTES); // The type and the command ID.
        int length = in.readInt();
        if (length <= 0 || length > REPLY_BYTES_MAX) {
            throw new IOException("it has not understood the request");
        }
        return new String(in.readNBytes(length), StandardCharsets.UTF_8);
    }

    /// Answers a guest's packet on a worker thread, and then closes its connection.
    static void answer(
            PeerConnection connection,
            PeerPacket packet,
            UnaryOperator<String> handler,
            SafeExecutor loop) {
        Runnable work =
                () -> {
                    byte[] reply =
                            handler.apply(new String(packet.payload(), StandardCharsets.UTF_8))
                                    .getBytes(StandardCharsets.UTF_8);
                    loop.run(() -> {
                        connection.write(
                                new PeerPacket(OrderPackets.REPLY, packet.commandId(), reply),
                                () -> {});
                        connection.closeAfterFlush("the guest has its reply");
                    });
                };
        if (packet.typeCode() != OrderPackets.ORDER
                || !Task.tryRun("guest-request", REQUESTS_MAX, work)) {
            connection.close("the guest's request was not accepted");
        }
    }
}
