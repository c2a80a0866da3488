package org.pgwatchdog.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.loop.CoreLoop;
import org.pgwatchdog.daemon.peer.RequestChannel;
import org.pgwatchdog.lifecheck.Lifecheck;

/// One generation of the watchdog protocol, from the sockets to the core: [ModernStack] for Pgpool-II 3.5 and later,
/// [LegacyStack] for 3.3 and 3.4. The rest of the daemon (virtual IP, bridge, status, operators) is the same for both
/// and reaches the core through this interface. Thread-safe.
interface ProtocolStack extends AutoCloseable {
    /// Opens the listeners for peers and for pgpool's own tools.
    ///
    /// @throws IOException with one line that names the obstacle and the remedy; the caller must then call [#close]
    void listen(WatchdogSettings settings) throws IOException;

    /// Creates the socket for pgpool's own tools again if its file has been removed.
    default void restoreSocket() throws IOException {}

    /// Starts the core; the listeners are already open.
    ///
    /// @param vipStays how long the virtual IP may stay on this host, where the last process has left it for this one;
    ///     zero if it is not here
    void start(Duration vipStays);

    /// Queues an event that both generations know.
    ///
    /// @return false if the event was refused: the queue is full, or the core has ended
    boolean offer(Event event);

    /// The loop that drives the core.
    CoreLoop<?, ?> loop();

    /// A snapshot of the core's state; see [CoreLoop#snapshot()].
    default CompletableFuture<ClusterSnapshot> snapshot() {
        return loop().snapshot();
    }

    /// Asks another pgwatchdog node for its history. Without an answer, it fails with an [IOException] that names the
    /// reason.
    CompletableFuture<byte[]> ask(NodeId peer, byte[] question);

    /// The channel for requests between pgwatchdog nodes.
    default RequestChannel requestChannel() {
        return RequestChannel.NONE;
    }

    /// The addresses of other hosts that try to join as this node.
    default List<String> duplicatesOf(NodeId node) {
        return List.of();
    }

    /// The highest election term that this node has stored before its start, or has heard of since. Returns at once.
    default long highestTerm() {
        return 0;
    }

    /// Until when a promise to another node keeps this one from becoming the leader; zero if none does. Returns at once.
    default MonotonicTime promisedUntil() {
        return MonotonicTime.ZERO;
    }

    /// Keeps an earlier release on this host from voting. Blocks.
    default void excludeEarlierReleases() throws IOException {}

    /// Connects to other members, and has the core count their votes. [#use] must follow.
    default void changeMembers(WatchdogSettings next, Event.MembersChanged members) {}

    /// Applies a reloaded configuration. It differs only in settings that can change at run time.
    void use(WatchdogSettings next);

    /// Reports that the operator's commands for this backend event have run here, or that there were none. The rest of
    /// the failover may still take longer. Only the legacy core waits for it; from 3.5 on the leader decides alone.
    default void commandsRan(DatabaseEventId id) {}

    /// The life check with this generation's heartbeats; not started yet.
    Lifecheck lifecheck();

    /// Closes the listeners and all connections.
    @Override
    void close();
}
