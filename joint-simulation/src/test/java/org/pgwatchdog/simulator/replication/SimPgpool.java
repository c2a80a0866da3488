package org.pgwatchdog.simulator.replication;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.bridge.engine.PoolView;
import org.pgwatchdog.core.model.BackendStatuses;

/// A model of the Pgpool-II on one host with `bridge_mode = 'managed'`, where it has neither health checks nor hooks. It handles
/// one request at a time, searches for the primary among the attached backends, and refuses PCP during its first search and
/// for a second after each change.
/// Its status file survives a power failure. Times are milliseconds.
final class SimPgpool {
    /// `search_primary_node_timeout` in seconds.
    private static final int SEARCHES = 10;

    final SortedSet<Integer> attached = new TreeSet<>();
    int primary;

    /// Whether it could serve clients after its last start without a request of the bridge.
    boolean foundPrimaryAtStart;

    /// What `StoredBackendStatus` keeps on the same disk.
    List<Integer> storedAsDetached = List.of();

    private final World world;
    private final SimHost host;
    private final Deque<PoolChange> requests = new ArrayDeque<>();
    private int incarnation;
    private boolean running = true;
    private boolean busy;
    private long refusesUntil;

    SimPgpool(World world, SimHost host) {
        this.world = world;
        this.host = host;
        world.plan.names().keySet().stream().filter(host::knowsOf).forEach(attached::add);
    }

    void stop() {
        incarnation++;
        running = false;
        requests.clear();
        primary = -1;
    }

    void start() {
        later(
                world.chance.between(100, 3000),
                () -> {
                    running = true;
                    busy = true;
                    refusesUntil = Long.MAX_VALUE;
                    if (attached.isEmpty()) {
                        // Pgpool-II ignores a status file in which all backends are down.
                        world.plan.names().keySet().stream()
                                .filter(host::knowsOf)
                                .forEach(attached::add);
                    }
                    search(SEARCHES);
                });
    }

    /// Writes the status file, unless Pgpool-II is running.
    void leave(BackendStatuses statuses) {
        if (!running) {
            attached.clear();
            world.plan.names().keySet().stream()
                    .filter(id -> statuses.states().get(id).isAttached())
                    .forEach(attached::add);
        }
    }

    private boolean answers() {
        return running && world.now() >= refusesUntil;
    }

    BridgeEvent look() {
        if (!answers()) {
            return new BridgeEvent.PoolLost("connection refused");
        }
        List<PoolView.Backend> backends =
                world.databases.stream()
                        .map(one ->
                                new PoolView.Backend(
                                        true, attached.contains(one.id), one.id == primary))
                        .toList();
        return new BridgeEvent.PoolSeen(new PoolView(backends, "pid " + incarnation));
    }

    /// @return whether the request is accepted
    boolean request(PoolChange change) {
        boolean isPointless =
                switch (change) {
                    case PoolChange.Detach(int id) -> !attached.contains(id);
                    case PoolChange.Promote(int id) -> id == primary;
                    case PoolChange.Attach _ -> false;
                };
        if (!answers() || isPointless) {
            return false;
        }
        if (change instanceof PoolChange.Promote(int id)
                && attached.size() == 1
                && !attached.contains(id)) {
            // What `PcpPool` requests instead.
            requests.add(new PoolChange.Detach(attached.getFirst()));
            requests.add(new PoolChange.Attach(id));
        } else {
            requests.add(change);
        }
        proceed();
        return true;
    }

    private void proceed() {
        if (!busy && !requests.isEmpty()) {
            busy = true;
            PoolChange request = requests.remove();
            later(world.chance.between(20, 300), () -> execute(request));
        }
    }

    private void execute(PoolChange request) {
        boolean searches =
                switch (request) {
                    case PoolChange.Detach(int id) ->
                            attached.remove(id) && (id == primary || primary < 0);
                    case PoolChange.Attach(int id) -> attached.add(id) && primary < 0;
                    case PoolChange.Promote(int id) -> {
                        if (attached.contains(id)) {
                            primary = id;
                            attached.retainAll(List.of(id));
                        }
                        yield false;
                    }
                };
        if (searches) {
            search(SEARCHES);
        } else {
            finish();
        }
    }

    private void search(int attempts) {
        int found =
                attached.stream()
                        .filter(id ->
                                SimQuestions.roleOf(host, world.databases.get(id))
                                        == BackendRole.PRIMARY)
                        .findFirst()
                        .orElse(-1);
        if (found >= 0 || attached.isEmpty() || attempts == 0) {
            primary = found;
            finish();
        } else {
            later(1000, () -> search(attempts - 1));
        }
    }

    private void finish() {
        world.log("pool " + host.id + ": primary " + primary + ", attached " + attached);
        foundPrimaryAtStart = refusesUntil == Long.MAX_VALUE && primary >= 0;
        refusesUntil = world.now() + 1000;
        busy = false;
        proceed();
    }

    private void later(long millis, Runnable action) {
        int asked = incarnation;
        world.after(
                millis,
                () -> {
                    if (asked != incarnation) {
                        return;
                    }
                    if (host.isFrozen()) {
                        later(host.frozenUntil - world.now(), action);
                    } else {
                        action.run();
                    }
                });
    }
}
