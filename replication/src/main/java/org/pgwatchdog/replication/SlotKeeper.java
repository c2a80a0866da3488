package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.session.SlotSession;
import org.pgwatchdog.replication.slots.ManagedSlots;
import org.pgwatchdog.replication.slots.PrimarySlots;
import org.pgwatchdog.replication.slots.SlotChange;
import org.pgwatchdog.replication.slots.SlotChange.Action;
import org.pgwatchdog.replication.slots.SlotState;
import org.pgwatchdog.replication.slots.StandbySlots;
import org.pgwatchdog.replication.slots.WalDisk;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies [PrimarySlots] or [StandbySlots] to one server. Blocks, with a limit. Thread-safe.
final class SlotKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SlotKeeper.class);

    /// The time between two rounds while the server's reports show no change.
    private static final Duration IDLE = Duration.ofSeconds(30);

    private volatile ManagedSlots managed;
    private final ManagedServer database;
    private final ClusterServers databases;
    private final Cluster cluster;
    private final Supplier<WalDisk> disk;
    private final int backend;
    private final long started = Scheduler.now();
    private volatile List<Trouble> warnings = List.of();
    private @Nullable PrimarySlots asPrimary;
    private Object lastSeen = "";
    private TimeLimit idle = new TimeLimit(IDLE);
    private String lastFailure = "";

    SlotKeeper(
            ManagedServer database,
            ClusterServers databases,
            Cluster cluster,
            Supplier<WalDisk> disk) {
        this.managed = slotsOf(databases.plan());
        this.database = database;
        this.databases = databases;
        this.cluster = cluster;
        this.disk = disk;
        this.backend = database.member().backend();
    }

    /// Adds the warnings about slots to a report of this server. Returns at once.
    Report withWarnings(Report report) {
        Details details = report.details().with(managed.unmanaged(report));
        for (Trouble warning : report.is(Report.State.PRIMARY) ? warnings : List.<Trouble>of()) {
            details = details.with(warning);
        }
        return report.with(details);
    }

    /// Does a round if the last report shows a change, so that an idle server gets hardly any additional queries.
    synchronized void maintainIfDue() {
        Report last = database.lastReport();
        Object seen =
                List.of(
                        cluster.view(),
                        cluster.isInMaintenance(),
                        last.state(),
                        last.receiver(),
                        last.server().replayed() >> 20,
                        Optional.ofNullable(last.details().measurements().checkpoint()),
                        last.server().slots().stream()
                                .map(slot ->
                                        List.of(
                                                slot.name(),
                                                slot.active(),
                                                slot.lost(),
                                                slot.keptBytes() >> 20))
                                .toList());
        if (last.answers() && (!seen.equals(lastSeen) || idle.spent())) {
            lastSeen = maintain(Set.of(Action.values())) ? seen : "";
            idle = new TimeLimit(IDLE);
        }
    }

    /// Does a round with these actions only.
    ///
    /// @return false if it should be repeated
    synchronized boolean maintain(Set<Action> permitted) {
        long failoverOrders = database.failoverOrders();
        ClusterView view = cluster.view();
        Report own = database.report();
        if (!own.answers()) {
            return false;
        }
        boolean mayDrop =
                view.inTouch() && !cluster.isInMaintenance() && !Slots.areStillNeeded(own, view);
        followMembers();
        try {
            List<SlotChange> changes =
                    (own.is(Report.State.PRIMARY)
                                    ? ofPrimary(own, mayDrop)
                                    : ofStandby(own, mayDrop))
                            .stream()
                                    .filter(change -> permitted.contains(change.action()))
                                    .toList();
            apply(changes, own, failoverOrders);
            lastFailure = "";
            return changes.isEmpty();
        } catch (SessionException e) {
            String failure = String.valueOf(e.getMessage());
            if (e.isStatementError() && !failure.equals(lastFailure)) {
                LOG.warn(
                        "could not maintain the replication slots of backend {}: {}",
                        backend,
                        failure);
            }
            lastFailure = failure;
            return false;
        }
    }

    private static ManagedSlots slotsOf(ReplicationPlan plan) {
        return new ManagedSlots(
                new Slots(Set.copyOf(plan.backends()), plan.slotLimit()), plan.slotPolicy());
    }

    private void followMembers() {
        ManagedSlots now = slotsOf(databases.plan());
        if (!now.equals(managed)) {
            managed = now;
            asPrimary = null;
        }
    }

    private List<SlotChange> ofPrimary(Report own, boolean mayDrop) throws SessionException {
        Duration now = Polling.since(started);
        PrimarySlots rules = asPrimary == null ? new PrimarySlots(managed, now) : asPrimary;
        asPrimary = rules;
        SlotState state = database.slots().state(own, disk.get());
        rules.observe(now, state, this::askNode);
        warnings = rules.warnings(state);
        return rules.changes(state, mayDrop);
    }

    private List<SlotChange> ofStandby(Report own, boolean mayDrop) throws SessionException {
        asPrimary = null;
        warnings = List.of();
        boolean hasCopies = managed.policy().hasCopies();
        if (!hasCopies && own.server().slots().isEmpty()) {
            return List.of();
        }
        SlotState state = database.slots().state(own, disk.get());
        int source = own.receiver().source();
        Report primary =
                hasCopies && source >= 0 && own.receiver().streams()
                        ? databases.look(source)
                        : Report.unknown(-1);
        return new StandbySlots(managed, state, primary).changes(mayDrop);
    }

    private Report askNode(int other) {
        Reply reply = databases.askNode(Order.of(Order.Kind.LOOK, other));
        return reply.succeeded() ? reply.report() : Report.unknown(other);
    }

    /// Stops as soon as a failover needs the server, so that the failover waits for one statement at most.
    private void apply(List<SlotChange> changes, Report own, long failoverOrders)
            throws SessionException {
        SlotSession slots = database.slots();
        database.blockSlots(
                changes.stream()
                        .filter(change -> change.action() == Action.EVICT)
                        .map(SlotChange::slot)
                        .collect(Collectors.toSet()));
        try {
            boolean evicted = false;
            for (SlotChange change : changes) {
                if (database.failoverOrders() != failoverOrders) {
                    return;
                }
                if (slots.apply(change, own) && !change.loss().isEmpty()) {
                    evicted |= change.action() == Action.EVICT;
                    cluster.tell(
                            true,
                            "%s the replication slot %s on backend %d, because %s"
                                    .formatted(
                                            verb(change.action()),
                                            change.slot(),
                                            backend,
                                            change.loss()));
                }
            }
            if (evicted) {
                database.session().checkpoint();
            }
        } finally {
            database.blockSlots(Set.of());
        }
    }

    private static String verb(Action action) {
        return action == Action.DROP || action == Action.EVICT ? "dropped" : "released the WAL of";
    }
}
