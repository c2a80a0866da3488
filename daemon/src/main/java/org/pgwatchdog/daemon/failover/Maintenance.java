package org.pgwatchdog.daemon.failover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.database.MaintenanceMarker;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;

/// Turns maintenance mode on and off, on this node and in the cluster. Thread-safe; the changes block, with a limit.
///
/// A node in this mode neither fences nor promotes. The primary's node therefore enters the mode last and leaves it first.
/// Otherwise it could be unfenced while the other nodes are still willing to promote a standby.
public final class Maintenance {
    private final MaintenanceMarker marker;
    private final NodeCluster cluster;
    private volatile boolean on;
    private volatile Optional<Fencing> fencing = Optional.empty();

    /// The fencing of this host's servers.
    public interface Fencing {
        /// Lets the servers run without a permit.
        ///
        /// @throws IOException if a primary that may not accept writes would then do so
        void suspendFencing() throws IOException;

        /// Requires permits again, and waits briefly for the first one.
        void resumeFencing();
    }

    Maintenance(MaintenanceMarker marker, NodeCluster cluster) {
        this.marker = marker;
        this.cluster = cluster;
        this.on = marker.exists();
    }

    /// Connects the fencing, which is created later.
    public void governs(Fencing servers) {
        fencing = Optional.of(servers);
    }

    boolean isOn() {
        return on;
    }

    /// Changes the mode of this node alone.
    synchronized Reply setHere(boolean wanted) {
        if (wanted == on) {
            return Reply.done(-1, "");
        }
        try {
            if (wanted) {
                begin();
            } else {
                marker.set(false);
                fencing.ifPresent(Fencing::resumeFencing);
                on = false;
            }
        } catch (IOException e) {
            return Reply.failed(-1, String.valueOf(e.getMessage()));
        }
        cluster.tell(
                wanted, "this node has " + (wanted ? "entered" : "left") + " maintenance mode");
        return Reply.done(-1, "");
    }

    private void begin() throws IOException {
        on = true;
        try {
            if (fencing.isPresent()) {
                fencing.get().suspendFencing();
            }
            marker.set(true);
        } catch (IOException e) {
            fencing.ifPresent(Fencing::resumeFencing);
            on = false;
            throw e;
        }
    }

    /// Changes the mode of all nodes.
    ///
    /// @param forced whether to leave out the nodes that cannot be reached
    Reply setEverywhere(boolean wanted, boolean forced) {
        Set<NodeId> besidePrimary = cluster.besidePrimary();
        List<NodeId> nodes = new ArrayList<>(cluster.nodes());
        nodes.sort(Comparator.comparing(id -> besidePrimary.contains(id) == wanted));
        List<NodeId> missing = nodes.stream().filter(id -> !cluster.isReachable(id)).toList();
        if (!missing.isEmpty() && !forced) {
            return Reply.failed(
                    -1,
                    "node "
                            + missing.getFirst()
                            + " is not running, or is not a pgwatchdog. Start it, or make sure that"
                            + " PostgreSQL is stopped on its host and add --force");
        }
        nodes.removeAll(missing);
        for (NodeId id : nodes) {
            Reply reply = set(id, wanted);
            if (!reply.succeeded()) {
                return Reply.failed(
                        -1,
                        "node "
                                + id
                                + ": "
                                + reply.failure()
                                + ". The nodes may now differ; run pgwatchdog"
                                + " maintenance on or off again");
            }
        }
        String result =
                wanted
                        ? "maintenance mode is on: pgwatchdog does not promote, start, stop, rewind or fence PostgreSQL"
                        : "maintenance mode is off";
        return Reply.done(
                -1,
                missing.isEmpty()
                        ? result
                        : result + "\nrepeat this command when these nodes are back: " + missing);
    }

    private Reply set(NodeId id, boolean wanted) {
        Order.Kind kind = wanted ? Order.Kind.BEGIN_MAINTENANCE : Order.Kind.END_MAINTENANCE;
        // A node without manage_replication has no reply, and never promotes a server.
        return cluster.isLocal(id)
                ? setHere(wanted)
                : cluster.ask(id, Order.of(kind, -1)).orElse(Reply.done(-1, ""));
    }
}
