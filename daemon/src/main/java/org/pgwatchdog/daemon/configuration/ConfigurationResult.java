package org.pgwatchdog.daemon.configuration;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;

/// What a change of the configuration has done, or would do, on each server.
///
/// @param outcomes one for each backend, in their order
/// @param stored whether a majority of the nodes has stored the change
/// @param deferred the skipped backends that will get the stored change without another command
/// @param offline the backends that accept no login, so that only their files are changed
public record ConfigurationResult(
        List<Outcome> outcomes,
        List<String> warnings,
        boolean stored,
        List<Integer> deferred,
        List<Integer> offline) {
    /// A daemon of an earlier release sends only the outcomes.
    public ConfigurationResult {
        warnings = List.copyOf(Objects.requireNonNullElse(warnings, List.of()));
        deferred = List.copyOf(Objects.requireNonNullElse(deferred, List.of()));
        offline = List.copyOf(Objects.requireNonNullElse(offline, List.of()));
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
