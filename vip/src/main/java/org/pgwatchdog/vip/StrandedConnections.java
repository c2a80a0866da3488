package org.pgwatchdog.vip;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.vip.linux.AddressText;
import org.pgwatchdog.vip.linux.TcpConnections;
import org.pgwatchdog.vip.linux.TickleAcks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the connections that were still open when their address left this host, for example because its lease had expired.
///
/// This host cannot reset them any more, and it does not know whether the address will come back. It therefore sends
/// [TickleAcks], which end a connection only if another host has the address. If the address stays away, it also closes its
/// own ends, so that the sessions behind them release their locks. Thread-safe; never blocks.
final class StrandedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(StrandedConnections.class);

    /// The shortest time for which the address may come back without a loss of connections.
    static final Duration PATIENCE_MIN = Duration.ofSeconds(10);

    /// How long clients are still tickled after this host has closed its ends.
    private static final Duration AFTERWARDS = Duration.ofSeconds(20);

    /// Linux answers one invalid segment of a connection in 500 ms (`tcp_invalid_ratelimit`).
    private static final Duration INTERVAL = Duration.ofMillis(550);

    private final LocalVip local;
    private final TcpConnections connections = new TcpConnections();

    /// Counts the arrivals and departures of the address. Each one ends the watch before it.
    private long generation;

    private boolean watching;

    StrandedConnections(LocalVip local) {
        this.local = local;
    }

    /// Begins to watch, because the address has left this host. Does nothing if a watch is running.
    ///
    /// @param patience the time after which this host closes its ends
    synchronized void watch(Duration patience) {
        if (!watching) {
            watching = true;
            long mine = ++generation;
            Task.run("stranded-connections", () -> run(mine, patience));
        }
    }

    /// Ends the watch, because the address comes back.
    synchronized void stop() {
        watching = false;
        generation++;
    }

    private synchronized boolean isCurrent(long mine) {
        return generation == mine;
    }

    private void run(long mine, Duration patience) {
        try {
            List<TcpConnections.Ends> clients = connections.list(local.address());
            if (!clients.isEmpty() && tickle(clients, mine, patience)) {
                local.resetConnections();
                var _ = tickle(clients, mine, AFTERWARDS);
            }
        } catch (IOException e) {
            LOG.debug("cannot list the connections of {}", AddressText.of(local.address()), e);
        } finally {
            synchronized (this) {
                watching = watching && !isCurrent(mine);
            }
        }
    }

    /// @return false if the address has come back
    private boolean tickle(List<TcpConnections.Ends> clients, long mine, Duration length) {
        List<TcpConnections.Ends> remote =
                clients.stream()
                        .filter(one -> !one.remote().getAddress().equals(local.address()))
                        .toList();
        var time = new TimeLimit(length);
        while (isCurrent(mine) && local.surelyAbsent()) {
            if (time.spent()) {
                return true;
            }
            try {
                TickleAcks.send(remote);
            } catch (IOException e) {
                LOG.debug("cannot reach the clients of {}", AddressText.of(local.address()), e);
            }
            if (!Waits.sleep(INTERVAL)) {
                break;
            }
        }
        return false;
    }
}
