package org.pgwatchdog.replication.observation;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies that the commits of a primary really wait for a standby. PostgreSQL remembers the highest LSN that any standby has ever
/// confirmed, does not show it, and lets every commit up to that LSN pass. Only one thread may use an instance.
///
/// The check commits a transaction, and then looks whether a standby has it. A prompt standby would hide the fault, so the
/// check runs when the synchronous standbys have stopped confirming, which is also when commits are at risk. It then normally waits
/// like any other commit.
public final class CommitWaitCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CommitWaitCheck.class);

    /// How long the standbys must have confirmed nothing.
    private static final Duration SILENCE = Duration.ofMillis(500);

    private final ServerSession session;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final AtomicBoolean running = new AtomicBoolean();

    private TimeLimit silence = new TimeLimit(SILENCE);
    private long confirmed = -1;
    private volatile boolean checked;

    public CommitWaitCheck(ServerSession session) {
        this.session = session;
    }

    /// Takes an observation of the primary, and starts the check if it is due. Returns at once.
    ///
    /// @return whether commits were found not to wait since the last call
    public boolean findsFault(Confirmations own) {
        long now =
                own.senders().stream()
                        .filter(Confirmations.Sender::confirms)
                        .mapToLong(Confirmations.Sender::flushed)
                        .max()
                        .orElse(0);
        if (now != confirmed || now == own.flushed() || own.setting().isBlank()) {
            confirmed = now;
            silence = new TimeLimit(SILENCE);
            checked = false;
        } else if (!checked && silence.spent() && running.compareAndSet(false, true)) {
            checked = true;
            Task.run("commit-wait-check", this::check);
        }
        return failed.getAndSet(false);
    }

    private void check() {
        try {
            switch (session.testCommit()) {
                case LATE -> checked = false;
                case UNCONFIRMED -> failed.set(true);
                case CONFIRMED -> {}
            }
        } catch (SessionException e) {
            LOG.debug("could not check whether commits wait", e);
        } finally {

            running.set(false);
        }
    }
}
