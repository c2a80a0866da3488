package org.pgwatchdog.command.progress;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.command.time.Waits;

/// A running step of a PostgreSQL server whose duration depends on the data. It tells its owner when it has stalled, and it is
/// listed by [#runningIn] until it is closed. Thread-safe.
public final class LongStep implements AutoCloseable {
    /// A step has stalled if it has made no progress for this long.
    public static final Duration STALL_LIMIT = Duration.ofSeconds(60);

    /// Watched counters are read at most this often, so a short step does not read them at all.
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

    private static final Duration PAUSE_MIN = Duration.ofMillis(5);
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);

    /// Fencing, replication and the commands each have their own objects for a server, and the status shows the steps of all.
    private static final List<LongStep> RUNNING = new CopyOnWriteArrayList<>();

    private final Path directory;
    private final Kind kind;
    private final Duration stallLimit;
    private final LongSupplier nanoTime;
    private final long start;
    private final ProgressRate rate = new ProgressRate();
    private final List<LongSupplier> counters = new CopyOnWriteArrayList<>();

    private Duration progressedAt = Duration.ZERO;
    private Duration sampledAt = Duration.ZERO;
    private OptionalLong activity = OptionalLong.empty();
    private OptionalLong sample = OptionalLong.empty();
    private long doneBytes;
    private long totalBytes;

    /// What a step does.
    public enum Kind {
        CHECKPOINT,
        SHUTDOWN,
        START,
        CRASH_RECOVERY,
        REPLAY,
        PROMOTION,
        ARCHIVING,
        REWIND,
        WAL_COPY,
        SIZING,
        BASE_BACKUP,
        RESTORE,
        DELETION;

        /// The name in reports, the status and the metrics, such as `base-backup`.
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    LongStep(Path directory, Kind kind, Duration stallLimit, LongSupplier nanoTime) {
        this.directory = directory.toAbsolutePath().normalize();
        this.kind = kind;
        this.stallLimit = stallLimit;
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
    }

    /// Begins a step of the server that has this data directory.
    public static LongStep begin(Path directory, Kind kind) {
        return begin(directory, kind, STALL_LIMIT);
    }

    /// Begins a step that stalls after another time than [#STALL_LIMIT].
    public static LongStep begin(Path directory, Kind kind, Duration stallLimit) {
        LongStep step = new LongStep(directory, kind, stallLimit, System::nanoTime);
        RUNNING.add(step);
        return step;
    }

    /// Returns the steps that this process runs for a data directory, the oldest first. Does not block.
    public static List<StepProgress> runningIn(Path directory) {
        Path wanted = directory.toAbsolutePath().normalize();
        return RUNNING.stream()
                .filter(step -> step.directory.equals(wanted))
                .map(LongStep::progress)
                .toList();
    }

    /// Records how much is done. A change of `done` counts as progress.
    ///
    /// @param total zero if unknown
    public synchronized void report(long done, long total) {
        Duration now = elapsed();
        if (done != doneBytes) {
            progressedAt = now;
        }
        doneBytes = done;
        totalBytes = total > 0 ? Math.max(done, total) : 0;
        rate.note(now, done);
    }

    /// Records a number that changes while work is done. A change counts as progress.
    public synchronized void noteActivity(long counter) {
        activity = compared(activity, counter);
    }

    /// Adds such a counter, which [#isStalled] reads about once a second in its caller's thread. The supplier may call [#report].
    public void watch(LongSupplier counter) {
        counters.add(counter);
    }

    /// Whether the step has made no progress within its limit.
    public boolean isStalled() {
        return isStalled(() -> 0);
    }

    /// Waits until the condition holds.
    ///
    /// @return false if the step has stalled first, or if this thread is interrupted
    public <E extends Exception> boolean await(Waits.Condition<E> condition) throws E {
        Duration began = elapsed();
        while (!condition.holds()) {
            Duration pause = PAUSE_MIN.plus(elapsed().minus(began).dividedBy(20));
            if (isStalled() || !Waits.sleep(pause.compareTo(PAUSE_MAX) < 0 ? pause : PAUSE_MAX)) {
                return false;
            }
        }
        return true;
    }

    /// Runs a program, whose [ProcessActivity] counts as progress. If the step stalls, the program is terminated, and the outcome
    /// is [CommandOutcome.TimedOut].
    public CommandOutcome run(CommandLine command) {
        return new CommandRunner()
                .runWhile(command, pid -> !isStalled(() -> ProcessActivity.ofTree(pid)));
    }

    /// The message for a step that has stalled.
    public String describeStall() {
        return "the %s has made no progress for %d s"
                .formatted(kind.label().replace('-', ' '), stallLimit.toSeconds());
    }

    public synchronized StepProgress progress() {
        Duration now = elapsed();
        // After the last byte, a program may still need minutes to flush its files.
        long remaining =
                doneBytes < totalBytes
                        ? rate.timeFor(totalBytes - doneBytes)
                                .map(Duration::toMillis)
                                .orElse(StepProgress.UNKNOWN)
                        : StepProgress.UNKNOWN;
        return new StepProgress(
                kind.label(),
                doneBytes,
                totalBytes,
                now.toMillis(),
                remaining,
                now.minus(progressedAt).toMillis());
    }

    @Override
    public void close() {
        RUNNING.remove(this);
    }

    /// The verdict applies to the moment before the counters are read, so a pause of this process is not taken for a stall. They
    /// are read without the lock, because a supplier may block.
    private boolean isStalled(LongSupplier further) {
        Duration now = elapsed();
        if (isSampleDue(now)) {
            long combined = further.getAsLong();
            for (LongSupplier counter : counters) {
                combined = 31 * combined + counter.getAsLong();
            }
            noteSample(combined);
        }
        return isIdle(now);
    }

    private synchronized boolean isSampleDue(Duration now) {
        return isIdle(now) || now.minus(sampledAt).compareTo(SAMPLE_INTERVAL) >= 0;
    }

    private synchronized boolean isIdle(Duration now) {
        return now.minus(progressedAt).compareTo(stallLimit) >= 0;
    }

    private synchronized void noteSample(long counter) {
        sampledAt = elapsed();
        sample = compared(sample, counter);
    }

    /// The first value counts as progress, because nothing is known about the time before it.
    private OptionalLong compared(OptionalLong before, long counter) {
        OptionalLong now = OptionalLong.of(counter);
        if (!now.equals(before)) {
            progressedAt = elapsed();
        }
        return now;
    }

    private Duration elapsed() {
        return Duration.ofNanos(nanoTime.getAsLong() - start);
    }
}
