package org.pgwatchdog.replication.configuration;

import java.util.List;
import java.util.Objects;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;

/// What one server reports about a change. It is sent to other nodes, so its names must not change.
///
/// @param systemId the system identifier of its database; empty if that is unknown
/// @param offline whether the server accepts no login, so that only its files are checked and changed
public record ServerResult(Outcome outcome, String systemId, boolean offline, Parameter parameter) {
    /// The details for `set` and `reset`.
    ///
    /// @param unknown whether neither PostgreSQL nor `postgresql.auto.conf` knows the name
    /// @param value the new value in the base unit, unless it is a secret
    /// @param replaced the [StoredChange#digest] of the present value in `postgresql.auto.conf`; empty if there is none
    public record Parameter(boolean unknown, String value, String replaced, List<String> warnings) {
        public static final Parameter NONE = new Parameter(false, "", "", List.of());

        public Parameter {
            Objects.requireNonNull(value);
            Objects.requireNonNull(replaced);
            warnings = List.copyOf(warnings);
        }
    }

    public ServerResult {
        Objects.requireNonNull(outcome);
        Objects.requireNonNull(systemId);
        Objects.requireNonNull(parameter);
    }

    /// A result without details, as a node of an earlier release reports it.
    public static ServerResult of(Outcome outcome) {
        return new ServerResult(outcome, "", false, Parameter.NONE);
    }

    /// Whether the server has the change, or can get it now.
    public boolean isAccepted() {
        return outcome.effect() == Effect.CHANGED || outcome.effect() == Effect.UNCHANGED;
    }
}
