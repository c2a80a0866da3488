package org.pgwatchdog.replication.rules;

import java.time.Duration;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Remembers why the last step of [Upkeep] failed, and when the next one may be taken. The pause doubles with each failure.
final class RetrySchedule {
    /// How long a standby has to connect before it is pointed at the primary again. This is also the first pause after
    /// a failed step.
    static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

    static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    /// The pause after a failed base backup. It is long because each attempt puts load on the primary.
    private static final Duration AFTER_BASE_BACKUP = Duration.ofMinutes(10);

    private Trouble failure = Trouble.NONE;
    private Duration pause = FIRST_PAUSE;
    private Duration nextStep = Duration.ZERO;
    private Duration nextStart = Duration.ZERO;

    /// Why the last step failed. It is kept until the server is healthy.
    Trouble failure() {
        return failure;
    }

    boolean hasBaseBackupFailed() {
        return failure.code() == Code.COPY_FAILED || failure.code() == Code.LOGIN_REFUSED;
    }

    /// A start has its own pause, because a failover may need a server whose repair has failed.
    boolean permits(Duration now, Upkeep.Step step) {
        return switch (step) {
            case START, START_HELD_BACK, DETACH, ATTACH -> true;
            default -> now.compareTo(nextStep) >= 0;
        };
    }

    boolean permitsStart(Duration now) {
        return now.compareTo(nextStart) >= 0;
    }

    void failed(Duration now, Trouble why) {
        failure = why;
        nextStart = now.plus(pause);
        nextStep = why.code() == Code.COPY_FAILED ? now.plus(AFTER_BASE_BACKUP) : nextStart;
        lengthenPause();
    }

    void succeeded(Duration now, Upkeep.Step step) {
        switch (step) {
            case COPY, REWIND -> reset();
            // The server may exit again immediately, for example if the disk is full.
            case START, START_HELD_BACK -> {
                failure = failure.code() == Code.START_FAILED ? Trouble.NONE : failure;
                nextStart = now.plus(pause);
                lengthenPause();
            }
            case FOLLOW -> {
                failure = Trouble.NONE;
                nextStep = now.plus(FIRST_PAUSE);
            }
            case RESTART, CHECKPOINT -> nextStep = now.plus(FIRST_PAUSE);
            case REST, DEMOTE, ATTACH, DETACH, TERMINATE -> {}
        }
    }

    void reset() {
        failure = Trouble.NONE;
        pause = FIRST_PAUSE;
        nextStep = Duration.ZERO;
        nextStart = Duration.ZERO;
    }

    private void lengthenPause() {
        Duration twice = pause.multipliedBy(2);
        pause = twice.compareTo(LONGEST_PAUSE) < 0 ? twice : LONGEST_PAUSE;
    }
}
