package org.pgwatchdog.bridge.ipc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.pgwatchdog.wire.ipc.IpcFrame;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One local client: waits for its request, then for the reply, then closes the connection. Runs on the channel's event
/// loop, except [#answer(Optional)].
final class IpcSession extends SimpleChannelInboundHandler<IpcFrame> {
    private static final Logger LOG = LoggerFactory.getLogger(IpcSession.class);

    private final Channel channel;
    private final long client;
    private final IpcServer server;
    private final Duration requestTime;
    private boolean asked;

    /// A session for a channel that is being set up.
    ///
    /// @param client identifies the connection; never reused
    /// @param requestTime how long the request may take
    IpcSession(Channel channel, long client, IpcServer server, Duration requestTime) {
        this.channel = channel;
        this.client = client;
        this.server = server;
        this.requestTime = requestTime;
    }

    long client() {
        return client;
    }

    /// Sends `reply`, if there is one, and closes. Any thread.
    void answer(Optional<IpcFrame> reply) {
        if (reply.isPresent()) {
            quietly(channel.writeAndFlush(reply.get()).addListener(ChannelFutureListener.CLOSE));
        } else {
            quietly(channel.close());
        }
    }

    /// Closes without a reply. Any thread.
    ChannelFuture close() {
        return channel.close();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        closeAfter(requestTime, "no complete request was received");
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, IpcFrame request) {
        if (asked) {
            LOG.debug("a second request on one connection client={}", client);
            quietly(context.close());
            return;
        }
        asked = true;
        closeAfter(IpcLimits.REPLY_TIME_MAX, "no reply was received");
        server.requested(this, request);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        server.left(this);
    }

    /// Reports a frame that is too long to the client. Any other error counts as a broken connection.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("local client failed client={} reason={}", client, cause.getMessage());
        if (cause instanceof DecoderException && !asked) {
            asked = true;
            server.unreadable(this);
        } else {
            quietly(context.close());
        }
    }

    private void closeAfter(Duration time, String why) {
        boolean askedBefore = asked;
        Future<?> timer =
                channel.eventLoop()
                        .schedule(
                                () -> {
                                    if (asked == askedBefore) {
                                        LOG.debug("{} client={}", why, client);
                                        quietly(channel.close());
                                    }
                                },
                                time.toMillis(),
                                TimeUnit.MILLISECONDS);
        quietly(channel.closeFuture().addListener(_ -> timer.cancel(false)));
    }

    /// Ignores the result of a close or of a last write: if it fails, the connection is closed all the same.
    static void quietly(Future<?> ignored) {}
}
