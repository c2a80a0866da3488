package org.pgwatchdog.simulator;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.StepwiseCore;
import org.pgwatchdog.core.Watchdog;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.rules.SafetyRules;

/// The three methods of a watchdog core that the simulator calls. The interface lets tests replace the core by a
/// deliberately broken one, which the simulator must detect.
///
/// @param <E> its events
/// @param <F> its effects
/// @param <S> its snapshots
interface SimulatedCore<E, F, S> extends StepwiseCore<E, F> {
    S snapshot(MonotonicTime now);

    /// See [Watchdog#highestTerm]; zero for a core without terms.
    default long highestTerm() {
        return 0;
    }

    /// See [Watchdog#promisedUntil]; zero for a core without promises.
    default MonotonicTime promisedUntil() {
        return MonotonicTime.ZERO;
    }

    /// Creates the core for one process of a node.
    @FunctionalInterface
    interface Maker {
        SimulatedCore<Event, Effect, ClusterSnapshot> make(
                WatchdogConfig config, int firstCommandId, VoterMemory memory);
    }

    /// The real core.
    static SimulatedCore<Event, Effect, ClusterSnapshot> real(
            WatchdogConfig config, int firstCommandId, VoterMemory memory) {
        return of(new Watchdog(config, firstCommandId, memory));
    }

    /// The real core with other safety rules.
    static Maker with(SafetyRules rules) {
        return (config, firstCommandId, memory) ->
                of(new Watchdog(config, firstCommandId, memory, rules));
    }

    private static SimulatedCore<Event, Effect, ClusterSnapshot> of(Watchdog watchdog) {
        return new Decorated<>(of(watchdog, watchdog::snapshot)) {
            @Override
            public long highestTerm() {
                return watchdog.highestTerm();
            }

            @Override
            public MonotonicTime promisedUntil() {
                return watchdog.promisedUntil();
            }
        };
    }

    static <E, F, S> SimulatedCore<E, F, S> of(
            StepwiseCore<E, F> core, Function<MonotonicTime, S> snapshots) {
        return new SimulatedCore<>() {
            @Override
            public List<F> step(MonotonicTime now, E event) {
                return core.step(now, event);
            }

            @Override
            public MonotonicTime deadline() {
                return core.deadline();
            }

            @Override
            public S snapshot(MonotonicTime now) {
                return snapshots.apply(now);
            }
        };
    }

    /// A core that reports each of its steps to `watcher`.
    static <E, F, S> SimulatedCore<E, F, S> watched(
            SimulatedCore<E, F, S> core, Consumer<RecordedStep<E, F>> watcher) {
        return new Decorated<>(core) {
            @Override
            public List<F> step(MonotonicTime now, E event) {
                List<F> effects = core.step(now, event);
                watcher.accept(new RecordedStep<>(now, event, Optional.of(effects)));
                return effects;
            }
        };
    }

    /// Does what another core does; subclasses differ in some steps.
    abstract class Decorated<E, F, S> implements SimulatedCore<E, F, S> {
        final SimulatedCore<E, F, S> real;

        Decorated(SimulatedCore<E, F, S> real) {
            this.real = real;
        }

        @Override
        public List<F> step(MonotonicTime now, E event) {
            return real.step(now, event);
        }

        @Override
        public MonotonicTime deadline() {
            return real.deadline();
        }

        @Override
        public S snapshot(MonotonicTime now) {
            return real.snapshot(now);
        }

        @Override
        public long highestTerm() {
            return real.highestTerm();
        }

        @Override
        public MonotonicTime promisedUntil() {
            return real.promisedUntil();
        }
    }
}
