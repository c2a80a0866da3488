package org.pgwatchdog.replication.report;

import java.time.Duration;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.replication.rules.Report;

/// Estimates from a standby's report how long its WAL replay will take. A replay that is paused, delayed or blocked by a query
/// is assumed to continue, because a promotion removes these obstacles.
public final class ReplayTime {
    /// The replay lag, in bytes, at which any standby has caught up.
    public static final long LAG_MAX = 16 << 20;

    /// The longest estimate, which also stands for a replay that has stalled.
    public static final Duration NEVER = Duration.ofDays(1);

    /// The rate of a standby that has shown neither a higher nor a lower one, in bytes per second.
    static final long ASSUMED_RATE = 16 << 20;

    /// A start that has made no progress for this many milliseconds is waiting for WAL.
    private static final long WAITING_MILLIS = 10_000;

    private ReplayTime() {}

    /// Returns the time in which a standby replays the WAL that it has received.
    public static Duration toReplay(Report standby) {
        return toReach(standby, 0);
    }

    /// Returns the time in which a standby replays what it has received, and any further WAL up to this LSN.
    public static Duration toReach(Report standby, long lsn) {
        long bytes = backlog(standby) + Math.max(0, lsn - standby.position().offset());
        return timeFor(bytes, replayOf(standby));
    }

    static Duration timeFor(long bytes, Replay replay) {
        if (hasStalled(replay)) {
            return NEVER;
        }
        long rate = replay.bytesPerSecond() > 0 ? replay.bytesPerSecond() : ASSUMED_RATE;
        // A replay that has been standing still is expected to do so for as long again.
        long millis = Math.max((long) (bytes * 1e3 / rate), replay.idleMillis());
        return Duration.ofMillis(Math.min(millis, NEVER.toMillis()));
    }

    /// Returns the bytes of WAL that a standby has but has not replayed.
    public static long backlog(Report standby) {
        long received =
                standby.is(Report.State.STANDBY)
                        ? WalEnd.reachable(standby) - standby.server().replayed()
                        : 0;
        return Math.max(received, replayOf(standby).backlogBytes());
    }

    /// Whether a standby is close enough to the primary to serve clients. If the primary's report is the later one, the WAL that
    /// was written between the two reports counts as lag.
    public static boolean hasCaughtUp(Report standby, Report primary) {
        long replayed = Math.max(standby.server().replayed(), replayOf(standby).replayed());
        return replayed > 0 && primary.position().offset() - replayed <= negligibleLag(standby);
    }

    /// Returns the lag in bytes that is normal for a standby: [#LAG_MAX], or what it replays in a second if that is more.
    public static long negligibleLag(Report standby) {
        return Math.max(LAG_MAX, replayOf(standby).bytesPerSecond());
    }

    /// Whether a server only needs time: it is starting, catching up or being promoted, and has not stalled.
    public static boolean isAdvancing(Report standby) {
        Replay replay = replayOf(standby);
        return replay.pending() && !hasStalled(replay);
    }

    /// Whether a standby has received or replayed WAL between two reports.
    public static boolean hasAdvanced(Report before, Report after) {
        return after.is(Report.State.STANDBY)
                && !after.isDelayedStandby()
                && (after.position().offset() > before.position().offset()
                        || after.server().replayed() > before.server().replayed());
    }

    /// Whether the start of a server is waiting for WAL before this LSN. After a rewind, its position does not show that, because
    /// `pg_rewind` copies the primary's newest WAL.
    public static boolean waitsBefore(Report server, long lsn) {
        Replay replay = replayOf(server);
        return server.is(Report.State.STARTING)
                && replay.idleMillis() >= WAITING_MILLIS
                && replay.replayed() > 0
                && replay.replayed() < lsn;
    }

    private static boolean hasStalled(Replay replay) {
        return StepProgress.isStall(replay.idleMillis());
    }

    private static Replay replayOf(Report standby) {
        return standby.details().measurements().replay();
    }
}
