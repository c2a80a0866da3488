package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.tools.client.Status;

/// Prints the long steps of all servers while a command waits. It reads them from the status, in a thread of its own.
final class LongStepOutput implements AutoCloseable {
    /// A command or step that ends within this time prints nothing.
    private static final Duration QUIET = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofSeconds(3);

    /// A line is printed for each tenth of a step, and otherwise after this time.
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final Consumer<String> out;
    private final int rebuilt;
    private final Map<String, Status.Step> printed = new HashMap<>();
    private volatile boolean closed;

    /// @param rebuilt the backend whose base backup [ProgressOutput] prints; negative if there is none
    LongStepOutput(Consumer<String> out, int rebuilt) {
        this.out = out;
        this.rebuilt = rebuilt;
    }

    /// Asks the daemon at this socket until this object is closed.
    LongStepOutput watching(Path socket) {
        Thread.ofPlatform().daemon().name("progress").start(() -> poll(socket));
        return this;
    }

    private void poll(Path socket) {
        for (Duration pause = QUIET; Waits.sleep(pause) && !closed; pause = POLL) {
            try {
                ControlAnswer answer = ControlClient.exchange(socket, new ControlRequest.Status());
                if (answer.done()) {
                    Status.of(answer.data()).backends().forEach(one -> show(one.id(), one.steps()));
                }
            } catch (IOException _) {
                // The daemon may be restarting. If it stays away, the command itself says so.
            }
        }
    }

    synchronized void show(int backend, List<Status.Step> steps) {
        for (Status.Step step : steps) {
            String key = backend + " " + step.name();
            if (!closed
                    && !(backend == rebuilt && isCopying(step))
                    && isDue(step, printed.get(key))) {
                printed.put(key, step);
                out.accept("backend " + backend + ": " + AmountText.progress(step));
            }
        }
    }

    private static boolean isCopying(Status.Step step) {
        return step.name().equals(LongStep.Kind.BASE_BACKUP.label()) && step.remainingMs() != null;
    }

    private static boolean isDue(Status.Step step, Status.@Nullable Step before) {
        return step.elapsedMs() >= QUIET.toMillis()
                && (before == null
                        || step.elapsedMs() < before.elapsedMs()
                        || step.percent() / 10 != before.percent() / 10
                        || step.elapsedMs() - before.elapsedMs() >= INTERVAL.toMillis());
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
