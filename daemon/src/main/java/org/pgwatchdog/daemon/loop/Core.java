package org.pgwatchdog.daemon.loop;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pgwatchdog.core.StepwiseCore;
import org.pgwatchdog.core.Watchdog;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;

/// A deterministic core as the loop sees it: [Watchdog], or its counterpart for Pgpool-II 3.3 and 3.4. Everything except
/// `isForeign` is used by one thread.
///
/// @param deadlineReached the event that reports a passed deadline
/// @param isForeign whether other hosts or processes can cause any number of such events. Those may be refused.
/// @param <E> the events it takes
/// @param <F> the effects it asks for
public record Core<E, F>(
        StepwiseCore<E, F> watchdog,
        Function<MonotonicTime, ClusterSnapshot> snapshot,
        E deadlineReached,
        Predicate<E> isForeign) {
    /// Only peers' messages and local requests come from others.
    public static Core<Event, Effect> of(Watchdog watchdog) {
        return new Core<>(
                watchdog,
                watchdog::snapshot,
                new Event.DeadlineReached(),
                event ->
                        event instanceof Event.MessageReceived
                                || event instanceof Event.IpcRequested);
    }

    /// Returns this core with an action that the loop's thread runs after each step.
    public Core<E, F> afterEachStep(Runnable action) {
        StepwiseCore<E, F> observed =
                new StepwiseCore<>() {
                    @Override
                    public List<F> step(MonotonicTime now, E event) {
                        List<F> effects = watchdog.step(now, event);
                        action.run();
                        return effects;
                    }

                    @Override
                    public MonotonicTime deadline() {
                        return watchdog.deadline();
                    }
                };
        return new Core<>(observed, snapshot, deadlineReached, isForeign);
    }
}
