package org.pgwatchdog.database.timeline;

import java.util.Optional;

/// The major versions of PostgreSQL whose source has been compared with what pgwatchdog reads. Each major version has its own WAL format.
public final class KnownVersions {
    private static final int NEWEST = 19;

    private KnownVersions() {}

    public static boolean includes(int major) {
        return major <= NEWEST;
    }

    /// The warning about a backend with a later version; empty for any other.
    public static Optional<String> warning(int backend, int major) {
        return includes(major)
                ? Optional.empty()
                : Optional.of(
                        "backend %d runs PostgreSQL %d, but this release of pgwatchdog knows only the versions up to %d, so a failover waits until the standbys have replayed their WAL"
                                .formatted(backend, major, NEWEST));
    }
}
