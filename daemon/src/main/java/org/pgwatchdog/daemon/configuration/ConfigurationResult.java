package org.pgwatchdog.daemon.configuration;

import java.util.Comparator;
import java.util.List;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;

/// What a change of the configuration has done, or would do, on each server.
///
/// @param outcomes one for each backend, in their order
public record ConfigurationResult(List<Outcome> outcomes) {
    public ConfigurationResult {
        outcomes = outcomes.stream().sorted(Comparator.comparingInt(Outcome::backend)).toList();
    }

    /// The backends on which the change has this effect.
    public List<Integer> with(Effect effect) {
        return outcomes.stream()
                .filter(one -> one.effect() == effect)
                .map(Outcome::backend)
                .toList();
    }

    /// Whether a server uses the new value only after a restart.
    public boolean needsRestart() {
        return outcomes.stream().anyMatch(Outcome::needsRestart);
    }

    /// Whether every server has the configuration, or can get it.
    public boolean isComplete() {
        return with(Effect.REFUSED).isEmpty() && with(Effect.SKIPPED).isEmpty();
    }
}
