package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.slots.SlotChange.Action;
import org.pgwatchdog.replication.slots.WalDisk;

/// Runs a [SlotKeeper] for each server for which this node is responsible. They are watches of their own, because they wait for
/// other nodes, and must protect the disk while the [StandbySupervisor] is busy. Thread-safe.
final class SlotKeepers implements AutoCloseable {
    private static final Duration LOCAL = Duration.ofSeconds(2);
    private static final Duration REMOTE = Duration.ofSeconds(10);

    private final ClusterServers databases;
    private final Cluster cluster;
    private final Map<Integer, SlotKeeper> keepers = new ConcurrentSkipListMap<>();
    private final List<PeriodicWatch> watches = new ArrayList<>();

    /// The servers of other hosts. A failover does not use these sessions, so it never waits for a login that hangs here.
    private final List<ManagedServer> remote = new CopyOnWriteArrayList<>();

    private volatile int tidiedAtClose = -1;
    private volatile UnaryOperator<WalDisk> measurement = UnaryOperator.identity();

    SlotKeepers(ClusterServers databases, Cluster cluster) {
        this.databases = databases;
        this.cluster = cluster;
        for (ManagedServer database : databases.local()) {
            SlotKeeper keeper = add(database);
            watches.add(
                    new PeriodicWatch(
                            "slots-" + database.member().backend(), keeper::maintainIfDue, LOCAL));
        }
        followRoster();
        watches.add(new PeriodicWatch("slots-remote", this::maintainRemote, REMOTE));
    }

    /// Creates the keepers of new backends, and closes those of removed ones.
    void followRoster() {
        ReplicationPlan plan = databases.plan();
        for (ManagedServer database : List.copyOf(remote)) {
            if (!plan.backends().contains(database.member().backend())) {
                remote.remove(database);
                keepers.remove(database.member().backend());
                database.close();
            }
        }
        for (ReplicationPlan.Member member : plan.members()) {
            if (!keepers.containsKey(member.backend())) {
                remote.add(
                        new ManagedServer(
                                databases.roster(),
                                member,
                                Optional.empty(),
                                databases.connector()));
                SlotKeeper _ = add(remote.getLast());
            }
        }
    }

    private SlotKeeper add(ManagedServer database) {
        var keeper =
                new SlotKeeper(
                        database, databases, cluster, () -> measurement.apply(diskOf(database)));
        keepers.put(database.member().backend(), keeper);
        return keeper;
    }

    private static WalDisk diskOf(ManagedServer database) {
        long size =
                database.installed()
                        .map(server ->
                                server.data().path().resolve("pg_wal").toFile().getTotalSpace())
                        .orElse(0L);
        return new WalDisk(size, database.freeBytes());
    }

    /// Lets a test replace the measured disk space.
    void measureDisks(UnaryOperator<WalDisk> replacement) {
        measurement = replacement;
    }

    void start() {
        watches.forEach(watch -> watch.startAfter(LOCAL));
    }

    /// Has a command without a daemon drop the slots that a former primary no longer needs, before it exits.
    void tidyAtClose(int backend) {
        tidiedAtClose = backend;
    }

    /// Does one round for a backend, on this thread.
    void maintain(int backend, Action... permitted) {
        SlotKeeper keeper = keepers.get(backend);
        boolean _ = keeper != null && keeper.maintain(Set.of(permitted));
    }

    /// The leader also advances the copies on a standby whose node is stopped. They would otherwise fill its disk.
    private void maintainRemote() {
        for (ManagedServer database : cluster.leads() ? remote : List.<ManagedServer>of()) {
            int backend = database.member().backend();
            if (!cluster.hasDaemon(backend)) {
                maintain(backend, Action.values());
            } else if (databases.plan().slotPolicy().hasCopies()
                    && !cluster.isHostAlive(backend)
                    && backend != cluster.view().primary()) {
                maintain(backend, Action.ADVANCE);
            }
        }
    }

    /// Adds the warnings about slots to a report. Returns at once.
    Report withWarnings(Report report) {
        SlotKeeper keeper = keepers.get(report.backend());
        return keeper == null ? report : keeper.withWarnings(report);
    }

    @Override
    public void close() {
        watches.forEach(PeriodicWatch::close);
        maintain(tidiedAtClose, Action.DROP, Action.RECREATE);
        remote.forEach(ManagedServer::close);
    }
}
