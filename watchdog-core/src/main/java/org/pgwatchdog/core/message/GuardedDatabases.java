package org.pgwatchdog.core.message;

import java.util.List;

/// What a node reports about the PostgreSQL servers of its own host that it can keep from accepting writes
/// (docs/failover/safety.md, "Fencing of the primary"). Backends are numbered as in pgpool.conf.
///
/// @param guarded the backends that it can stop
/// @param primaries those of them that run as a primary, suspended ones included
/// @param held those that were the primary and that it keeps from being it again: it has ended them for a failover, or their
///     host has been started anew. They start as standbys
/// @param limited whether the node has no unlimited permit; false for nodes of earlier releases, which do not report it
public record GuardedDatabases(
        List<Integer> guarded,
        List<PrimaryRole> primaries,
        List<PrimaryRole> held,
        boolean limited) {
    /// More backends than that are on no host; pgpool itself takes 128.
    public static final int BACKENDS_MAX = 128;

    public GuardedDatabases {
        guarded = List.copyOf(guarded);
        primaries = List.copyOf(primaries);
        held = List.copyOf(held);
    }

    /// A report that does not say whether the node's permit expires.
    public GuardedDatabases(
            List<Integer> guarded, List<PrimaryRole> primaries, List<PrimaryRole> held) {
        this(guarded, primaries, held, false);
    }

    /// Whether this backend runs as a primary.
    public boolean hasPrimary(int backend) {
        return primaries.stream().anyMatch(each -> each.backend() == backend);
    }

    /// Whether it keeps this backend from being the primary.
    public boolean holds(int backend) {
        return held.stream().anyMatch(each -> each.backend() == backend);
    }
}
