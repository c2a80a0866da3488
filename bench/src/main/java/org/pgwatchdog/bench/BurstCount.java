package org.pgwatchdog.bench;

import java.time.Duration;
import java.util.function.Consumer;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.MonotonicTime;

/// The most messages of peers that simulated nodes have handled within a second, each for itself; heartbeats
/// are not among them.
final class BurstCount {
    private static final Duration SPAN = Duration.ofSeconds(1);

    private long most;

    long most() {
        return most;
    }

    /// Counts for one node's process.
    Consumer<RecordedStep<Event, Effect>> ofOneLife() {
        return new Life();
    }

    private final class Life implements Consumer<RecordedStep<Event, Effect>> {
        private MonotonicTime ends = MonotonicTime.ZERO;
        private long messages;

        @Override
        public void accept(RecordedStep<Event, Effect> step) {
            if (step.now().hasReached(ends)) {
                ends = step.now().plus(SPAN);
                messages = 0;
            }
            if (step.event() instanceof Event.MessageReceived) {
                messages++;
                most = Math.max(most, messages);
            }
        }
    }
}
