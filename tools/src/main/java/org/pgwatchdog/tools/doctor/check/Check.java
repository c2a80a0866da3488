package org.pgwatchdog.tools.doctor.check;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.TimeBudget;

/// One check of `pgwatchdog doctor`.
///
/// @param id its name in tables and JSON
/// @param notNeeded why this configuration does not need the check; empty if it does
/// @param body runs the check on its own thread; may block, and is interrupted when its time is over
public record Check(String id, Optional<String> notNeeded, Body body) {
    /// The code of a check.
    @FunctionalInterface
    public interface Body {
        /// Runs the check and returns at least one finding.
        ///
        /// @param time the time that is left of the whole run
        List<CheckFinding> look(TimeBudget time);
    }

    /// A check that every configuration needs.
    public static Check of(String id, Body body) {
        return new Check(id, Optional.empty(), body);
    }

    /// A check that is skipped with a reason if it is not needed.
    public static Check when(boolean needed, String reasonIfNot, String id, Body body) {
        return new Check(id, needed ? Optional.empty() : Optional.of(reasonIfNot), body);
    }
}
