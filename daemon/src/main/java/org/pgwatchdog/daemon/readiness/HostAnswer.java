package org.pgwatchdog.daemon.readiness;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.replication.rules.HostFinding;

/// What a node tells its peers about its host.
///
/// @param fingerprint changes whenever the checks of any host may have a different result
/// @param backends the servers that it manages
/// @param mayLead false for a witness
/// @param access null if it has no Pgpool-II, or has not read its files
record HostAnswer(
        String fingerprint,
        Set<Integer> backends,
        boolean mayLead,
        List<HostFinding> findings,
        @Nullable ClientAccess access) {
    /// Only this many of the most serious findings are kept.
    private static final int FINDINGS_MAX = 32;

    HostAnswer {
        Objects.requireNonNull(fingerprint);
        backends = Set.copyOf(backends);
        findings =
                findings.stream()
                        .distinct()
                        .sorted(Comparator.comparing(HostFinding::result))
                        .limit(FINDINGS_MAX)
                        .toList();
    }

    /// The same for a connection without TLS.
    HostAnswer withoutPasswords() {
        return new HostAnswer(
                fingerprint,
                backends,
                mayLead,
                findings,
                access == null ? null : access.withoutPasswords());
    }
}
