package org.pgwatchdog.itest.net;

import java.util.Collection;
import java.util.Optional;

/// Descriptions for the assertions that must never fail, not even once. `./test` fails if any attempt of a test has failed with
/// a message that contains `SAFETY`, although the test has passed when it was repeated.
public final class Safety {
    public static final String ROWS = "SAFETY: no acknowledged row is lost";
    public static final String ONE_PRIMARY = "SAFETY: at most one primary accepts writes";
    public static final String ONE_HOLDER = "SAFETY: at most one host has the virtual IP";
    public static final String ONE_PRIMARY_ADDRESS =
            "SAFETY: at most one host has the primary address";
    public static final String DAEMON_RUNS =
            "SAFETY: a daemon exits only when the test asks for it";
    public static final String COPIES = "SAFETY: all servers have equal and intact data";
    public static final String NO_PANIC =
            "SAFETY: PostgreSQL has a PANIC only when the test expects it";

    private Safety() {}

    /// The problem for [Await] if several hosts have the virtual IP. It is a violation only if it outlasts the wait.
    public static Optional<String> severalHolders(Collection<?> holders) {
        return several(ONE_HOLDER, holders);
    }

    /// The same for servers that are not in recovery.
    public static Optional<String> severalPrimaries(Collection<?> primaries) {
        return several(ONE_PRIMARY, primaries);
    }

    private static Optional<String> several(String rule, Collection<?> found) {
        return found.size() > 1 ? Optional.of(rule + ", but found " + found) : Optional.empty();
    }
}
