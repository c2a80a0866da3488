package org.pgwatchdog.daemon.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// The options of peer sockets, as natives set them (protocol v4, 3.6 and 3.7), plus limits.
public final class PeerSockets {
    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(
                    PeerConnection.UNSENT_BYTES_MAX / 2, PeerConnection.UNSENT_BYTES_MAX);

    /// How long a connection attempt may take. Natives wait for the system (minutes).
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /// Connections waiting to be accepted (native: 2 x 128).
    private static final int BACKLOG = 256;

    /// Kernel keep-alive: idle seconds, seconds between probes, probes. A silent host costs its
    /// connection after 10 + 3 x 3 s.
    private static final int KEEPALIVE_IDLE_SECONDS = 10;

    private static final int KEEPALIVE_INTERVAL_SECONDS = 3;

    private static final int KEEPALIVE_PROBES = 3;

    private PeerSockets() {}

    /// Opens a listener.
    ///
    /// @param install sets up the pipeline of each accepted connection
    /// @return what accepts connections
    /// @throws IOException naming the address, if it cannot be bound
    public static Channel listen(
            EventLoop loop, InetSocketAddress address, Consumer<ChannelPipeline> install)
            throws IOException {
        var binding =
                new ServerBootstrap()
                        .group(loop, loop)
                        .channel(NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                        .childHandler(initializer(install))
                        .bind(address)
                        .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IOException(
                    "cannot listen on "
                            + address.getHostString()
                            + ":"
                            + address.getPort()
                            + ": "
                            + reasonOf(binding.cause()),
                    binding.cause());
        }
        return binding.channel();
    }

    /// An outbound connection, still to be connected.
    ///
    /// @param install sets up its pipeline
    public static Bootstrap connecting(EventLoop loop, Consumer<ChannelPipeline> install) {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                .handler(initializer(install));
    }

    private static ChannelInitializer<SocketChannel> initializer(
            Consumer<ChannelPipeline> install) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                keepAlive(channel);
                install.accept(channel.pipeline());
            }
        };
    }

    /// Whether the peer's host answered that nobody listens; "no route" is of the same class.
    public static boolean isRefused(@Nullable Throwable cause) {
        // By type: the C library translates the text.
        return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
    }

    /// What went wrong, in words of the system where it has some.
    public static String reasonOf(@Nullable Throwable cause) {
        if (cause == null) {
            return "unknown reason";
        }
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }

    private static void keepAlive(SocketChannel channel) {
        channel.config().setTcpNoDelay(true).setKeepAlive(true);
        channel.config()
                .setOption(
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
                        KEEPALIVE_IDLE_SECONDS);
        channel.config()
                .setOption(
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                        KEEPALIVE_INTERVAL_SECONDS);
        channel.config()
                .setOption(
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), KEEPALIVE_PROBES);
    }
}
