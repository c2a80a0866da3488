package org.pgwatchdog.lifecheck.probe;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import io.netty.channel.unix.UnixChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.pgwatchdog.lifecheck.LifecheckLimits;

/// The event loop of the heartbeat sockets, with one thread, and methods to open sockets on it. It uses plain NIO. If a
/// socket must be bound to a device, all sockets use Netty's epoll transport instead, because the JDK does not support
/// `SO_BINDTODEVICE`.
public final class DatagramSockets implements AutoCloseable {
    /// The size of the receive buffer. It is longer than any heartbeat, so a datagram that was truncated to it is
    /// rejected for its size.
    static final int DATAGRAM_MAX = 512;

    /// The value of `IPTOS_LOWDELAY` (wd_heartbeat.c `wd_create_hb_send_socket`).
    private static final int LOWDELAY = 0x10;

    private static final int SOL_SOCKET = 1;
    private static final int SO_BINDTODEVICE = 25;
    private static final int IFNAMSIZ = 16;

    private static final ChannelOption<ByteBuffer> BIND_TO_DEVICE =
            new RawUnixChannelOption("SO_BINDTODEVICE", SOL_SOCKET, SO_BINDTODEVICE, IFNAMSIZ);

    private final EventLoopGroup group;
    private final boolean epoll;
    private final Duration openMax;

    /// @param openMax the time limit for opening one socket
    DatagramSockets(boolean epoll, Duration openMax) {
        this.epoll = epoll;
        this.openMax = openMax;
        IoHandlerFactory handlers = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        this.group =
                new MultiThreadIoEventLoopGroup(
                        1,
                        task -> {
                            Thread thread = new Thread(task, "lifecheck-heartbeat");
                            thread.setDaemon(true);
                            return thread;
                        },
                        handlers);
    }

    /// Starts the event loop.
    ///
    /// @param device a device to which a socket will be bound, if any
    /// @throws IOException if this process cannot bind to devices; names what is missing
    public static DatagramSockets open(Optional<String> device) throws IOException {
        if (device.isPresent() && !Epoll.isAvailable()) {
            throw new IOException(
                    "heartbeat_device '"
                            + device.get()
                            + "' needs SO_BINDTODEVICE, thus Linux and Netty's native epoll"
                            + " transport (netty-transport-native-epoll for "
                            + System.getProperty("os.arch")
                            + "), which is not available here: leave heartbeat_device empty or"
                            + " install it",
                    Epoll.unavailabilityCause());
        }
        return new DatagramSockets(device.isPresent(), LifecheckLimits.SOCKET_OPEN_MAX);
    }

    EventLoopGroup group() {
        return group;
    }

    /// Opens an unconnected socket on an ephemeral port that is only used for sending. Blocks for a short time.
    Channel sender(Optional<String> device) throws IOException {
        Bootstrap bootstrap =
                bootstrap(new SilentHandler())
                        .option(ChannelOption.IP_TOS, LOWDELAY)
                        .option(ChannelOption.AUTO_READ, false);
        return open(bootstrap, new InetSocketAddress(0), device);
    }

    /// Opens a socket on `address` that passes datagrams to `handler`. Blocks for a short time.
    Channel receiver(InetSocketAddress address, Optional<String> device, ChannelHandler handler)
            throws IOException {
        Bootstrap bootstrap =
                bootstrap(handler)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new FixedRecvByteBufAllocator(DATAGRAM_MAX));
        if (epoll) {
            bootstrap.option(UnixChannelOption.SO_REUSEPORT, true);
        } else {
            bootstrap.option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
        }
        return open(bootstrap, address, device);
    }

    private Bootstrap bootstrap(ChannelHandler handler) {
        Class<? extends DatagramChannel> type =
                epoll ? EpollDatagramChannel.class : NioDatagramChannel.class;
        return new Bootstrap().group(group).channel(type).handler(handler);
    }

    /// Binds the socket to a device. This is not done by an option of the bootstrap, because the bootstrap would only
    /// log a failure and continue without the device.
    private static void bindTo(String device, Channel channel) throws IOException {
        try {
            channel.config().setOption(BIND_TO_DEVICE, deviceName(device));
        } catch (ChannelException e) {
            close(channel);
            throw new IOException(
                    "cannot bind the heartbeat socket to heartbeat_device '"
                            + device
                            + "' (check that the interface exists; kernels before 5.7 also require"
                            + " the capability CAP_NET_RAW): "
                            + e.getMessage(),
                    e);
        }
    }

    private static ByteBuffer deviceName(String device) {
        ByteBuffer name = ByteBuffer.allocateDirect(IFNAMSIZ);
        name.put(0, device.getBytes(StandardCharsets.UTF_8));
        return name;
    }

    private Channel open(Bootstrap bootstrap, InetSocketAddress address, Optional<String> device)
            throws IOException {
        ChannelFuture bound = bootstrap.bind(address);
        if (!bound.awaitUninterruptibly(openMax.toMillis(), TimeUnit.MILLISECONDS)) {
            // The event loop will find the socket closed when it gets to it.
            ChannelFuture _ = bound.channel().close();
            throw new IOException(
                    cannotOpen(address, device)
                            + "its thread was not scheduled within "
                            + openMax.toMillis() / 1000.0
                            + " s: this machine is overloaded, or was paused");
        }
        if (!bound.isSuccess()) {
            close(bound.channel());
            throw new IOException(cannotOpen(address, device) + bound.cause(), bound.cause());
        }
        if (device.isPresent()) {
            bindTo(device.get(), bound.channel());
        }
        return bound.channel();
    }

    private static String cannotOpen(InetSocketAddress address, Optional<String> device) {
        return "cannot open the heartbeat socket "
                + address
                + device.map(name -> " on device '" + name + "'").orElse("")
                + ": ";
    }

    private static void close(Channel channel) {
        channel.close()
                .awaitUninterruptibly(
                        LifecheckLimits.SOCKET_CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS)
                .awaitUninterruptibly(
                        LifecheckLimits.SOCKET_CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// The handler of a sending socket, which receives nothing.
    private static final class SilentHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable e) {
            // Each send reports its own error.
        }
    }
}
