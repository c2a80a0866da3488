package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pgwatchdog.replication.rules.Report.State;

/// The replication slots of the backends: the primary has one for each other backend. The package `slots` adds the rules for
/// repairs, for permanent slots, and for copies on standbys.
///
/// @param backends the numbers of all backends
/// @param limit `replication_slot_limit`: how many bytes of WAL a slot may retain for a disconnected standby
public record Slots(Set<Integer> backends, long limit) {
    private static final Pattern OURS = Pattern.compile("pgwatchdog_[0-9]+");

    /// A slot that pgwatchdog did not create is reported if it retains more than this many bytes.
    private static final long NOTICED_BYTES = 1L << 30;

    public Slots {
        backends = Set.copyOf(backends);
    }

    /// The name of a backend's slot.
    public static String of(int backend) {
        return "pgwatchdog_" + backend;
    }

    public static boolean isOurs(String name) {
        return OURS.matcher(name).matches();
    }

    /// The slots to drop on this server, unless a repair needs them or they are copies. A standby that comes back gets a new one.
    ///
    /// @param freeBytes the free space on the disk of `pg_wal`
    public List<String> surplus(Report own, long freeBytes) {
        Set<String> wanted =
                backends.stream()
                        .filter(id -> own.is(State.PRIMARY) && id != own.backend())
                        .map(Slots::of)
                        .collect(Collectors.toSet());
        return own.server().slots().stream()
                .filter(slot -> isOurs(slot.name()) && !slot.active())
                .filter(slot ->
                        !wanted.contains(slot.name())
                                || slot.lost()
                                || slot.keptBytes() > Math.min(limit, freeBytes))
                .map(Report.Slot::name)
                .toList();
    }

    /// Whether this server must keep its slots although it runs as a standby, because it may become the primary again.
    ///
    /// For example, the primary A restarts read-only after a crash, while B and C are behind. If A dropped their slots,
    /// it could remove WAL that they still need when it resumes as the primary.
    public static boolean areStillNeeded(Report own, ClusterView view) {
        return own.has(Details.Flag.ISOLATED)
                && (view.primary() < 0 || view.primary() == own.backend());
    }

    /// The warning about a standby that lacks a permanent slot of the primary, for example because its node has other settings.
    static Trouble notCopied(Report standby, Report primary) {
        if (!standby.streamsFrom(primary.backend())
                || primary.details().warning(Trouble.Code.UNMANAGED_SLOT).isPresent()) {
            return Trouble.NONE;
        }
        List<String> copies = standby.server().slots().stream().map(Report.Slot::name).toList();
        return primary.server().slots().stream()
                .map(Report.Slot::name)
                .filter(name -> !isOurs(name) && !copies.contains(name))
                .findFirst()
                .map(name ->
                        new Trouble(
                                Trouble.Code.SLOT_AT_RISK,
                                "this standby has no copy of the physical replication slot " + name,
                                "check replication_permanent_slots and max_replication_slots on its host"))
                .orElse(Trouble.NONE);
    }

    /// Reports an inactive slot that pgwatchdog did not create and that fills the disk.
    public static Trouble unused(Report own) {
        return unused(own, List.of());
    }

    static Trouble unused(Report own, List<String> permanent) {
        return own.server().slots().stream()
                .filter(slot -> !permanent.contains(slot.name()))
                .filter(slot ->
                        !isOurs(slot.name()) && !slot.active() && slot.keptBytes() > NOTICED_BYTES)
                .findFirst()
                .map(slot ->
                        new Trouble(
                                Trouble.Code.UNUSED_SLOT,
                                "the server has the unused replication slot "
                                        + slot.name()
                                        + ", which retains more than 1 GB of WAL",
                                "if the slot is no longer needed, run: SELECT pg_drop_replication_slot('"
                                        + slot.name()
                                        + "')"))
                .orElse(Trouble.NONE);
    }
}
