package org.pgwatchdog.replication.step;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.session.SessionException;

/// A checkpoint for which the `StandbySupervisor` waits only briefly. One thread uses an instance.
public final class BackgroundCheckpoint {
    private static final Duration FOREGROUND = Duration.ofSeconds(2);

    private final ServerSession session;
    private @Nullable Task<Trouble> background;

    public BackgroundCheckpoint(ServerSession session) {
        this.session = session;
    }

    /// Begins a checkpoint unless that of an earlier call is still running.
    public void proceed() throws StepFailure {
        if (background == null || background.result().isDone()) {
            background = Task.start("checkpoint", this::tryToWrite);
        }
        Trouble failure = background.await(FOREGROUND).orElse(Trouble.NONE);
        if (!failure.isNone()) {
            throw new StepFailure(failure);
        }
    }

    private Trouble tryToWrite() {
        try {
            session.checkpoint();
            return Trouble.NONE;
        } catch (SessionException e) {
            return StepFailure.of(e).trouble();
        }
    }
}
