package org.pgwatchdog.daemon.failover;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.MaintenanceMarker;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;

/// Turns maintenance mode on and off, on this node and in the cluster. Thread-safe; the changes block, with a limit.
///
/// A node in this mode neither fences nor promotes. The primary's node therefore enters the mode last and leaves it first.
/// Otherwise it could be unfenced while the other nodes are still willing to promote a standby.
///
/// Each end of the mode increments a *generation*. A node that was absent at that time sees the higher generation of the others
/// when it returns, and leaves the mode. A node that starts outside the mode also learns the generation. A mode that it later begins
/// alone would otherwise look as if it had ended.
public final class Maintenance {
    /// How often a node in the mode asks the others.
    private static final Duration COMPARISON = Duration.ofSeconds(1);

    private static final Request.OfMaintenance STATE = new Request.MaintenanceState();

    private final MaintenanceMarker marker;
    private final Collection<LocalServer> servers;
    private final Nodes cluster;
    private final PeriodicWatch watch =
            new PeriodicWatch("maintenance", this::compareWithOthers, COMPARISON);
    private boolean started;

    /// Whether this process has learned the generation from a majority.
    private boolean informed;

    private String lastFailure = "";
    private volatile int generation;
    private volatile boolean on;
    private volatile Optional<Fencing> fencing = Optional.empty();
    private volatile Supplier<Optional<String>> objectionToStart = Optional::empty;

    /// The fencing of this host's servers.
    public interface Fencing {
        /// Lets the servers run without a permit.
        ///
        /// @throws IOException if a primary that may not accept writes would then do so
        void suspendFencing() throws IOException;

        /// Requires permits again, and waits briefly for the first one.
        void resumeFencing();
    }

    Maintenance(MaintenanceMarker marker, Collection<LocalServer> servers, Nodes cluster) {
        this.servers = List.copyOf(servers);
        this.generation = marker.generation();
        this.marker = marker;
        this.cluster = cluster;
        this.on = marker.exists();
    }

    /// Connects the fencing, which is created later.
    public void governs(Fencing servers) {
        fencing = Optional.of(servers);
    }

    /// Sets the check that says why a stopped server of this host must not start as a primary. It may block, with a limit.
    void checkStartsWith(Supplier<Optional<String>> objection) {
        objectionToStart = objection;
    }

    public boolean isOn() {
        return on;
    }

    /// Call this after fencing has started.
    synchronized void start() {
        started = true;
        watch.start();
    }

    void close() {
        watch.close();
    }

    /// Carries out a node's request about the mode of this node.
    Reply answer(Request.OfMaintenance request) {
        return switch (request) {
            case Request.MaintenanceState _ -> state();
            case Request.BeginMaintenance begin -> setByNode(true, begin.generation());
            case Request.EndMaintenance end -> setByNode(false, end.generation());
        };
    }

    private Reply state() {
        boolean isOn = on;
        return new Reply(Trouble.NONE, "", Report.unknown(-1), WalHistory.NONE, generation, isOn);
    }

    private Reply setByNode(boolean wanted, int ordered) {
        if (ordered >= 0) {
            return setHere(wanted, ordered);
        }
        // A node of an earlier release sends no generation.
        return setHere(wanted, wanted ? latestGeneration(states()) : generation + (on ? 1 : 0));
    }

    private List<Reply> states() {
        return cluster.askOthers(STATE.order());
    }

    private int latestGeneration(List<Reply> states) {
        return states.stream().mapToInt(one -> (int) one.bytes()).reduce(generation, Math::max);
    }

    /// Leaves the mode if the cluster has ended it. After a boot, lets the primary start once a majority is known to be in the
    /// mode, because the remaining nodes cannot have promoted a standby. A forced quorum at another site can, so this site must
    /// also be known to be active. If an operator has promoted a standby, the server stays stopped.
    void compareWithOthers() {
        boolean isActive = !cluster.mayBeAtInactiveSite();
        long reachable = cluster.nodes().stream().filter(cluster::isReachable).count();
        List<Reply> states = states();
        long agreeing =
                1
                        + states.stream()
                                .filter(one -> one.busy() || OrderJson.isNotUnderstood(one))
                                .count();
        boolean byMajority = isActive && 2 * (cluster.nodes().size() - agreeing) < cluster.voters();
        boolean mayStart = on && (isOfThisBoot() ? marker.hasDeferred() : byMajority);
        Optional<String> objection = mayStart ? objectionToStart.get() : Optional.empty();
        synchronized (this) {
            int latest = latestGeneration(states);
            informed |=
                    2 * reachable > cluster.voters()
                            && states.stream().allMatch(Maintenance::isAnswer);
            if (!on) {
                advanceTo(latest);
                watch.runIf(started && !informed);
                return;
            }
            Reply reply =
                    latest > generation
                            ? setHere(false, latest)
                            : mayStart ? confirm(objection) : Reply.done(-1, "");
            String failure = reply.failure().toString();
            if (!reply.succeeded() && !failure.equals(lastFailure)) {
                cluster.tell(
                        true,
                        "this node could not apply the cluster's maintenance mode: " + failure);
            }
            lastFailure = failure;
            if (on && states.stream().anyMatch(this::hasMissedBeginning)) {
                includeReturnedNodes();
            }
        }
    }

    private boolean hasMissedBeginning(Reply state) {
        return state.succeeded() && !state.busy() && state.bytes() <= generation;
    }

    /// The primary of this host is not fenced, and a node outside the mode could replace it with the vote of a witness. The caller holds
    /// the lock, and the primary's node leaves the mode first, so this cannot undo the end of the mode.
    private void includeReturnedNodes() {
        if (!isOfThisBoot() || cluster.besidePrimary().stream().noneMatch(cluster::isLocal)) {
            return;
        }
        for (NodeId id : cluster.nodes()) {
            if (cluster.isReachable(id) && hasMissedBeginning(send(id, STATE))) {
                Reply _ = send(id, new Request.BeginMaintenance(generation, false));
            }
        }
    }

    private boolean isOfThisBoot() {
        try {
            return marker.isOfThisBoot();
        } catch (IOException _) {
            return false;
        }
    }

    private Reply confirm(Optional<String> objection) {
        try {
            if (objection.isPresent()) {
                if (marker.hasDeferred()) {
                    marker.dropDeferred();
                    cluster.tell(true, objection.get());
                }
            } else {
                marker.set(true);
                marker.startDeferred(servers);
            }
            return Reply.done(-1, "");
        } catch (IOException e) {
            return Reply.failed(-1, String.valueOf(e.getMessage()));
        }
    }

    /// Changes the mode of this node alone.
    private synchronized Reply setHere(boolean wanted, int newGeneration) {
        try {
            if (on && (!wanted || newGeneration > generation)) {
                end();
            }
            advanceTo(newGeneration);
            if (wanted && on) {
                marker.set(true);
            } else if (wanted) {
                begin();
                cluster.tell(true, "this node has entered maintenance mode");
            }
            return Reply.done(-1, "");
        } catch (IOException e) {
            return Reply.failed(-1, String.valueOf(e.getMessage()));
        } finally {
            watch.runIf(started && (on || !informed));
        }
    }

    /// A full disk must not keep the mode from ending. An absent node can learn the generation from any other node.
    private void advanceTo(int newGeneration) {
        if (newGeneration > generation) {
            generation = newGeneration;
            try {
                marker.setGeneration(newGeneration);
            } catch (IOException e) {
                cluster.tell(
                        true, "could not record the end of maintenance mode in state_dir: " + e);
            }
        }
    }

    private void end() throws IOException {
        marker.holdBackDeferred(servers);
        marker.set(false);
        fencing.ifPresent(Fencing::resumeFencing);
        on = false;
        cluster.tell(false, "this node has left maintenance mode");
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
        List<NodeId> missing = nodes.stream().filter(id -> !answers(id)).toList();
        if (!missing.isEmpty() && !forced) {
            return Reply.failed(
                    -1,
                    "node "
                            + missing.getFirst()
                            + " is not running, or is not a pgwatchdog. Start it, or make sure that"
                            + " PostgreSQL is stopped on its host and add --force");
        }
        nodes.removeAll(missing);
        int latest = latestGeneration(nodes.stream().map(id -> send(id, STATE)).toList());
        Request.OfMaintenance order =
                wanted
                        ? new Request.BeginMaintenance(latest, false)
                        : new Request.EndMaintenance(latest + 1, false);
        for (NodeId id : nodes) {
            Reply reply = send(id, order);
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
        String later =
                wanted
                        ? "\nrepeat this command when these nodes are back: "
                        : "\nthese nodes leave the mode when they are back: ";
        return Reply.done(-1, missing.isEmpty() ? result : result + later + missing);
    }

    /// A host that has just lost power still counts as reachable for some time.
    private boolean answers(NodeId id) {
        if (!cluster.isReachable(id)) {
            return false;
        }
        return isAnswer(send(id, STATE));
    }

    private static boolean isAnswer(Reply state) {
        return state.succeeded() || OrderJson.isNotUnderstood(state);
    }

    private Reply send(NodeId id, Request.OfMaintenance request) {
        // A node without manage_replication has no reply, and never promotes a server.
        return cluster.isLocal(id)
                ? answer(request)
                : cluster.ask(id, request.order()).orElse(Reply.done(-1, ""));
    }
}
