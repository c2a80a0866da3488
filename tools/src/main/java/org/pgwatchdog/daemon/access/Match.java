package org.pgwatchdog.daemon.access;

/// Whether a rule applies to a login.
enum Match {
    NO,
    /// It depends on name resolution, on the host's interfaces, on the members of a role, or on a regular expression.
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
