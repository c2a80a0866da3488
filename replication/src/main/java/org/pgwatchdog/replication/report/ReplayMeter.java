package org.pgwatchdog.replication.report;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.ProgressRate;
import org.pgwatchdog.command.progress.StepProgress;

/// Derives the replay rate and the progress of one server from successive samples. It reads no clock. Not thread-safe.
///
/// A standby that keeps up replays only as fast as the primary writes, which shows that it can be at least that fast. Its
/// real limit shows only while it is *behind*: it has not yet replayed the WAL that it had at the previous sample.
public final class ReplayMeter {
    /// How long a server must be behind before its rate is taken as its limit. Short interruptions of replay are normal.
    private static final Duration MEASURED_AFTER = Duration.ofSeconds(3);

    /// Work is shown as a step if it takes at least this long.
    private static final Duration WORTH_SHOWING = Duration.ofSeconds(5);

    private final ProgressRate throughput = new ProgressRate();
    private ProgressRate rateWhileBehind = new ProgressRate();
    private long bytesPerSecond = ReplayTime.ASSUMED_RATE;
    private Sample last = new Sample(0, 0, false, false);
    private Duration now = Duration.ZERO;
    private Duration progressedAt = Duration.ZERO;
    private Duration behindSince = Duration.ZERO;
    private long behindFrom;

    /// One observation.
    ///
    /// @param replayed the LSN that replay has reached; zero if unknown
    /// @param goal the LSN that it has to reach; zero if unknown
    /// @param pending see [Replay#pending]
    /// @param working whether the server has done work since the previous sample that its LSN may not show
    public record Sample(long replayed, long goal, boolean pending, boolean working) {}

    /// Adds a sample. The time must never be less than at the last call.
    public void note(Duration time, Sample sample) {
        now = time;
        boolean continues = last.pending() && sample.pending();
        if (!continues || sample.working() || sample.replayed() > last.replayed()) {
            progressedAt = now;
        }
        if (!continues || (last.goal() > 0 && sample.replayed() >= last.goal())) {
            behindSince = now;
            behindFrom = 0;
            rateWhileBehind = new ProgressRate();
        }
        if (sample.replayed() > 0) {
            noteRate(sample.replayed());
        }
        last = sample;
    }

    private void noteRate(long replayed) {
        behindFrom = behindFrom == 0 ? replayed : Math.min(behindFrom, replayed);
        throughput.note(now, replayed);
        rateWhileBehind.note(now, replayed);
        if (isMeasured()) {
            long limit = (long) rateWhileBehind.perSecond().orElse(0);
            bytesPerSecond = limit > 0 ? limit : bytesPerSecond;
        } else {
            long proven = Math.max(bytesPerSecond, (long) throughput.perSecond().orElse(0));
            bytesPerSecond = Math.max(proven, ReplayTime.ASSUMED_RATE);
        }
    }

    private boolean isMeasured() {
        return now.minus(behindSince).compareTo(MEASURED_AFTER) >= 0;
    }

    /// Returns the measurement for a report with these positions, which may be more recent than the last sample.
    public Replay replay(long replayed, long backlogBytes) {
        long idle = now.minus(progressedAt).toMillis();
        return new Replay(replayed, backlogBytes, bytesPerSecond, last.pending(), idle);
    }

    /// Returns the pending work as a step of this kind, unless it is too short to be of interest.
    public Optional<StepProgress> step(LongStep.Kind kind) {
        long left = last.replayed() > 0 ? Math.max(0, last.goal() - last.replayed()) : 0;
        long done = Math.max(0, last.replayed() - behindFrom);
        Replay replay = replay(last.replayed(), left);
        Duration elapsed = now.minus(behindSince);
        Duration remaining = ReplayTime.timeFor(left, replay);
        // A busy standby can be a second behind for hours.
        Duration length = kind == LongStep.Kind.REPLAY && last.goal() > 0 ? remaining : elapsed;
        if (!isMeasured() || length.compareTo(WORTH_SHOWING) < 0) {
            return Optional.empty();
        }
        boolean predictable = left > 0 && done > 0 && remaining.compareTo(ReplayTime.NEVER) < 0;
        return Optional.of(
                new StepProgress(
                        kind.label(),
                        done,
                        left > 0 ? done + left : 0,
                        elapsed.toMillis(),
                        predictable ? remaining.toMillis() : StepProgress.UNKNOWN,
                        replay.idleMillis()));
    }
}
