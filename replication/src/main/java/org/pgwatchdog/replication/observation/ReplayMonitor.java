package org.pgwatchdog.replication.observation;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.report.Replay;
import org.pgwatchdog.replication.report.ReplayMeter;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.step.Polling;

/// Adds the progress of a start, of WAL replay and of a promotion to the reports of one server. The reports are its samples, so it
/// needs no thread and sends no query. Thread-safe.
public final class ReplayMonitor {
    /// The shortest time between two samples.
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /// A smaller backlog may be an incomplete record, which cannot be replayed.
    private static final long BACKLOG_MIN = 1 << 20;

    private final Optional<StartupProbe> startup;
    private final long created = Scheduler.now();

    /// Guards the fields that are not volatile. No report waits for it, because a sample may read a disk that hangs.
    private final ReentrantLock sampling = new ReentrantLock();

    private ReplayMeter meter = new ReplayMeter();
    private TimeLimit untilSample = new TimeLimit(Duration.ZERO);
    private Report sampled = Report.unknown(-1);

    /// Whether a standby is replaying WAL whose amount is [unknown][WalEnd#isUnknown].
    private boolean replaysUnknownWal;

    private volatile long primaryPosition;
    private volatile Replay replay = Replay.NONE;
    private volatile Optional<StepProgress> step = Optional.empty();

    /// @param local empty if the server is on another host
    public ReplayMonitor(Optional<LocalServer> local) {

        this.startup = local.map(StartupProbe::new);
    }

    /// Sets the primary with which the standby is catching up; any other report if there is none.
    public void catchesUpWith(Report primary) {
        primaryPosition = primary.is(State.PRIMARY) ? primary.position().offset() : 0;
    }

    /// Returns this new report with the measurements.
    public Report measure(Report report) {
        if (sampling.tryLock()) {
            try {
                if (untilSample.spent() || hasChanged(report)) {
                    sample(report);
                    sampled = report;
                    untilSample = new TimeLimit(INTERVAL);
                }
            } finally {
                sampling.unlock();
            }
        }
        if (!isInRecovery(report)) {
            return report;
        }
        Measurements measured = report.details().measurements().with(replay);
        return report.with(report.details().with(step.map(measured::with).orElse(measured)));
    }

    /// A failover must learn at once that a backlog is gone.
    private boolean hasChanged(Report report) {
        long backlog = WalEnd.reachable(report) - report.server().replayed();
        return report.state() != sampled.state()
                || (step.isPresent()
                        && backlog < BACKLOG_MIN
                        && report.receiver().activity() == Report.Activity.ABSENT
                        && report.is(State.STANDBY));
    }

    private static boolean isInRecovery(Report report) {
        return report.is(State.STANDBY) || report.is(State.STARTING) || report.is(State.PROMOTING);
    }

    private void sample(Report report) {
        if (!isInRecovery(report)) {
            // A server that does not answer for a moment keeps its measurements.
            meter = report.is(State.UNKNOWN) ? meter : new ReplayMeter();
            replaysUnknownWal = false;
            return;
        }
        long replayed =
                report.server().replayed() > 0
                        ? report.server().replayed()
                        : startup.map(StartupProbe::replayed).orElse(0L);
        replaysUnknownWal =
                WalEnd.isUnknown(report)
                        && WalEnd.isUnknown(sampled)
                        && (replaysUnknownWal || replayed > sampled.server().replayed());
        long end = WalEnd.reachable(report);
        long goal = report.receiver().streams() ? Math.max(end, primaryPosition) : end;
        boolean hasBacklog = replayed > 0 && goal - replayed >= BACKLOG_MIN;
        boolean pending =
                (hasBacklog || replaysUnknownWal || !report.is(State.STANDBY)) && !isHeldUp(report);
        boolean working = pending && replayed == replay.replayed() && hasWorked(report, replayed);
        meter.note(
                Polling.since(created),
                new ReplayMeter.Sample(replayed, hasBacklog ? goal : 0, pending, working));
        // The report of a running standby shows its other backlog itself, and more recently.
        boolean hidden = replayed > 0 && !report.is(State.STANDBY);
        replay = meter.replay(replayed, hidden ? Math.max(0, end - replayed) : 0);
        step = meter.step(kindOf(report));
    }

    /// If the position of replay is unknown, new WAL files are a sign of progress too.
    private boolean hasWorked(Report report, long replayed) {
        return startup.filter(StartupProbe::hasWorked).isPresent()
                || (replayed == 0 && report.position().offset() > sampled.position().offset());
    }

    private static LongStep.Kind kindOf(Report report) {
        return switch (report.state()) {
            case STARTING -> LongStep.Kind.START;
            case PROMOTING -> LongStep.Kind.PROMOTION;
            default -> LongStep.Kind.REPLAY;
        };
    }

    private static boolean isHeldUp(Report report) {
        return report.has(Flag.REPLAY_PAUSED)
                || report.has(Flag.REPLAY_BLOCKED)
                || report.has(Flag.RESTORE_HANGS)
                || WalEnd.isDamaged(report)
                || (report.has(Flag.DELAYED) && report.is(State.STANDBY));
    }
}
