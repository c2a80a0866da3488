package org.pgwatchdog.tools.cli;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.replication.Reply;

/// Shows that a command is waiting for a standby, and prints the progress of its base backup in whole lines, so that the
/// log of a script stays readable.
final class ProgressOutput implements AutoCloseable {
    private static final String WAITING = "waiting until the standby is streaming";

    /// A line is printed for each tenth of the backup, and after this time if the backup has advanced at all.
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final int backend;
    private final Consumer<String> out;
    private final Terminal.Waiting waiting = Terminal.waiting(WAITING);
    private Reply.@Nullable Progress printed;
    private Duration printedAt = Duration.ZERO;

    ProgressOutput(int backend, Consumer<String> out) {
        this.backend = backend;
        this.out = out;
    }

    /// @param steps the long steps of the backend, which give the remaining time
    /// @param now the time on any monotonic clock
    void show(Reply.@Nullable Progress progress, List<StepProgress> steps, Duration now) {
        if (progress == null || !isDue(progress, now)) {
            return;
        }
        printed = progress;
        printedAt = now;
        String left =
                steps.stream()
                        .filter(step ->
                                step.is(LongStep.Kind.BASE_BACKUP) && step.remainingMillis() >= 0)
                        .map(step -> AmountText.timeLeft(step.remainingMillis()))
                        .findFirst()
                        .orElse("");
        out.accept(
                "backend %d: copied %d of %d MB (%d%%)%s"
                        .formatted(
                                backend,
                                progress.copiedBytes() >> 20,
                                progress.totalBytes() >> 20,
                                percent(progress),
                                left));
    }

    private boolean isDue(Reply.Progress progress, Duration now) {
        return printed == null
                || percent(progress) / 10 != percent(printed) / 10
                || (!progress.equals(printed) && now.minus(printedAt).compareTo(INTERVAL) >= 0);
    }

    private static long percent(Reply.Progress progress) {
        return 100 * progress.copiedBytes() / Math.max(1, progress.totalBytes());
    }

    @Override
    public void close() {
        waiting.close();
    }
}
