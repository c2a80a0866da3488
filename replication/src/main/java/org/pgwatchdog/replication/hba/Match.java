package org.pgwatchdog.replication.hba;

/// Whether a rule applies to a login, or whether a file admits it.
public enum Match {
    NO,
    /// It depends on name resolution, on the host's interfaces, on the members of a role, on a regular expression, or on a
    /// file that was not read.
    PERHAPS,
    YES;

    static Match of(boolean matches) {
        return matches ? YES : NO;
    }

    Match and(Match other) {
        return compareTo(other) <= 0 ? this : other;
    }

    Match or(Match other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
