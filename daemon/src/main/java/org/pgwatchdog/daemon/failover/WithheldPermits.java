package org.pgwatchdog.daemon.failover;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The primaries of this host whose permit must wait for a comparison with the cluster record. Not thread-safe.
///
/// A leader can be unaware of a failover. Suppose that A is suspended during a network partition, that B replaces it, and that the
/// host of B then fails while the other daemons restart. The next leader permits A, which lacks the commits of B. Only the record
/// and the timelines of the standbys still show the failover.
final class WithheldPermits {
    /// A shorter suspension, such as the one during a change of the leader, leaves no time to carry out a failover and to lose
    /// all knowledge of it.
    private static final Duration LONG_SUSPENSION = Duration.ofSeconds(5);

    private final Set<Integer> withheld = new HashSet<>();
    private final Set<Integer> comparing = new HashSet<>();

    /// Takes note of a new permit for this host, before it is applied.
    ///
    /// @param suspension for how long this primary has been unable to accept writes
    /// @param granted whether the permit includes it
    /// @return whether the caller must now compare it with the record, and then call [#compared]
    boolean needsComparison(int backend, Duration suspension, boolean granted) {
        if (suspension.compareTo(LONG_SUSPENSION) >= 0) {
            withheld.add(backend);
        }
        return granted && withheld.contains(backend) && comparing.add(backend);
    }

    /// Takes note of the result of a comparison.
    ///
    /// @return whether the server must be terminated
    boolean compared(int backend, boolean replaced) {
        comparing.remove(backend);
        if (!replaced) {
            withheld.remove(backend);
        }
        return withheld.contains(backend);
    }

    /// Forgets the servers that no longer run as primaries, because a later failover may promote them.
    ///
    /// @return whether there were any
    boolean retain(Set<Integer> primaries) {
        return withheld.retainAll(primaries);
    }

    /// Those of the granted backends that may accept writes.
    List<Integer> allowedOf(List<Integer> granted) {
        return withheld.isEmpty()
                ? granted
                : granted.stream().filter(id -> !withheld.contains(id)).toList();
    }
}
