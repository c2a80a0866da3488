package org.pgwatchdog.replication;

import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// A change that an operator wants on all servers. It is sent to other nodes, so its names must not change.
///
/// @param name the parameter; empty for [Kind#RULES]
/// @param hba the text of pg_hba.conf for [Kind#RULES], as is `ident` that of pg_ident.conf
public record ConfigurationChange(Kind kind, String name, String value, String hba, String ident) {
    private static final int VALUE_LENGTH_MAX = 2000;

    /// What to change.
    public enum Kind {
        SET,
        RESET,
        /// Replace pg_hba.conf and pg_ident.conf.
        RULES
    }

    /// What a change means for one server.
    public enum Effect {
        /// The server already has this configuration.
        UNCHANGED,
        CHANGED,
        /// The server cannot be changed now, for example because it is down.
        SKIPPED,
        /// The change is invalid or harmful, or has failed.
        REFUSED
    }

    /// The result on one server.
    ///
    /// @param details the differences, or the reason why the server is not changed
    /// @param needsRestart whether the server uses the new value only after a restart
    public record Outcome(int backend, Effect effect, List<String> details, boolean needsRestart) {
        public Outcome {
            Objects.requireNonNull(effect);
            details = List.copyOf(details);
        }

        public static Outcome skipped(int backend, String reason) {
            return new Outcome(backend, Effect.SKIPPED, List.of(reason), false);
        }

        public static Outcome refused(int backend, String reason) {
            return new Outcome(backend, Effect.REFUSED, List.of(reason), false);
        }
    }

    /// @throws IllegalArgumentException with a message for the operator
    public ConfigurationChange {
        Objects.requireNonNull(kind);
        Objects.requireNonNull(hba);
        Objects.requireNonNull(ident);
        name = name.strip().toLowerCase(Locale.ROOT);
        if (kind != Kind.RULES
                && (name.length() > 127
                        || !name.matches("[a-z_][a-z0-9_]*(\\.[a-z_][a-z0-9_]*)?"))) {
            throw new IllegalArgumentException(
                    "\"" + name.replaceAll("\\p{Cc}", " ") + "\" is not the name of a parameter");
        }
        if (value.length() > VALUE_LENGTH_MAX || value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "the value must be one line of at most " + VALUE_LENGTH_MAX + " characters");
        }
    }

    /// A change without the text of the rules, which the node on which the command runs supplies.
    public static ConfigurationChange of(Kind kind, String name, String value) {
        return new ConfigurationChange(kind, name, value, "", "");
    }

    /// Reveals no value, because a value or a rule can contain a password.
    @Override
    public String toString() {
        return kind == Kind.RULES ? "pg_hba.conf and pg_ident.conf" : name;
    }
}
