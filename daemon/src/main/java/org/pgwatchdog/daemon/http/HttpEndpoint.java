package org.pgwatchdog.daemon.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.logging.RepeatLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An HTTP/1.1 server for GET and HEAD with a fixed set of paths and one request per connection. Request bodies are
/// ignored. A slow or misbehaving client only loses its own connection. The response headers allow browsers to run and
/// load only content of this server, and a website cannot read the pages through the browser of an administrator
/// (the `Host` header tells).
public final class HttpEndpoint implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);

    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:;"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// The path of a page that answers all requests without a page of their own, with any method. HAProxy's health
    /// check, for example, sends OPTIONS.
    static final String ANY_PATH = "*";

    /// Maximum number of connections. One more closes the one that has been silent the longest, so that a crowd of silent
    /// ones does not keep a load balancer from asking. If all have asked, the new one is closed.
    static final int CONNECTIONS_MAX = 64;

    /// How often a crowd is told.
    private static final Duration CROWD_TOLD_EVERY = Duration.ofMinutes(1);

    /// What a `Host` header may be on loopback: an address, `localhost`, or a name without a dot. Nobody can point such a
    /// name of his own at this host.
    private static final Pattern OWN_HOST =
            Pattern.compile(
                    "(?i)(\\[[0-9a-f:.%]+]|[0-9.]+|([^.:]+\\.)?localhost\\.?|[^.:]+)(:[0-9]{1,5})?");

    /// The paths for health checks, which come with any `Host`. They have nothing for a stranger.
    private static final Set<String> FOR_HEALTH_CHECKS = Set.of("/leader", "/livez", "/readyz");

    /// Maximum lifetime of a connection with one request and one response. Does not apply to open pages.
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(10);

    static final int REQUEST_LINE_MAX = 4 << 10;

    private static final int HEADERS_MAX = 16 << 10;

    private final EventLoop loop;
    private final Map<String, HttpPage> pages;
    private final Map<String, OpenPages> feeds = new HashMap<>();
    private @Nullable Channel listener;
    private int connections;
    private final Set<Channel> silent = new LinkedHashSet<>();
    private final RepeatLimit crowds = new RepeatLimit(1, CROWD_TOLD_EVERY);

    /// @param pages by path
    public HttpEndpoint(EventLoop loop, Map<String, HttpPage> pages) {
        this(loop, pages, Map.of());
    }

    /// @param pages by path
    /// @param feeds sources of server-sent events, by path
    public HttpEndpoint(EventLoop loop, Map<String, HttpPage> pages, Map<String, HttpFeed> feeds) {
        this.loop = loop;
        this.pages = Map.copyOf(pages);
        feeds.forEach((path, feed) -> this.feeds.put(path, new OpenPages(loop, feed)));
    }

    /// Binds the address of `http_listen`.
    ///
    /// @return the bound address, with the actual port if port 0 was requested
    /// @throws IOException naming the address that cannot be bound
    public InetSocketAddress start(InetSocketAddress address) throws IOException {
        return start(address, "http_listen");
    }

    /// Binds the address of the given parameter.
    InetSocketAddress start(InetSocketAddress address, String parameter) throws IOException {
        var binding =
                new ServerBootstrap()
                        .group(loop, loop)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline().addLast(codec(), new Exchange());
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IOException(
                    "cannot listen for HTTP on "
                            + address.getHostString()
                            + ":"
                            + address.getPort()
                            + " ("
                            + binding.cause().getMessage()
                            + "); change "
                            + parameter
                            + " or set it to ''",
                    binding.cause());
        }
        listener = binding.channel();
        return (InetSocketAddress) binding.channel().localAddress();
    }

    @Override
    public void close() {
        if (listener != null) {
            listener.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
            listener = null;
        }
    }

    private void tellCrowd(Channel closed) {
        if (crowds.admit("crowd").isEmpty()) {
            return;
        }
        LOG.warn(
                "more than {} HTTP connections at a time: idle connections are closed. local={} closed={}",
                CONNECTIONS_MAX,
                closed.localAddress(),
                closed.remoteAddress());
    }

    private static HttpServerCodec codec() {
        return new HttpServerCodec(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(REQUEST_LINE_MAX)
                        .setMaxHeaderSize(HEADERS_MAX));
    }

    /// One connection.
    private final class Exchange extends SimpleChannelInboundHandler<HttpObject> {
        private boolean asked;
        private @Nullable ScheduledFuture<?> end;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            silent.add(context.channel());
            if (++connections > CONNECTIONS_MAX) {
                Channel longest = silent.iterator().next();
                silent.remove(longest);
                tellCrowd(longest);
                var _ = longest.close();
                if (longest.equals(context.channel())) {
                    return;
                }
            }
            end =
                    loop.schedule(
                            () -> {
                                var _ = context.close();
                            },
                            CONNECTION_TIMEOUT.toMillis(),
                            TimeUnit.MILLISECONDS);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (asked || !(part instanceof HttpRequest request)) {
                return;
            }
            asked = true;
            silent.remove(context.channel());
            boolean head = request.method().equals(HttpMethod.HEAD);
            if (!request.decoderResult().isSuccess()) {
                respond(context, HttpAnswer.text(400, "bad request"), false);
            } else if (!head
                    && !request.method().equals(HttpMethod.GET)
                    && !pages.containsKey(ANY_PATH)) {
                respond(context, HttpAnswer.text(405, "only GET and HEAD"), false);
            } else if (!isAskedByItsName(context.channel(), request)) {
                respond(
                        context,
                        HttpAnswer.text(
                                421,
                                "use localhost or an IP address as the host name; a reverse proxy must also send"
                                        + " such a Host header"),
                        head);
            } else {
                String accept = String.join(",", request.headers().getAll(HttpHeaderNames.ACCEPT));
                serve(context, request.uri(), accept, head);
            }
        }

        /// Whether a browser on this host has not been tricked: a website may have its own name point at 127.0.0.1, and then
        /// reads the pages as its own. The browser sends that name.
        private boolean isAskedByItsName(Channel channel, HttpRequest request) {
            String host = request.headers().get(HttpHeaderNames.HOST);
            return host == null
                    || host.isEmpty()
                    || pages.containsKey(ANY_PATH)
                    || FOR_HEALTH_CHECKS.contains(pathOf(request.uri()))
                    || !(channel.localAddress() instanceof InetSocketAddress here)
                    || !here.getAddress().isLoopbackAddress()
                    || OWN_HOST.matcher(host).matches();
        }

        private void serve(
                ChannelHandlerContext context, String target, String accept, boolean head) {
            String path = pathOf(target);
            OpenPages feed = feeds.get(path);
            if (feed != null) {
                open(context, feed, head);
                return;
            }
            HttpPage page = pages.getOrDefault(path, pages.get(ANY_PATH));
            if (page == null) {
                respond(context, HttpAnswer.text(404, "not found: " + path), head);
                return;
            }
            page.answer(target, accept)
                    .whenCompleteAsync(
                            (answer, failure) -> {
                                if (failure == null) {
                                    respond(context, answer, head);
                                } else {
                                    LOG.warn("{} failed: {}", path, failure.toString());
                                    respond(
                                            context,
                                            HttpAnswer.text(503, "the core does not answer"),
                                            head);
                                }
                            },
                            loop);
        }

        private void open(ChannelHandlerContext context, OpenPages feed, boolean head) {
            if (feed.isFull()) {
                respond(
                        context,
                        HttpAnswer.text(
                                503,
                                OpenPages.OPEN_PAGES_MAX
                                        + " pages are open already; close one, or read /status"),
                        head);
                return;
            }
            var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            describe(response.headers(), "text/event-stream");
            var begun = context.writeAndFlush(response);
            if (head) {
                begun.addListener(ChannelFutureListener.CLOSE);
                return;
            }
            if (end != null) {
                end.cancel(false);
            }
            feed.add(context.channel());
        }

        private void respond(ChannelHandlerContext context, HttpAnswer answer, boolean head) {
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            var response =
                    new DefaultFullHttpResponse(
                            HttpVersion.HTTP_1_1,
                            HttpResponseStatus.valueOf(answer.status()),
                            head ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
            describe(response.headers(), answer.contentType());
            response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length);
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        private static void describe(HttpHeaders headers, String contentType) {
            headers.set(HttpHeaderNames.CONTENT_TYPE, contentType)
                    .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                    .set(HttpHeaderNames.CONNECTION, "close")
                    .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY)
                    .set("x-content-type-options", "nosniff")
                    .set("referrer-policy", "no-referrer");
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            connections--;
            silent.remove(context.channel());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("HTTP connection closed: {}", cause.toString());
            var _ = context.close();
        }

        private static String pathOf(String uri) {
            int query = uri.indexOf('?');
            return query < 0 ? uri : uri.substring(0, query);
        }
    }
}
