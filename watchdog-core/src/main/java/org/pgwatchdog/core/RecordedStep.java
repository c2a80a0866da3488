package org.pgwatchdog.core;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.model.MonotonicTime;

/// One step of a [StepwiseCore], as the flight recorder or the simulator has observed it.
///
/// @param effects empty if the core failed in this step
/// @param <E> the core's events
/// @param <F> its effects
public record RecordedStep<E, F>(MonotonicTime now, E event, Optional<List<F>> effects) {}
