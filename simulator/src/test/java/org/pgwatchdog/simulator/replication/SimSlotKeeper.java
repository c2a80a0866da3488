package org.pgwatchdog.simulator.replication;

import static org.pgwatchdog.simulator.replication.Branch.RECORD_BYTES;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.replication.report.LastCheckpoint;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.slots.ManagedSlots;
import org.pgwatchdog.replication.slots.PrimarySlots;
import org.pgwatchdog.replication.slots.SlotChange;
import org.pgwatchdog.replication.slots.SlotPolicy;
import org.pgwatchdog.replication.slots.SlotState;
import org.pgwatchdog.replication.slots.StandbySlots;
import org.pgwatchdog.replication.slots.WalDisk;

/// Runs the real [PrimarySlots] and [StandbySlots] for one database, as `SlotKeeper` does. Its disk never fills up.
final class SimSlotKeeper {
    private static final long PERIOD = 2000;
    private static final WalDisk DISK = new WalDisk(1L << 40, 1L << 40);
    private static final SlotState.Settings SETTINGS =
            new SlotState.Settings(1L << 30, SimPostgres.KEPT * RECORD_BYTES, Long.MAX_VALUE);

    private final World world;
    private final SimDaemon daemon;
    private final SimPostgres database;
    private final ManagedSlots managed;
    private Optional<PrimarySlots> asPrimary = Optional.empty();

    SimSlotKeeper(World world, SimDaemon daemon) {
        this.world = world;
        this.daemon = daemon;
        this.database = world.databases.get(daemon.host.id);
        this.managed =
                new ManagedSlots(world.slots, new SlotPolicy(0, world.slotsOnStandbys, List.of()));
    }

    void round() {
        daemon.after(PERIOD, this::round);
        if (!database.answers() || (database.slots.isEmpty() && !world.slotsOnStandbys)) {
            return;
        }
        ClusterView view = daemon.host.view();
        Report own = reportOf(database.id);
        if (own.answers()) {
            var state = new SlotState(own, DISK, SETTINGS, Set.of(), Map.of(), world.plan.size());
            boolean mayDrop =
                    view.inTouch()
                            && !Slots.areStillNeeded(own, view)
                            && world.mutant != Mutant.KEEPS_ALL_SLOTS;
            (database.standby ? ofStandby(state, mayDrop) : ofPrimary(state, mayDrop))
                    .forEach(this::apply);
        }
    }

    private List<SlotChange> ofPrimary(SlotState state, boolean mayDrop) {
        Duration now = Duration.ofMillis(world.now());
        PrimarySlots rules = asPrimary.orElseGet(() -> new PrimarySlots(managed, now));
        asPrimary = Optional.of(rules);
        rules.observe(now, state, this::reportOf);
        return rules.changes(state, mayDrop);
    }

    private List<SlotChange> ofStandby(SlotState state, boolean mayDrop) {
        asPrimary = Optional.empty();
        Report source =
                state.report().receiver().streams()
                        ? reportOf(database.source)
                        : Report.unknown(-1);
        return new StandbySlots(managed, state, source).changes(mayDrop);
    }

    private Report reportOf(int backend) {
        SimPostgres server = world.databases.get(backend);
        if (!daemon.host.reaches(server.host)) {
            return Report.unknown(backend);
        }
        Report report = server.host.daemon.orElse(daemon).report(backend);
        long lsn = server.checkpoint * RECORD_BYTES;
        return report.with(
                report.details().with(Measurements.NONE.with(new LastCheckpoint(lsn, lsn))));
    }

    private void apply(SlotChange change) {
        int backend =
                world.slots.backends().stream()
                        .filter(id -> Slots.of(id).equals(change.slot()))
                        .findFirst()
                        .orElseThrow();
        switch (change.action()) {
            case CREATE -> database.makeSlot(backend);
            case ADVANCE ->
                    database.slots.put(
                            backend, Math.min(database.replayed, change.lsn() / RECORD_BYTES));
            case RECREATE -> database.slots.put(backend, database.checkpoint);
            case DROP, EVICT -> database.slots.remove(backend);
        }
    }
}
