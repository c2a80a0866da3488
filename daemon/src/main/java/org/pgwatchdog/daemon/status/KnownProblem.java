package org.pgwatchdog.daemon.status;

import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.vip.drift.Finding;

/// A problem with the virtual IP or its surroundings, for people and machines.
///
/// @param code one of the documented codes; plus 100 for a warning
/// @param cause what was observed, and where
/// @param remedy what to do; may be empty
public record KnownProblem(int code, String cause, String remedy) {
    /// The problem that a monitor found.
    public static KnownProblem of(Finding finding) {
        return new KnownProblem(finding.code(), finding.cause(), finding.remedy());
    }

    /// The problem as one line, as in the log.
    public String text() {
        return "[" + code + "] " + cause + (remedy.isEmpty() ? "" : "; " + remedy);
    }

    JsonOut toJson() {
        return new JsonOut().put("code", code).put("cause", cause).putOrNull("remedy", remedy);
    }
}
