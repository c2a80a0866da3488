package org.pgwatchdog.replication.slots;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;

/// Remembers on a primary which consumers of its slots are being repaired or are catching up. One thread.
final class RepairProgress {
    /// How long a slot is protected after the last progress. This covers a restart of the standby's node, and the pauses between
    /// the steps of a repair.
    static final Duration GRACE = Duration.ofMinutes(5);

    /// How long a node that has just started, or whose server was just promoted, waits for an answer from a standby's node.
    static final Duration FIRST_ANSWER = Duration.ofMinutes(1);

    private final Duration began;
    private final Map<String, Duration> protectedUntil = new HashMap<>();
    private final Map<String, Long> replayed = new HashMap<>();
    private final Map<String, Long> received = new HashMap<>();

    RepairProgress(Duration now) {
        this.began = now;
    }

    /// Notes the report of a backend that does not use its slot.
    void noteAbsent(Duration now, Report standby) {
        String slot = Slots.of(standby.backend());
        if (standby.is(Report.State.UNKNOWN)) {
            protectedUntil.putIfAbsent(slot, began.plus(FIRST_ANSWER));
        } else if (replays(slot, standby) || isWorking(standby)) {
            protectedUntil.put(slot, now.plus(GRACE));
        }
    }

    /// Notes the position of a slot that is in use. A consumer that is far behind must not lose it by reconnecting.
    void noteConnected(Duration now, String slot, long lsn, boolean beyondLimit) {
        replayed.remove(slot);
        if (!beyondLimit) {
            protectedUntil.remove(slot);
            received.remove(slot);
        } else if (hasAdvanced(received, slot, lsn)) {
            protectedUntil.put(slot, now.plus(GRACE));
        }
    }

    boolean protects(Duration now, String slot) {
        return now.compareTo(protectedUntil.getOrDefault(slot, now)) < 0;
    }

    /// A former primary that still runs advances by its own writes.
    private boolean replays(String slot, Report standby) {
        return hasAdvanced(replayed, slot, standby.server().replayed())
                && !standby.is(Report.State.PRIMARY);
    }

    private static boolean hasAdvanced(Map<String, Long> positions, String slot, long lsn) {
        Long before = positions.put(slot, lsn);
        return before != null && lsn > before;
    }

    /// A node reports no step between two steps, or if it runs an earlier release. It reports a trouble when it cannot continue.
    private static boolean isWorking(Report standby) {
        List<StepProgress> steps = standby.details().measurements().steps();
        if (!steps.isEmpty()) {
            return !steps.stream().allMatch(StepProgress::isStalled);
        }
        return switch (standby.state()) {
            case REPAIRING -> true;
            case AWAITS_COPY, CRASHED_PRIMARY, CRASHED_STANDBY, STARTING, STANDBY ->
                    standby.trouble().isNone() && !standby.receiver().streams();
            default -> false;
        };
    }
}
