package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Upkeep;

/// Gets an order to any database: directly on this host, else to the node beside it, else by SQL. Keeps the last report of
/// each. Thread-safe.
final class Databases implements AutoCloseable {
    private final Cluster cluster;
    private final Map<Integer, Database> direct = new TreeMap<>();
    private final Map<Integer, Keeper> keepers = new TreeMap<>();
    private final Map<Integer, Seen> seen = new ConcurrentHashMap<>();
    private volatile Report lastPrimary = Report.unknown(-1);

    private record Seen(Report report, long at) {}

    /// @param servers the databases of this host, by their numbers

    Databases(ReplicationPlan plan, Map<Integer, LocalServer> servers, Cluster cluster) {
        this.cluster = cluster;
        for (ReplicationPlan.Member member : plan.members()) {
            int id = member.backend();
            Database database = new Database(plan, member, Optional.ofNullable(servers.get(id)));
            direct.put(id, database);
            keepers.put(
                    id,
                    new Keeper(
                            plan,
                            database,
                            this,
                            cluster,
                            () ->
                                    servers.containsKey(id)
                                            || (!cluster.hasDaemon(id) && cluster.leads())));
        }
    }

    /// Begins to keep these of them.
    void keep(IntPredicate backends) {
        keepers.forEach((id, keeper) -> {
            if (backends.test(id)) {
                keeper.start();
            }
        });
    }

    /// Has the keepers look now.
    void hurry() {
        keepers.values().forEach(Keeper::hurry);
    }

    boolean isHere(int backend) {
        Database database = direct.get(backend);
        return database != null && database.local().isPresent();
    }

    Reply send(Order order) {
        Reply reply =
                (isHere(order.backend()) ? Optional.<Reply>empty() : cluster.send(order))
                        .orElseGet(() -> carryOutHere(order));
        if (reply.succeeded() || order.kind() == Order.Kind.LOOK) {
            note(reply.succeeded() ? reply.report() : Report.unknown(order.backend()));
        }
        return reply;
    }

    /// Carries out an order without another node.
    Reply carryOutHere(Order order) {
        Database database = direct.get(order.backend());
        Keeper keeper = keepers.get(order.backend());
        if (database == null || keeper == null) {
            return Reply.failed(
                    order.backend(), "backend " + order.backend() + " is not configured");
        }
        boolean isOperators =
                order.kind() == Order.Kind.REJOIN
                        || (order.kind() == Order.Kind.COPY && isHere(order.backend()));
        if (isOperators && keeper.isResponsible()) {
            keeper.order(order.kind() == Order.Kind.COPY ? Upkeep.Order.COPY : Upkeep.Order.FOLLOW);
            return keeper.complete(Reply.of(database.report()));
        }
        Reply reply = keeper.complete(database.carryOut(order));
        if (order.kind() == Order.Kind.FOLLOW) {
            keeper.hurry();
        }
        return reply;
    }

    private void note(Report report) {
        seen.put(report.backend(), new Seen(report, System.nanoTime()));
        if (report.is(Report.State.PRIMARY) && report.backend() == cluster.view().primary()) {
            lastPrimary = report;
        }
    }

    Report look(int backend) {
        return send(Order.of(Order.Kind.LOOK, backend)).report();
    }

    /// Sends an order without waiting for its reply.
    CompletableFuture<Reply> post(Order order) {
        return CompletableFuture.supplyAsync(
                () -> send(order), task -> Thread.ofVirtual().name("order").start(task));
    }

    CompletableFuture<Reply> postLook(int backend) {
        return post(Order.of(Order.Kind.LOOK, backend));
    }

    /// Asks all at the same time.
    SortedMap<Integer, Report> lookAtAll() {
        return lookAtAll(_ -> false, Duration.ZERO);
    }

    /// The same where some probably do not answer.
    ///
    /// @param grace how much longer than for the others it waits for those
    SortedMap<Integer, Report> lookAtAll(IntPredicate doubtful, Duration grace) {
        Map<Integer, CompletableFuture<Reply>> replies = new TreeMap<>();
        direct.keySet().forEach(id -> replies.put(id, postLook(id)));
        replies.forEach((id, reply) -> {
            if (!doubtful.test(id)) {
                reply.join();
            }
        });
        replies.replaceAll((id, reply) ->
                reply.completeOnTimeout(
                        Reply.failed(id, "no answer"), grace.toMillis(), TimeUnit.MILLISECONDS));
        SortedMap<Integer, Report> reports = new TreeMap<>();
        replies.forEach((id, reply) -> reports.put(id, reply.join().report()));
        return reports;
    }

    /// The last report of a database, if it is not older than that.
    Optional<Report> recent(int backend, Duration age) {
        return Optional.ofNullable(seen.get(backend))
                .filter(one -> Pace.since(one.at()).compareTo(age) < 0)
                .map(Seen::report);
    }

    /// The last report of the cluster's primary, however old.
    Report lastPrimary() {
        return lastPrimary;
    }

    @Override
    public void close() {
        keepers.values().forEach(Keeper::close);
        direct.values().forEach(Database::close);
    }
}
