package org.pgwatchdog.replication.slots;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.slots.SlotChange.Action;

/// Decides how long a primary retains WAL for each slot. An instance lasts as long as its server is the primary. One thread.
///
/// A consumer that is absent has `replication_slot_limit`. One that is connected, or whose repair makes progress, has all the
/// space that the disk can spare.
public final class PrimarySlots {
    private final ManagedSlots managed;
    private final RepairProgress repairs;
    private Duration now;

    public PrimarySlots(ManagedSlots managed, Duration now) {
        this.managed = managed;
        this.repairs = new RepairProgress(now);
        this.now = now;
    }

    /// Finds out which consumers make progress. A standby is asked well before its slot reaches a limit, because its node may
    /// be restarting at that moment.
    ///
    /// @param reports asks the node of a backend
    public void observe(Duration time, SlotState state, IntFunction<Report> reports) {
        now = time;
        Report own = state.report();
        long lowest = Math.min(limit(state), state.settings().maxSlotWalKeepSize());
        for (int id : managed.others(own).toList()) {
            SlotState.find(own, Slots.of(id))
                    .filter(slot ->
                            !slot.active() && (slot.lost() || slot.keptBytes() > lowest / 4))
                    .ifPresent(_ -> repairs.noteAbsent(now, reports.apply(id)));
        }
        for (Report.Slot slot : state.slots()) {
            if (slot.active() && managed.contains(slot.name())) {
                repairs.noteConnected(
                        now,
                        slot.name(),
                        SlotState.restartLsn(own, slot),
                        slot.keptBytes() > limit(state));
            }
        }
    }

    /// The changes to make after [#observe].
    ///
    /// @param mayDrop false if slots may be given up only to protect the disk
    public List<SlotChange> changes(SlotState state, boolean mayDrop) {
        List<SlotChange> changes = new ArrayList<>();
        List<String> surplus =
                new Slots(managed.members().backends(), managed.limit(state.disk()))
                        .surplus(state.report(), state.disk().free());
        for (Report.Slot slot : state.slots()) {
            if (!managed.contains(slot.name())) {
                continue;
            }
            boolean isSurplus =
                    Slots.isOurs(slot.name())
                            ? surplus.contains(slot.name())
                            : !slot.active() && (slot.lost() || slot.keptBytes() > limit(state));
            followBackup(state, slot)
                    .or(() -> protectDisk(state, slot))
                    .or(() -> mayDrop && isSurplus ? giveUp(state, slot) : Optional.empty())
                    .ifPresent(changes::add);
        }
        managed.creatable(state).forEach(name -> changes.add(SlotChange.of(Action.CREATE, name)));
        return changes;
    }

    /// A base backup streams its WAL without the slot, so the slot need not retain what the backup has received. It does so while
    /// there is room, because the old files need that WAL if the backup fails.
    private Optional<SlotChange> followBackup(SlotState state, Report.Slot slot) {
        long target = Math.min(state.backedUp().getOrDefault(slot.name(), 0L), state.redo());
        return !slot.active()
                        && isHalfUsed(state, slot)
                        && target > SlotState.restartLsn(state.report(), slot)
                        && !state.endangersDisk(state.movedTo(slot, target))
                ? Optional.of(SlotChange.advance(slot.name(), target))
                : Optional.empty();
    }

    private static Optional<SlotChange> protectDisk(SlotState state, Report.Slot slot) {
        return state.endangersDisk(slot)
                ? Optional.of(
                        SlotChange.of(Action.EVICT, slot.name())
                                .because(state.describeShortage(slot)))
                : Optional.empty();
    }

    private Optional<SlotChange> giveUp(SlotState state, Report.Slot slot) {
        String name = slot.name();
        if (Slots.isOurs(name)
                && managed.others(state.report()).map(Slots::of).noneMatch(name::equals)) {
            return Optional.of(SlotChange.of(Action.DROP, name));
        }
        boolean isProtected = repairs.protects(now, name);
        SlotChange change =
                SlotChange.of(
                        isProtected || !Slots.isOurs(name) ? Action.RECREATE : Action.DROP, name);
        if (slot.lost()) {
            return Optional.of(
                    change.because("PostgreSQL has invalidated it; see max_slot_wal_keep_size"));
        }
        if (isProtected || !state.usesSpace(slot)) {
            return Optional.empty();
        }
        return Optional.of(
                change.because(
                        slot.keptBytes() > state.disk().free()
                                ? state.describeShortage(slot)
                                : "it is not in use, and retains more than replication_slot_limit"));
    }

    /// The warnings about slots that cannot be created, or whose WAL will be given up unless the operator acts.
    public List<Trouble> warnings(SlotState state) {
        List<String> creatable = managed.creatable(state).toList();
        Stream<Trouble> missing =
                ManagedSlots.missing(state.report(), managed.policy().permanent().stream())
                        .filter(name -> !creatable.contains(name))
                        .map(name ->
                                new Trouble(
                                        Trouble.Code.SLOT_AT_RISK,
                                        "the permanent replication slot "
                                                + name
                                                + " cannot be created",
                                        "raise max_replication_slots, and check that no logical slot has this name"));
        return Stream.concat(missing, state.slots().stream().map(slot -> warning(state, slot)))
                .filter(warning -> !warning.isNone())
                .toList();
    }

    private Trouble warning(SlotState state, Report.Slot slot) {
        if (repairs.protects(now, slot.name())
                && slot.keptBytes() > state.settings().maxSlotWalKeepSize() / 2) {
            return new Trouble(
                    Trouble.Code.SLOT_AT_RISK,
                    "the replication slot "
                            + slot.name()
                            + " retains more than half of max_slot_wal_keep_size, at which PostgreSQL removes WAL that its standby needs",
                    "run: pgwatchdog database set max_slot_wal_keep_size -1");
        }
        return managed.policy().permanent().contains(slot.name())
                        && !slot.active()
                        && state.usesSpace(slot)
                        && isHalfUsed(state, slot)
                ? new Trouble(
                        Trouble.Code.SLOT_AT_RISK,
                        "the permanent replication slot "
                                + slot.name()
                                + " is not in use, and has reached half of its limit",
                        "connect its consumer to the primary")
                : Trouble.NONE;
    }

    private boolean isHalfUsed(SlotState state, Report.Slot slot) {
        return slot.keptBytes() > Math.min(limit(state), state.settings().maxSlotWalKeepSize()) / 2;
    }

    private long limit(SlotState state) {
        return Math.min(managed.limit(state.disk()), state.disk().free());
    }
}
