package org.pgwatchdog.replication.membership;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/// A reason for a refusal that an operator can override.
public enum Objection {
    /// A server that `force-quorum` would not keep answers as a primary.
    RUNNING_PRIMARY,

    /// No server that it would keep is the primary or can be promoted.
    NO_DATABASE,

    /// A server that it would not keep has WAL that the others lack.
    NEWER_WAL,

    /// A site could not serve the applications.
    UNFIT_SITE,

    /// Hosts that `force-quorum` has declared lost could no longer learn of that.
    LOST_HOSTS;

    /// The value of the option `--override`, which is also sent to other nodes.
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Ignores the words of later releases.
    public static Set<Objection> named(Collection<String> words) {
        Set<Objection> named = EnumSet.allOf(Objection.class);
        named.removeIf(one -> !words.contains(one.word()));
        return named;
    }

    /// The end of a refusal.
    public String toOverride(String purpose) {
        return ". To " + purpose + ", add --override " + word();
    }
}
