package org.pgwatchdog.replication.slots;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.Trouble;

/// The slots that pgwatchdog manages: those of the backends, and the permanent slots that the operator has named.
public record ManagedSlots(Slots members, SlotPolicy policy) {
    private static final int NAMED_MAX = 5;

    boolean contains(String name) {
        return Slots.isOurs(name) || policy.permanent().contains(name);
    }

    /// The backends other than this one.
    Stream<Integer> others(Report own) {
        return members.backends().stream().filter(id -> id != own.backend()).sorted();
    }

    /// `replication_slot_limit` in bytes.
    long limit(WalDisk disk) {
        return policy.limitPercent() > 0 && disk.size() > 0
                ? disk.size() / 100 * policy.limitPercent()
                : members.limit();
    }

    /// The permanent slots to create on a server. They must leave room for those of the backends.
    Stream<String> creatable(SlotState state) {
        Report own = state.report();
        long reserved = missing(own, others(own).map(Slots::of)).count();
        return missing(own, policy.permanent().stream())
                .filter(name ->
                        own.details().logicalSlots().stream()
                                .noneMatch(slot -> slot.name().equals(name)))
                .limit(Math.max(0, state.unusedSlots() - reserved));
    }

    static Stream<String> missing(Report own, Stream<String> names) {
        return names.filter(name -> SlotState.find(own, name).isEmpty());
    }

    /// The warning about all other physical slots of a server. A report does not list temporary slots.
    public Trouble unmanaged(Report own) {
        List<String> names =
                own.server().slots().stream()
                        .map(Report.Slot::name)
                        .filter(name -> !contains(name))
                        .toList();
        if (names.isEmpty()) {
            return Trouble.NONE;
        }
        String slots =
                (names.size() == 1 ? "physical replication slot " : "physical replication slots ")
                        + names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                        + (names.size() > NAMED_MAX ? " and others" : "");
        return new Trouble(
                Trouble.Code.UNMANAGED_SLOT,
                own.is(Report.State.PRIMARY)
                        ? "a switchover or failover would leave its " + slots + " behind"
                        : "this standby has the "
                                + slots
                                + ", which can fill its disk and hold back VACUUM on the primary",
                "add the name to replication_permanent_slots on all nodes, or run SELECT pg_drop_replication_slot('"
                        + names.getFirst()
                        + "') on this server");
    }
}
