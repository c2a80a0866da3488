package org.pgwatchdog.replication.planned;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.pgwatchdog.replication.rules.Report;

/// Decides whether it is worth waiting for a standby. Replay alone is not enough, because a standby that replays more slowly than
/// the primary writes never catches up. One thread.
public final class CatchUp {
    private final LongSupplier nanoTime;
    private final Map<Integer, Long> lowestLags = new HashMap<>();
    private long progressedAt;

    public CatchUp(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.progressedAt = nanoTime.getAsLong();
    }

    /// Whether a standby has no known problem, so that it can be expected to stream by itself.
    public static boolean isExpected(Report standby) {
        return (standby.is(Report.State.STANDBY) || standby.is(Report.State.STARTING))
                && standby.trouble().isNone();
    }

    /// Notes two reports. A standby makes progress if its lag reaches a new minimum, or, before it accepts connections, if one of
    /// its steps does.
    ///
    /// @return whether there was progress within the limit
    public boolean continues(Report standby, Report primary, Duration limit) {
        long now = nanoTime.getAsLong();
        if (!standby.answers()) {
            if (standby.details().measurements().steps().stream()
                    .anyMatch(step -> !step.isStalled())) {
                progressedAt = now;
            }
        } else if (primary.answers()
                && standby.lagBehind(primary)
                        < lowestLags.getOrDefault(standby.backend(), Long.MAX_VALUE)) {
            lowestLags.put(standby.backend(), standby.lagBehind(primary));
            progressedAt = now;
        }
        return now - progressedAt < limit.toNanos();
    }
}
