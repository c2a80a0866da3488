package org.pgwatchdog.lifecheck.detect;

import java.time.Duration;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;

/// Judges one peer without a first heartbeat or answer ([UnheardPeers]). Its silence counts only after a first sign of
/// life.
final class Expectation {
    /// Minimum silence before the peer is contacted, because a starting pgpool needs a moment.
    private static final Duration SILENCE_MIN = Duration.ofSeconds(3);

    /// The number of failed contacts in a row after which the peer is dead.
    private static final int UNANSWERED_MAX = 2;

    private boolean expected;
    private int unanswered;
    private MonotonicTime lastWord = MonotonicTime.ZERO;

    void speak(MonotonicTime at) {
        lastWord = expected ? at.laterOf(lastWord) : at;
        expected = true;
        unanswered = 0;
    }

    /// Whether the peer has been silent for at least `limit`.
    boolean isSilent(MonotonicTime now, Duration limit) {
        Duration least = Durations.longer(limit, SILENCE_MIN);
        return expected && now.since(lastWord).compareTo(least) >= 0;
    }

    /// Handles a failed contact that began at `began`.
    ///
    /// @return whether the peer is now dead
    boolean fail(MonotonicTime began) {
        return expected && lastWord.isBefore(began) && ++unanswered >= UNANSWERED_MAX;
    }

    /// Resets the state, because the peer is dead.
    void end() {
        expected = false;
        unanswered = 0;
    }
}
