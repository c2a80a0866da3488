package org.pgwatchdog.tools.doctor.check;

import java.util.List;
import org.pgwatchdog.vip.TimeBudget;

/// One check of `pgwatchdog doctor`.
///
/// @param id its name in tables and JSON
/// @param body runs the check on its own thread; may block, and is interrupted when its time is over
public record Check(String id, Body body) {
    /// The code of a check.
    @FunctionalInterface
    public interface Body {
        /// Runs the check and returns at least one finding.
        ///
        /// @param time the time that is left of the whole run
        List<CheckFinding> look(TimeBudget time);
    }

    /// A check that is skipped with a reason if it is not needed.
    public static Check when(boolean needed, String reasonIfNot, String id, Body body) {
        return new Check(id, needed ? body : _ -> CheckFinding.skipped(reasonIfNot).alone());
    }
}
