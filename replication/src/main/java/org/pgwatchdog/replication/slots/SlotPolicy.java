package org.pgwatchdog.replication.slots;

import java.util.List;

/// The operator's settings for physical replication slots.
///
/// @param limitPercent `replication_slot_limit` as a percentage of the WAL disk; zero if it is given in bytes
/// @param onStandbys `replication_slots_on_standbys`
/// @param permanent `replication_permanent_slots`
public record SlotPolicy(int limitPercent, boolean onStandbys, List<String> permanent) {
    public static final SlotPolicy DEFAULT = new SlotPolicy(0, false, List.of());

    public SlotPolicy {
        permanent = List.copyOf(permanent);
    }

    /// Whether standbys have copies of any slots.
    public boolean hasCopies() {
        return onStandbys || !permanent.isEmpty();
    }
}
