package org.pgwatchdog.daemon.loop;

import com.google.gson.JsonElement;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.pgwatchdog.core.StepwiseCore;
import org.pgwatchdog.core.Watchdog;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.legacy.LegacyConfig;
import org.pgwatchdog.core.legacy.LegacyEffect;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.core.legacy.LegacyRules;
import org.pgwatchdog.core.legacy.LegacyWatchdog;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.rules.SafetyRules;

/// The constructor arguments of a core. Two cores of the same origin that take the same events at the same times have
/// the same effects.
///
/// @param <E> the core's events
/// @param <F> its effects
public sealed interface FlightOrigin<E, F> {
    /// The standard rules of the cores, by their names in checkpoints. Only the simulator uses other rules, which cannot
    /// be serialized.
    Map<String, Object> RULES =
            Map.of("standard", SafetyRules.STANDARD, "legacy", LegacyRules.STANDARD);

    /// A core that has not started yet.
    StepwiseCore<E, F> newCore();

    /// The sealed type of the events; a dump names events by their simple names within it.
    Class<E> events();

    /// The sealed type of the effects.
    Class<F> effects();

    /// The class of the cores that [#newCore] makes.
    Class<? extends StepwiseCore<E, F>> coreClass();

    /// The origin of a core for Pgpool-II 3.5 and later.
    ///
    /// @param config the configuration at the start
    /// @param firstCommandId the first command id
    /// @param memory the votes that the node stored before this start
    record Modern(WatchdogConfig config, int firstCommandId, VoterMemory memory)
            implements FlightOrigin<Event, Effect> {
        /// The origin for a node that starts now.
        ///
        /// @param random chooses the first command id: a large one, so that natives do not take our packets for replies
        /// (protocol v4, 6.2)
        public static Modern fresh(
                WatchdogConfig config, RandomGenerator random, VoterMemory memory) {
            return new Modern(config, 0x2000_0000 + random.nextInt(0x2000_0000), memory);
        }

        @Override
        public Watchdog newCore() {
            return new Watchdog(config, firstCommandId, memory);
        }

        @Override
        public Class<Event> events() {
            return Event.class;
        }

        @Override
        public Class<Effect> effects() {
            return Effect.class;
        }

        @Override
        public Class<Watchdog> coreClass() {
            return Watchdog.class;
        }
    }

    /// The origin of a core for Pgpool-II 3.3 and 3.4.
    ///
    /// @param config the configuration at the start
    /// @param start when the wall clock was read
    /// @param wallAtStart the wall clock's time at `start`
    record Legacy(LegacyConfig config, MonotonicTime start, WallTime wallAtStart)
            implements FlightOrigin<LegacyEvent, LegacyEffect> {
        @Override
        public LegacyWatchdog newCore() {
            return new LegacyWatchdog(config, start, wallAtStart);
        }

        @Override
        public Class<LegacyEvent> events() {
            return LegacyEvent.class;
        }

        @Override
        public Class<LegacyEffect> effects() {
            return LegacyEffect.class;
        }

        @Override
        public Class<LegacyWatchdog> coreClass() {
            return LegacyWatchdog.class;
        }
    }

    /// The JSON form for the dump's header; it includes the generation.
    default JsonElement toJson() {
        return FlightFormat.write(this, FlightOrigin.class);
    }

    /// Reads the result of [#toJson].
    ///
    /// @throws IllegalArgumentException if `json` is not an origin
    static FlightOrigin<?, ?> fromJson(JsonElement json) {
        return (FlightOrigin<?, ?>) FlightFormat.read(json, FlightOrigin.class);
    }
}
