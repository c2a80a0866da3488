package org.pgwatchdog.replication.slots;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.LastCheckpoint;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.Trouble;

/// Servers at LSN 1000 with disks of 2000 bytes, of which 150 are the reserve. Backend 0 is the primary, and 1 a standby.
final class Servers {
    static final long ROOMY = 1500;
    static final SlotState.Settings SETTINGS = new SlotState.Settings(50, 0, Long.MAX_VALUE);

    private Servers() {}

    /// The limit is 200 bytes.
    static ManagedSlots managed(boolean onStandbys, String... permanent) {
        return new ManagedSlots(
                new Slots(Set.of(0, 1, 2), 1), new SlotPolicy(10, onStandbys, List.of(permanent)));
    }

    static Report.Slot unused(String name, long lsn) {
        return new Report.Slot(name, false, 1000 - lsn, false);
    }

    static Report.Slot active(String name, long lsn) {
        return new Report.Slot(name, true, 1000 - lsn, false);
    }

    static Report.Slot lost(String name) {
        return new Report.Slot(name, false, 0, true);
    }

    /// The checkpoint record follows 20 bytes after the redo position.
    static Report primary(long redo, Report.Slot... slots) {
        return server(0, Report.Receiver.NONE, 1000, redo, slots).with(Report.State.PRIMARY);
    }

    static Report standby(long replayed, long redo, Report.Slot... slots) {
        return server(
                1,
                new Report.Receiver(0, Report.Activity.STREAMING, "pgwatchdog_1", true),
                replayed,
                redo,
                slots);
    }

    private static Report server(
            int backend, Report.Receiver receiver, long replayed, long redo, Report.Slot... slots) {
        return new Report(
                backend,
                Report.State.STANDBY,
                "7",
                new WalPosition(1, 1000),
                new Report.Server(15, replayed, receiver, "", List.of(slots)),
                Trouble.NONE,
                Details.NONE.with(Measurements.NONE.with(new LastCheckpoint(redo + 20, redo))));
    }

    /// It has room for three slots.
    static SlotState state(Report report, long free, String... stale) {
        return new SlotState(
                report,
                new WalDisk(2000, free),
                SETTINGS,
                Set.of(stale),
                Map.of(),
                3 - report.server().slots().size());
    }

    /// An exclamation mark stands for a reported loss of WAL.
    static String text(List<SlotChange> changes) {
        return changes.stream()
                .map(one ->
                        one.action()
                                + " "
                                + one.slot()
                                + (one.lsn() > 0 ? " " + one.lsn() : "")
                                + (one.loss().isEmpty() ? "" : "!"))
                .collect(Collectors.joining("; "));
    }
}
