package org.pgwatchdog.lifecheck.probe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.lifecheck.HeartbeatDestination;
import org.pgwatchdog.lifecheck.HeartbeatSettings;
import org.pgwatchdog.lifecheck.LifecheckLimits;
import org.pgwatchdog.lifecheck.TimeSource;
import org.pgwatchdog.session.ServerAddresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends one heartbeat per keepalive to every destination, whatever its state. The first one is sent at once (protocol
/// v4, 14.4; native `wd_hb_sender`). Each destination has its own socket, and each datagram its own send time. Runs on
/// the heartbeat event loop.
///
/// A host name is looked up again for every heartbeat, but on another thread. The heartbeat goes to the last known
/// addresses, so that a broken name server does not stop it. It goes to all of them, because nobody tells which of
/// them leads to the peer; copies have the same send time, and receivers count one. Failed sends are counted and logged at limited
/// intervals. After a failure, a socket bound to a device is opened again, because a device that was removed and added
/// again is a new one for the kernel.
public final class HeartbeatSender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

    private final HeartbeatSettings settings;
    private final SendClock clock;
    private final HeartbeatCounters counters;
    private final Executor resolver;
    private final Complaints complaints;
    private final List<Route> routes = new CopyOnWriteArrayList<>();
    private @Nullable ScheduledFuture<?> timer;

    /// @param resolver runs blocking name look-ups
    public HeartbeatSender(
            HeartbeatSettings settings,
            TimeSource time,
            HeartbeatCounters counters,
            Executor resolver) {
        this.settings = settings;
        this.clock = new SendClock(time);
        this.counters = counters;
        this.resolver = resolver;
        this.complaints = new Complaints(time, LifecheckLimits.LOG_REPEAT);
    }

    /// Opens the sockets and starts to send.
    ///
    /// @throws IOException if one cannot be opened; [#close] closes those opened before
    public void open(DatagramSockets sockets) throws IOException {
        for (HeartbeatDestination destination : settings.destinations()) {
            routes.add(new Route(destination, sockets));
        }

        // One timer, because each wakes the thread.
        timer =
                sockets.group()
                        .next()
                        .scheduleWithFixedDelay(
                                () -> routes.forEach(Route::beat),
                                0,
                                settings.keepalive().toNanos(),
                                TimeUnit.NANOSECONDS);
    }

    /// Changes the destinations. Blocks, so it must not be called on the event loop.
    public void sendTo(List<HeartbeatDestination> destinations, DatagramSockets sockets)
            throws IOException {
        List<HeartbeatDestination> missing = new ArrayList<>(destinations);
        for (Route route : List.copyOf(routes)) {
            if (!missing.remove(route.destination)) {
                routes.remove(route);
                route.stop();
            }
        }
        for (HeartbeatDestination destination : missing) {
            routes.add(new Route(destination, sockets));
        }
    }

    @Override
    public void close() {
        ScheduledFuture<?> running = timer;
        if (running != null) {
            running.cancel(false);
        }
        routes.forEach(Route::stop);
        routes.clear();
    }

    private byte[] datagram(InetAddress to, long sendMicros) {
        return settings.dialect()
                .encodeFor(to, settings.announcedHost(), settings.announcedPort(), sendMicros);
    }

    /// The socket of one destination.
    private final class Route {
        private final HeartbeatDestination destination;
        private final DatagramSockets sockets;
        private final EventLoop loop;
        private final AtomicBoolean resolving = new AtomicBoolean();
        private final AtomicBoolean reopening = new AtomicBoolean();
        private volatile Channel channel;
        private volatile boolean closed;
        private final boolean named;
        private List<InetAddress> addresses;

        Route(HeartbeatDestination destination, DatagramSockets sockets) throws IOException {
            this.destination = destination;
            this.sockets = sockets;
            this.channel = sockets.sender(destination.device());
            this.loop = channel.eventLoop();
            this.addresses = literal(destination.host());
            this.named = addresses.isEmpty();
        }

        void stop() {
            closed = true;
            channel.close().awaitUninterruptibly();
        }

        /// Catches all exceptions, because one would end the timer for good.
        private void beat() {
            try {
                sendAndResolve();
            } catch (RuntimeException e) {
                failed(e.toString());
            }
        }

        private void sendAndResolve() {
            send(addresses);
            if (named && !closed && resolving.compareAndSet(false, true)) {
                resolver.execute(this::resolve);
            }
        }

        /// Nothing for a name.
        private static List<InetAddress> literal(String host) {
            try {
                return List.of(InetAddress.ofLiteral(host));
            } catch (IllegalArgumentException _) {
                return List.of();
            }
        }

        /// Looks up the addresses outside the event loop. It may take any time; only one look-up runs at a time.
        private void resolve() {
            try {
                List<InetAddress> found =
                        ServerAddresses.resolve(
                                destination.host(),
                                destination.port(),
                                LifecheckLimits.LOOK_UP_MAX);
                if (!loop.isShuttingDown()) {
                    loop.execute(() -> resolved(found));
                }
            } catch (UnknownHostException e) {
                failed("unknown host");
            } finally {
                resolving.set(false);
            }
        }

        private void resolved(List<InetAddress> found) {
            boolean first = addresses.isEmpty();
            addresses = found;
            if (first && !closed) {
                send(found);
            }
        }

        /// Sends one heartbeat to all addresses.
        private void send(List<InetAddress> to) {
            if (to.isEmpty()) {
                return;
            }
            long sendMicros = clock.next();
            Tally tally = new Tally(to.size());
            for (InetAddress address : to) {
                InetSocketAddress target = new InetSocketAddress(address, destination.port());
                ByteBuf content = Unpooled.wrappedBuffer(datagram(address, sendMicros));
                channel.writeAndFlush(new DatagramPacket(content, target))
                        .addListener(outcome -> {
                            if (tally.isComplete(outcome)) {
                                sent(tally);
                            }
                        });
            }
        }

        /// One address that takes the heartbeat is enough: others may have no route from here.
        private void sent(Tally tally) {
            if (tally.anySent) {
                counters.countSent();
                if (complaints.settle(destination.toString())) {
                    LOG.info("heartbeats are sent again destination={}", destination);
                }
            } else if (!closed) {
                failed(tally.failure);
                if (destination.device().isPresent() && reopening.compareAndSet(false, true)) {
                    resolver.execute(this::reopen);
                }
            }
        }

        private void reopen() {
            try {
                Channel fresh = sockets.sender(destination.device());
                Channel stale = channel;
                channel = fresh;
                stale.close().awaitUninterruptibly();
                if (closed) {
                    fresh.close().awaitUninterruptibly();
                }
            } catch (IOException e) {
                failed(String.valueOf(e.getMessage()));
            } finally {
                reopening.set(false);
            }
        }

        private void failed(String why) {
            counters.countSendFailed();
            complaints
                    .mayLog(destination.toString())
                    .ifPresent(omitted ->
                            LOG.warn(
                                    "heartbeat not sent destination={} why=\"{}\"" + " omitted={}",
                                    destination,
                                    why,
                                    omitted));
        }
    }

    /// How the copies of one heartbeat fared. Used on the event loop only.
    private static final class Tally {
        private int left;
        private boolean anySent;
        private String failure = "";

        Tally(int copies) {
            this.left = copies;
        }

        /// Counts a copy, and says whether it was the last one.
        boolean isComplete(Future<?> outcome) {
            anySent |= outcome.isSuccess();
            if (!outcome.isSuccess()) {
                failure = String.valueOf(outcome.cause());
            }
            return --left == 0;
        }
    }
}
