package org.pgwatchdog.bridge.ipc;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.IpcReply;
import org.pgwatchdog.core.message.IpcRequest;
import org.pgwatchdog.wire.ipc.IpcAuthentication;
import org.pgwatchdog.wire.ipc.IpcFrame;
import org.pgwatchdog.wire.ipc.IpcFrameDecoder;
import org.pgwatchdog.wire.ipc.IpcFrameEncoder;
import org.pgwatchdog.wire.ipc.IpcServerCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server of the local command socket that pgpool's own tools use (protocol v4, chapter 16). Each connection
/// carries one request and is closed after the reply.
///
/// The request of a client that passed authentication becomes [Event.IpcRequested]. If the client leaves before its
/// reply, [Event.IpcClientGone] follows. Invalid requests are answered here. A slow or silent client does not delay
/// others. The sink is called on the server's event loop and must not block.
public final class IpcServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IpcServer.class);

    private final IpcSocketFile file;
    private final IpcAuthentication authentication;
    private final Consumer<Event> sink;
    private final Duration requestTime;
    private final IpcServerCodec codec = new IpcServerCodec();
    private final Map<Long, IpcSession> waiting = new ConcurrentHashMap<>();
    private final Map<Long, IpcSession> connected = new ConcurrentHashMap<>();
    private final AtomicLong lastClient = new AtomicLong();
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("ipc", true), NioIoHandler.newFactory());
    private Optional<Channel> listener = Optional.empty();

    /// Creates a server that is not bound yet.
    ///
    /// @param socket the socket's path: `<wd_ipc_socket_dir>/.s.PGPOOLWD_CMD.<wd_port>`
    /// @param sink receives the requests
    public IpcServer(Path socket, IpcAuthentication authentication, Consumer<Event> sink) {
        this(socket, authentication, sink, IpcLimits.REQUEST_TIME_MAX);
    }

    /// As above, with another time limit for requests.
    IpcServer(
            Path socket,
            IpcAuthentication authentication,
            Consumer<Event> sink,
            Duration requestTime) {
        this.file = new IpcSocketFile(socket.toAbsolutePath().normalize());
        this.authentication = authentication;
        this.sink = sink;
        this.requestTime = requestTime;
    }

    /// Binds the socket, with mode 0700. Removes a file that a dead process left.
    ///
    /// @throws IOException naming the obstacle, for example another watchdog that answers there
    public synchronized void start() throws IOException {
        if (listener.isPresent() || group.isShuttingDown()) {
            throw new IllegalStateException("the IPC server was started before");
        }
        listen();
        // Netty wakes an NIO thread without any timer every second.
        var _ = group.schedule(() -> {}, 365, TimeUnit.DAYS);
    }

    /// Binds the socket of a running server again if another program has removed its file.
    public synchronized void restore() throws IOException {
        if (listener.isPresent() && Files.notExists(file.path())) {
            file.stopListening();
            listener.get().close().awaitUninterruptibly();
            listen();
        }
    }

    private void listen() throws IOException {
        file.makeRoom();
        ServerSocketChannel bound;
        try {
            bound = file.bind();
        } catch (IOException refused) {
            throw new IOException(
                    "cannot listen on " + file.path() + ": " + refused.getMessage(), refused);
        }
        ChannelFuture accepting =
                new ServerBootstrap()
                        .group(group)
                        .channelFactory(() -> new NioServerDomainSocketChannel(bound))
                        .childHandler(new Accepting())
                        .register()
                        .awaitUninterruptibly();
        listener = Optional.of(accepting.channel());
        if (!accepting.isSuccess()) {
            close();
            throw new IOException("cannot listen on " + file.path(), accepting.cause());
        }
        LOG.info("listening for local clients socket={}", file.path());
    }

    /// Answers a client and closes its connection. Does nothing if the client has left. Any thread.
    public void reply(long client, IpcReply reply) {
        IpcSession session = waiting.remove(client);
        if (session != null) {
            session.answer(codec.encode(reply));
        }
    }

    /// Closes all connections and removes the socket.
    @Override
    public synchronized void close() {
        // Netty deletes the file at the address of a socket that it closes, even if a successor has
        // it by then. One that
        // is closed already has no address.
        file.stopListening();
        listener.ifPresent(channel -> channel.close().awaitUninterruptibly());
        listener = Optional.empty();
        waiting.clear();
        for (IpcSession session : connected.values()) {
            IpcSession.quietly(session.close());
        }
        try {
            file.remove();
        } catch (IOException stuck) {
            LOG.warn("cannot remove the socket socket={}", file.path(), stuck);
        }
        group.shutdownGracefully(0, IpcLimits.CLOSE_TIME_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(IpcLimits.CLOSE_TIME_MAX.toMillis());
    }

    private void fail(IpcSession session, Optional<String> message) {
        session.answer(codec.encode(new IpcReply.Failure(message)));
    }

    /// Handles the request of a session. Like [#unreadable] and [#left], it runs on the event loop.
    void requested(IpcSession session, IpcFrame frame) {
        Optional<String> refusal = authentication.refusal(frame);
        if (refusal.isPresent()) {
            LOG.warn("refused a local client reason=\"{}\" request={}", refusal.get(), frame);
            fail(session, refusal);
            return;
        }
        IpcRequest request = codec.decode(frame);
        if (request instanceof IpcRequest.Malformed malformed) {
            LOG.debug("invalid request request={} reason={}", frame, malformed.reason());
            session.answer(codec.encode(IpcServerCodec.answer(malformed)));
            return;
        }
        waiting.put(session.client(), session);
        try {
            sink.accept(new Event.IpcRequested(session.client(), request));
        } catch (RuntimeException refused) {
            LOG.warn("a local client's request could not be queued request={}", frame, refused);
            waiting.remove(session.client());
            fail(session, Optional.empty());
        }
    }

    void unreadable(IpcSession session) {
        fail(session, Optional.of("request too long"));
    }

    void left(IpcSession session) {
        connected.remove(session.client());
        if (waiting.remove(session.client()) != null) {
            sink.accept(new Event.IpcClientGone(session.client()));
        }
    }

    /// Sets up each accepted connection.
    private final class Accepting extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            IpcSession session =
                    new IpcSession(
                            channel, lastClient.incrementAndGet(), IpcServer.this, requestTime);
            channel.pipeline().addLast(new IpcFrameDecoder(), new IpcFrameEncoder(), session);
            if (connected.size() >= IpcLimits.CLIENTS_MAX) {
                LOG.warn("too many local clients limit={}", IpcLimits.CLIENTS_MAX);
                fail(session, Optional.of("too many clients"));
            } else {
                connected.put(session.client(), session);
            }
        }
    }
}
