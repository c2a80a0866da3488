package org.pgwatchdog.replication.slots;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.replication.report.LastCheckpoint;
import org.pgwatchdog.replication.rules.Report;

/// The physical replication slots of a running server, and what limits them.
///
/// @param stale the slots that have an `xmin`, or that reserve no WAL
/// @param backedUp by the slot of a backend, the LSN before which its running base backup has received all WAL
/// @param unusedSlots how many more slots `max_replication_slots` allows
public record SlotState(
        Report report,
        WalDisk disk,
        Settings settings,
        Set<String> stale,
        Map<String, Long> backedUp,
        int unusedSlots) {
    private static final int RESERVE_PERCENT = 5;

    /// PostgreSQL's parameters of the same names, in bytes.
    ///
    /// @param maxSlotWalKeepSize [Long#MAX_VALUE] if there is no limit
    public record Settings(long maxWalSize, long walKeepSize, long maxSlotWalKeepSize) {}

    public SlotState {
        stale = Set.copyOf(stale);
        backedUp = Map.copyOf(backedUp);
    }

    List<Report.Slot> slots() {
        return report.server().slots();
    }

    long redo() {
        return checkpointOf(report).map(LastCheckpoint::redo).orElse(0L);
    }

    /// Whether the server could remove WAL if it did not have this slot.
    boolean usesSpace(Report.Slot slot) {
        return restartLsn(report, slot) < redo() && slot.keptBytes() > settings.walKeepSize();
    }

    /// Whether the disk is nearly full, and giving up this slot would help. WAL is removed only at the end of a checkpoint, so
    /// the reserve includes what the server may write until then.
    boolean endangersDisk(Report.Slot slot) {
        long reserve = settings.maxWalSize() + disk.size() / 100 * RESERVE_PERCENT;
        return usesSpace(slot) && disk.free() < Math.min(reserve, slot.keptBytes());
    }

    Report.Slot movedTo(Report.Slot slot, long lsn) {
        return new Report.Slot(
                slot.name(), slot.active(), report.position().offset() - lsn, slot.lost());
    }

    String describeShortage(Report.Slot slot) {
        return "it retains %d MB, and only %d MB of the disk is free"
                .formatted(slot.keptBytes() >> 20, disk.free() >> 20);
    }

    static Optional<LastCheckpoint> checkpointOf(Report server) {
        return Optional.ofNullable(server.details().measurements().checkpoint());
    }

    static Optional<Report.Slot> find(Report server, String name) {
        return server.server().slots().stream().filter(slot -> slot.name().equals(name)).findAny();
    }

    static long restartLsn(Report server, Report.Slot slot) {
        return server.position().offset() - slot.keptBytes();
    }
}
