package org.pgwatchdog.replication.configuration;

import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;

/// A difference between a server and a stored change. Its texts contain no value, because a value can be a secret.
///
/// @param reason why the change has not been applied; empty for [Cause#EDITED]
public record Deviation(Cause cause, int backend, ConfigurationChange change, String reason) {
    /// Why the server differs.
    public enum Cause {
        /// The change is applied as soon as the server permits it.
        POSTPONED,
        /// The change is invalid on this host, or would overwrite a manual edit.
        REFUSED,
        /// The files were edited after the change.
        EDITED
    }

    public HostFinding finding() {
        String command =
                switch (change.kind()) {
                    case SET -> "pgwatchdog database set or reset " + change;
                    case RESET -> "pgwatchdog database reset " + change;
                    case RULES ->
                            "pgwatchdog database apply-rules on the host whose rules are right";
                };
        if (cause == Cause.EDITED) {
            return FindingKind.CONFIGURATION_EDITED.onBackend(
                    backend,
                    "the cluster's change of " + change + " was later edited on backend " + backend,
                    "run " + command + ", or list the name in pgwatchdog.intended_differences");
        }
        return FindingKind.CONFIGURATION_MISSED.onBackend(
                backend,
                "backend " + backend + " lacks the cluster's change of " + change + ": " + reason,
                cause == Cause.POSTPONED
                        ? "the change is applied as soon as possible"
                        : "remove the cause, or run " + command);
    }
}
