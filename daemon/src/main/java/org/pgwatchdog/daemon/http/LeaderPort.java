package org.pgwatchdog.daemon.http;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The port of `leader_listen` for health checks of load balancers. It is open while clients should use this node, and
/// closed otherwise. Every HTTP request is answered with 200.
public final class LeaderPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderPort.class);

    /// How often the port is adapted to the leadership. Load balancers check once a second at most.
    static final Duration LOOK = Duration.ofMillis(200);

    private final InetSocketAddress address;
    private final BooleanSupplier leads;
    private final HttpEndpoint endpoint;
    private final PeriodicWatch watch;
    private boolean open;
    private boolean complained;

    /// @param leads whether clients should use this node
    public LeaderPort(EventLoop loop, InetSocketAddress address, BooleanSupplier leads) {
        this.address = address;
        this.leads = leads;
        this.endpoint =
                new HttpEndpoint(
                        loop,
                        Map.of(
                                HttpEndpoint.ANY_PATH,
                                _ ->
                                        CompletableFuture.completedFuture(
                                                HttpAnswer.text(200, "leader"))));
        this.watch = new PeriodicWatch("leader-port", this::follow, LOOK).atEnd(endpoint::close);
    }

    /// Starts to follow the leadership.
    public void start() {
        watch.start();
    }

    private void follow() {
        boolean wanted = leads.getAsBoolean();
        if (wanted && !open) {
            open = open();
        } else if (!wanted && open) {
            endpoint.close();
            open = false;
        }
    }

    /// Tries to open the port. If it is taken, the next attempt may succeed; leadership does not depend on it.
    private boolean open() {
        try {
            var _ = endpoint.start(address, "leader_listen");
            complained = false;
            return true;
        } catch (IOException taken) {
            if (!complained) {
                complained = true;
                LOG.warn(
                        "load balancers cannot detect that this node is the leader: {}",
                        taken.getMessage());
            }
            return false;
        }
    }

    /// Closes the port at once.
    @Override
    public void close() {
        watch.close();
    }
}
