package org.pgwatchdog.replication.slots;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.replication.report.LastCheckpoint;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.slots.SlotChange.Action;

/// Decides on a standby's copies of the primary's slots, which retain the WAL that other servers would need after its promotion.
///
/// A copy follows the primary's slot, but never passes the redo position of the last checkpoint that the standby has replayed.
/// A server that is rewound replays from there, and the standby keeps that WAL in any case. The copy for the primary itself, and
/// any other copy whose slot the primary lacks, stays at that position.
///
/// @param source the report of the server from which the standby streams, taken after `state`; it may be unknown
public record StandbySlots(ManagedSlots managed, SlotState state, Report source) {
    /// The changes to make.
    ///
    /// @param mayDrop false if slots may be given up only to protect the disk
    public List<SlotChange> changes(boolean mayDrop) {
        List<SlotChange> changes = new ArrayList<>();
        state.slots().stream()
                .filter(slot -> managed.contains(slot.name()))
                .forEach(slot -> change(slot, mayDrop).ifPresent(changes::add));
        if (follows()) {
            Stream.concat(
                            ManagedSlots.missing(state.report(), ofMembers())
                                    .limit(state.unusedSlots()),
                            managed.creatable(state))
                    .forEach(name -> changes.add(SlotChange.of(Action.CREATE, name)));
        }
        return changes;
    }

    private Optional<SlotChange> change(Report.Slot slot, boolean mayDrop) {
        String name = slot.name();
        boolean wanted = !Slots.isOurs(name) || ofMembers().anyMatch(name::equals);
        boolean movable = !slot.active() && follows();
        if (mayDrop && !slot.active() && !wanted) {
            return Optional.of(SlotChange.of(Action.DROP, name));
        }
        if (mayDrop && movable && isUnusable(slot)) {
            return Optional.of(SlotChange.of(Action.RECREATE, name));
        }
        long current = SlotState.restartLsn(state.report(), slot);
        long target = movable ? Math.max(current, target(name)) : current;
        Report.Slot moved = state.movedTo(slot, target);
        if (state.endangersDisk(moved)) {
            SlotChange change =
                    slot.active()
                            ? SlotChange.of(Action.EVICT, name)
                            : SlotChange.advance(name, lastRedo());
            return Optional.of(change.because(state.describeShortage(moved)));
        }
        return target > current ? Optional.of(SlotChange.advance(name, target)) : Optional.empty();
    }

    /// The slots of a former primary can have an `xmin`, which `hot_standby_feedback` would pass on to the new primary for ever.
    /// They can also be too far ahead for a rewind.
    private boolean isUnusable(Report.Slot slot) {
        return slot.lost()
                || state.stale().contains(slot.name())
                || SlotState.checkpointOf(source)
                        .filter(last -> SlotState.restartLsn(state.report(), slot) > last.redo())
                        .isPresent();
    }

    private long target(String name) {
        return SlotState.find(source, name)
                .filter(slot -> !slot.lost())
                .map(slot -> Math.min(SlotState.restartLsn(source, slot), lastRedo()))
                .orElse(lastRedo());
    }

    /// The standby's own `pg_control` changes only at the end of a restartpoint. Copies that waited for that would make it retain
    /// the WAL of one more checkpoint.
    private long lastRedo() {
        return SlotState.checkpointOf(source)
                .filter(last -> follows() && last.lsn() < state.report().server().replayed())
                .map(LastCheckpoint::redo)
                .orElse(state.redo());
    }

    private boolean follows() {
        return source.is(Report.State.PRIMARY) && state.report().streamsFrom(source.backend());
    }

    private Stream<String> ofMembers() {
        return managed.policy().onStandbys()
                ? managed.others(state.report()).map(Slots::of)
                : Stream.empty();
    }
}
