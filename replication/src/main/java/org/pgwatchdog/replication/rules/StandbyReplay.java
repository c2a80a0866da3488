package org.pgwatchdog.replication.rules;

import java.time.Duration;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;

/// Decides from successive reports what must be done about WAL that a standby has received but not replayed.
final class StandbyReplay {
    /// How long replay must stand before an invalid record. A missing segment may be on its way from the archive.
    private static final Duration DAMAGE_PATIENCE = Duration.ofSeconds(3);

    private Duration now = Duration.ZERO;
    private Duration damagedSince = Duration.ZERO;
    private long damagedAt = -1;
    private long restartedAt = -1;
    private Duration lastRestart = Duration.ZERO;
    private boolean mustLeaveTarget;

    /// Whether the standby must go on replaying before it is pointed at this primary or rewound, because only then is it certain where
    /// its WAL ends.
    static boolean mustPrecedeComparison(Report own, Report primary) {
        return own.timeline() < primary.timeline()
                && !own.receiver().streams()
                && (WalEnd.isUnknown(own)
                        || (ReplayTime.isAdvancing(own) && !WalEnd.hasRecordsOf(primary, own)));
    }

    void note(Duration time, Report own, ClusterRecord record) {
        now = time;
        if (WalEnd.isDamaged(own) && own.server().replayed() != damagedAt) {
            damagedAt = own.server().replayed();
            damagedSince = now;
        }
        boolean confirms =
                record.standbys().contains(own.backend()) && !own.has(Flag.NEVER_PROMOTED);
        // The detachment that precedes the restart can remove the standby from the record.
        mustLeaveTarget =
                own.has(Flag.RECOVERY_TARGET)
                        && (own.has(Flag.REPLAY_PAUSED) || own.has(Flag.ENDS_AT_TARGET))
                        && (confirms || mustLeaveTarget);
    }

    /// Whether commits depend on a standby that its recovery target keeps from replaying them. Any other standby keeps its target,
    /// because an operator may be using it to read earlier data.
    boolean mustLeaveRecoveryTarget() {
        return mustLeaveTarget;
    }

    /// Whether the damage that the last report shows has been there for some time.
    boolean isDamageLasting() {
        return now.minus(damagedSince).compareTo(DAMAGE_PATIENCE) >= 0;
    }

    /// PostgreSQL remembers that it has received the damaged WAL, and reads it again without waiting for the primary. Only after a
    /// restart does it wait. The restart is repeated after a while, because a failover may have prevented it or undone its effect.
    boolean mustRestartForDamage() {
        return isDamageLasting()
                && (restartedAt != damagedAt
                        || now.minus(lastRestart).compareTo(RetrySchedule.LONGEST_PAUSE) >= 0);
    }

    void restarted() {
        restartedAt = damagedAt;
        lastRestart = now;
    }
}
