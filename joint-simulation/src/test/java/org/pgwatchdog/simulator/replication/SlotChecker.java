package org.pgwatchdog.simulator.replication;

import java.util.Arrays;
import java.util.Map;

/// Checks that no unused replication slot exceeds its limit for long, unless its standby is being repaired. Times are milliseconds.
final class SlotChecker {
    private static final long PATIENCE = 40_000;

    /// How long a slot is protected after its standby was last being repaired or catching up.
    private static final long AFTER_REPAIR = 300_000;

    /// How long a new primary, or its new daemon, waits for the node of an absent standby.
    private static final long FIRST_ANSWER = 60_000;

    private final World world;
    private final long[] fitAt;
    private final long[] repairedAt;

    SlotChecker(World world) {
        this.world = world;
        this.fitAt = new long[world.plan.size()];
        this.repairedAt = new long[world.plan.size()];
        Arrays.fill(repairedAt, -AFTER_REPAIR);
    }

    /// @param inTouch whether the node of this database is running and has a leader
    void check(SimPostgres database, boolean inTouch) {
        long now = world.now();
        if (isRecovering(database)) {
            repairedAt[database.id] = now;
        }
        if (!inTouch || !database.answers() || slotsFit(database)) {
            fitAt[database.id] = now;
        } else if (now - fitAt[database.id] > PATIENCE + (database.standby ? 0 : FIRST_ANSWER)) {
            throw new Checker.Complaint(
                    Checker.SLOT_GROWS,
                    "on backend "
                            + database.id
                            + ", at record "
                            + database.end
                            + ": "
                            + database.slots);
        }
    }

    private boolean isRecovering(SimPostgres database) {
        if (database.streamsFrom(database.source)) {
            return world.databases.get(database.source).end - database.end > Plan.SLOT_LIMIT;
        }
        return database.host.isReachable()
                && !database.isPrimary()
                && (database.phase != SimPostgres.Phase.STOPPED || database.awaitsRestart);
    }

    private boolean slotsFit(SimPostgres database) {
        for (Map.Entry<Integer, Long> slot : database.slots.entrySet()) {
            if (database.end - slot.getValue() > Plan.SLOT_LIMIT
                    && !isNeeded(database, slot.getKey())) {
                return false;
            }
        }
        return true;
    }

    /// A copy on a standby may retain as much as the primary's slot, and advances only while the standby streams from the primary.
    private boolean isNeeded(SimPostgres database, int consumer) {
        if (world.databases.get(consumer).streamsFrom(database.id)) {
            return true;
        }
        if (!database.standby) {
            return world.now() - repairedAt[consumer] < AFTER_REPAIR;
        }
        if (database.isolated
                && (world.cluster.primary() < 0 || world.cluster.primary() == database.id)) {
            // A former primary may resume, and receives no WAL meanwhile.
            return true;
        }
        if (!world.slotsOnStandbys || !database.streamsFrom(database.source)) {
            return world.slotsOnStandbys;
        }
        SimPostgres source = world.databases.get(database.source);
        return source.standby
                || !database.host.reaches(source.host)
                || source.end
                                - Math.min(
                                        database.replayed,
                                        source.slots.getOrDefault(consumer, source.end))
                        > Plan.SLOT_LIMIT / 2;
    }
}
