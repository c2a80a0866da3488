package org.pgwatchdog.bridge.access;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.session.HostNames;

/// The order of the two requests that replace the only backend of Pgpool-II with another one.
///
/// If the new backend is attached first, Pgpool-II is never without a backend, and refuses no client. However, it then logs in to the
/// old backend, too, without a time limit (native `find_primary_node`). So an old backend that does not react is detached first.
final class PrimaryExchange {
    /// How long the old backend may take to accept or refuse a connection, and then to answer.
    private static final Duration REACTION_MAX = Duration.ofMillis(100);

    /// A GSSENCRequest, which PostgreSQL answers with one byte and does not log.
    private static final long REQUEST = (8L << 32) | 80_877_104;

    private PrimaryExchange() {}

    /// Blocks for a moment.
    ///
    /// @param backends where each backend is, by its number
    static List<PoolChange> steps(List<Endpoint> backends, int old, int successor) {
        List<PoolChange> steps =
                List.of(new PoolChange.Attach(successor), new PoolChange.Detach(old));
        return old < backends.size() && reacts(backends.get(old)) ? steps : steps.reversed();
    }

    private static boolean reacts(Endpoint backend) {
        int millis = (int) REACTION_MAX.toMillis();
        try (Socket socket = new Socket()) {
            var address = HostNames.resolve(backend.host(), REACTION_MAX).getFirst();
            socket.setSoTimeout(millis);
            socket.connect(new InetSocketAddress(address, backend.port()), millis);
            new DataOutputStream(socket.getOutputStream()).writeLong(REQUEST);
            int _ = socket.getInputStream().read();
            return true;
        } catch (ConnectException _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
