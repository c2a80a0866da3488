package org.pgwatchdog.daemon.loop;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.StepwiseCore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A second core that replays each step that the [FlightRecorder] drops. Its state is therefore the state before the
/// oldest kept step, which makes a dump replayable. It must also come to the same effects as the real core; a
/// difference means that the core is not deterministic.
///
/// It runs in the background; the core's thread only queues steps. If more than
/// [#FORGOTTEN_STEPS_WAITING_MAX] steps wait, the shadow gives up, and later dumps of this process cannot be
/// replayed.
///
/// @param <E> the core's events
/// @param <F> its effects
final class FlightShadow<E, F> {
    private static final Logger LOG = LoggerFactory.getLogger(FlightShadow.class);

    /// Number of dropped steps that may wait for [FlightShadow]; beyond it, dumps can no longer be replayed. This is
    /// minutes of a quiet node or seconds of the busiest one.
    private static final int FORGOTTEN_STEPS_WAITING_MAX = 65_536;

    /// How long [FlightShadow] sleeps when no dropped step waits, and how many wake it before that. A leader at rest
    /// drops a few steps a second, and many at once cost far less than each by itself.
    private static final Duration FORGOTTEN_STEPS_PAUSE = Duration.ofMinutes(1);

    private static final int FORGOTTEN_STEPS_WAKE = 1_024;

    private final FlightOrigin<E, F> origin;
    private final LinkedBlockingQueue<CoreLoop.Step<E, F>> waiting =
            new LinkedBlockingQueue<>(FORGOTTEN_STEPS_WAITING_MAX);
    private @Nullable StepwiseCore<E, F> core;
    private long taken;
    private volatile @Nullable String gaveUp;
    private final PeriodicWatch follower =
            new PeriodicWatch("flight-shadow", this::follow, FORGOTTEN_STEPS_PAUSE);

    FlightShadow(FlightOrigin<E, F> origin) {
        this.origin = origin;
    }

    /// Queues a step that the recorder has dropped. Called by one thread or under one lock; returns at once.
    void forget(CoreLoop.Step<E, F> step) {
        follower.start();
        if (gaveUp == null && !waiting.offer(step)) {
            gaveUp = "too many earlier steps had to be processed";
            waiting.clear();
        }
        if (waiting.size() == FORGOTTEN_STEPS_WAKE) {
            follower.lookNow();
        }
    }

    /// The header members for a dump whose kept steps begin after `steps` dropped ones. The caller must keep more steps
    /// from being dropped meanwhile. Thread-safe.
    synchronized JsonObject after(long steps) {
        JsonObject json = new JsonObject();
        json.add("origin", origin.toJson());
        if (steps == 0) {
            return json;
        }
        try {
            while (gaveUp == null && taken < steps) {
                CoreLoop.Step<E, F> next = waiting.poll();
                if (next == null) {
                    throw new IllegalStateException("step " + taken + " is missing");
                }
                take(next);
            }
            if (gaveUp == null) {
                json.add("checkpoint", FlightCheckpoint.of(core()));
            } else {
                json.addProperty("noCheckpoint", gaveUp);
            }
        } catch (RuntimeException
                | AssertionError failed) { // A dump without a checkpoint is better than none.
            gaveUp = failed.toString();
            json.addProperty("noCheckpoint", failed.toString());
        }
        return json;
    }

    /// Runs `work` while the shadow takes no step, so that the result of [#after] stays valid. Thread-safe.
    synchronized <T> T still(Supplier<T> work) {
        return work.get();
    }

    private void follow() {
        while (gaveUp == null) {
            if (!takeOne()) {
                return;
            }
        }
    }

    /// A failure is recorded under the lock, so that no dump takes a checkpoint of a core that has diverged.
    private synchronized boolean takeOne() {
        CoreLoop.Step<E, F> next = waiting.poll();
        if (next == null) {
            return false;
        }
        try {
            take(next);
        } catch (RuntimeException
                | AssertionError failed) { // The real core did not fail in this step.
            gaveUp = failed.toString();
            LOG.warn("dumps of this process cannot be replayed: {}", gaveUp);
        }
        return true;
    }

    private void take(CoreLoop.Step<E, F> step) {
        List<F> effects = core().step(step.now(), step.event());
        taken++;
        if (!effects.equals(step.effects())) {
            throw new IllegalStateException(
                    "step "
                            + taken
                            + " ("
                            + step.event()
                            + ") had the effects "
                            + step.effects()
                            + " and would now have "
                            + effects);
        }
    }

    private StepwiseCore<E, F> core() {
        if (core == null) {
            core = origin.newCore();
        }
        return core;
    }
}
