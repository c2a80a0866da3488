package org.pgwatchdog.daemon.failover;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.replication.Cluster;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Replication;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;

/// Carries out an operator's orders in the command's own process: for a script on a host where no pgwatchdog manages
/// replication, such as the `failover_command` of a Pgpool-II with the built-in watchdog. The databases themselves say which is the primary.
public final class StandaloneReplication implements Cluster, AutoCloseable {
    private final Set<Integer> backends;
    private final Consumer<String> lines;
    private final Replication replication;
    private final Set<Integer> detached = ConcurrentHashMap.newKeySet();
    private final Set<Integer> kept = new HashSet<>();
    private volatile int primary = -1;
    private boolean warmedUp;

    /// @param lines gets what a daemon would log
    public StandaloneReplication(
            WatchdogSettings settings, Optional<Path> keyFile, Consumer<String> lines) {
        ReplicationPlan plan = ReplicationWiring.planOf(settings, keyFile);
        this.backends =
                plan.members().stream()
                        .map(ReplicationPlan.Member::backend)
                        .collect(Collectors.toSet());
        this.lines = lines;
        this.replication =
                new Replication(
                        plan,
                        ReplicationWiring.limitsOf(settings),
                        ReplicationWiring.serversOf(settings),
                        this);
    }

    /// Blocks. One thread.
    public Reply carryOut(Order order) {
        if (order.kind() == Order.Kind.SWITCH_OVER) {
            return Reply.failed(
                    -1, "a switchover needs the running pgwatchdog, with manage_replication = on");
        }
        if (order.kind() == Order.Kind.LEAVE || order.kind().isOfMaintenance()) {
            return Reply.failed(
                    -1, "this command needs the running pgwatchdog, with manage_replication = on");
        }
        boolean follows = order.kind() == Order.Kind.REJOIN || order.kind().isRebuild();
        if (!warmedUp && (follows || order.kind() == Order.Kind.REPLACE_PRIMARY)) {
            warmUpWithout(order.backend());
        }
        if (follows) {
            List<Report> primaries =
                    backends.stream()
                            .map(id -> replication.carryOut(Order.of(Order.Kind.LOOK, id)).report())
                            .filter(one -> one.is(Report.State.PRIMARY))
                            .sorted(Comparator.comparingLong(Report::timeline).reversed())
                            .toList();
            if (primaries.isEmpty()
                    || (primaries.size() > 1
                            && primaries.get(0).timeline() == primaries.get(1).timeline())) {
                return Reply.failed(
                        order.backend(),
                        primaries.isEmpty()
                                ? "no backend answers as a primary"
                                : "several backends are primaries; stop all but the one that is to remain the primary");
            }
            primary = primaries.getFirst().backend();
            detached.add(order.backend());
            Reply reply = replication.carryOut(order);
            if (reply.succeeded() && kept.add(order.backend())) {
                replication.start(order.backend());
            }
            return reply;
        }
        return replication.carryOut(order);
    }

    /// The first login of a process also loads the driver and TLS. On a busy host this can exceed the login timeout, so no decision
    /// may rest on its result.
    private void warmUpWithout(int backend) {
        warmedUp = true;
        backends.stream()
                .filter(id -> id != backend)
                .map(id -> Order.of(Order.Kind.LOOK, id))
                .map(look -> Task.start("first-login", () -> replication.carryOut(look)))
                .toList()
                .forEach(Task::join);
    }

    @Override
    public ClusterView view() {
        return new ClusterView(
                true,
                false,
                primary,
                backends.stream()
                        .filter(id -> id == primary || !detached.contains(id))
                        .collect(Collectors.toSet()));
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public boolean mayFailOver() {
        return true;
    }

    @Override
    public boolean hasDaemon(int backend) {
        return false;
    }

    @Override
    public Optional<Reply> send(Order order) {
        return Optional.empty();
    }

    /// Attaching and detaching in Pgpool-II is left to the script.
    @Override
    public Optional<String> setAttached(int backend, boolean attached) {
        boolean _ = attached ? detached.remove(backend) : detached.add(backend);
        return Optional.empty();
    }

    @Override
    public Optional<String> switchOver(int successor) {
        return Optional.of("a switchover needs the running pgwatchdog");
    }

    @Override
    public void tell(boolean warning, String text) {
        lines.accept(text);
    }

    @Override
    public void close() {
        replication.close();
    }
}
