package org.pgwatchdog.daemon.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.bouncycastle.tls.TlsFatalAlertReceived;
import org.bouncycastle.tls.TlsProtocol;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.NodeId;

/// Encrypts and decrypts the bytes of one connection. No byte is passed on before the handshake has completed. Netty's own
/// TLS handler cannot be used, because the JDK has no pre-shared keys. Runs on the event loop.
final class TlsHandler extends ChannelDuplexHandler {
    private final PeerTls.Session session;
    private final Consumer<Result> listener;
    private @Nullable TlsProtocol protocol;
    private boolean answered;
    private boolean established;
    private boolean ended;

    /// What has become of the session. [Established] may be followed by [Failed].
    sealed interface Result {}

    /// Both sides have proved the key.
    record Established() implements Result {}

    /// The other side closed the connection without sending a byte, as a watchdog without TLS does.
    record Unanswered() implements Result {}

    /// The other side has refused the handshake with an alert.
    record Refused() implements Result {}

    /// The connection ended during the handshake.
    record Interrupted() implements Result {}

    /// The other side has sent something that was not made with the key.
    record Failed(String reason) implements Result {}

    TlsHandler(PeerTls.Session session, Consumer<Result> listener) {
        this.session = session;
        this.listener = listener;
    }

    /// The node that has proved the key; empty until the handshake has completed.
    Optional<NodeId> authenticatedPeer() {
        return established ? session.peer() : Optional.empty();
    }

    /// Whether a guest has proved the key.
    boolean isAuthenticatedGuest() {
        return established && session.isGuest();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws IOException {
        context.fireChannelActive();
        flushHandshake(context, protocol());
    }

    private TlsProtocol protocol() throws IOException {
        if (protocol == null) {
            protocol = session.begin();
        }
        return protocol;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
        byte[] received = take((ByteBuf) message);
        if (ended) {
            return;
        }
        answered = true;
        TlsProtocol tls = protocol();
        try {
            tls.offerInput(received);
        } catch (IOException | RuntimeException failure) {
            flushHandshake(context, tls);
            end(resultOf(failure));
            context.fireExceptionCaught(new IOException("TLS: " + failure.getMessage(), failure));
            return;
        }
        flushHandshake(context, tls);
        if (!established && tls.isConnected()) {
            established = true;
            listener.accept(new Established());
        }
        if (established && tls.getAvailableInputBytes() > 0) {
            byte[] clear = new byte[tls.getAvailableInputBytes()];
            int length = tls.readInput(clear, 0, clear.length);
            context.fireChannelRead(Unpooled.wrappedBuffer(clear, 0, length));
        }
    }

    private Result resultOf(Exception failure) {
        if (failure instanceof TlsFatalAlertReceived && !established) {
            return new Refused();
        }
        return new Failed(
                established
                        ? "a message was altered on the network"
                        : session.refusal()
                                .orElse("its TLS handshake was not made with wd_authkey"));
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
            throws IOException {
        byte[] clear = take((ByteBuf) message);
        TlsProtocol tls = protocol();
        if (clear.length > 0) {
            tls.writeApplicationData(clear, 0, clear.length);
        }
        var _ = context.write(output(tls), promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!established) {
            end(answered ? new Interrupted() : new Unanswered());
        }
        context.fireChannelInactive();
    }

    /// Ends a handshake that has taken too long. Does nothing after the handshake.
    ///
    /// @return whether the connection is to be closed
    boolean abandonHandshake() {
        if (!established) {
            end(new Interrupted());
        }
        return !established;
    }

    private void end(Result result) {
        if (!ended) {
            ended = true;
            listener.accept(result);
        }
    }

    private static void flushHandshake(ChannelHandlerContext context, TlsProtocol tls) {
        if (tls.getAvailableOutputBytes() > 0) {
            var _ = context.writeAndFlush(output(tls));
        }
    }

    private static ByteBuf output(TlsProtocol tls) {
        byte[] records = new byte[tls.getAvailableOutputBytes()];
        return Unpooled.wrappedBuffer(records, 0, tls.readOutput(records, 0, records.length));
    }

    private static byte[] take(ByteBuf buffer) {
        try {
            return ByteBufUtil.getBytes(buffer);
        } finally {
            buffer.release();
        }
    }
}
