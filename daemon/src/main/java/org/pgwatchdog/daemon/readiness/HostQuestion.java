package org.pgwatchdog.daemon.readiness;

import java.time.Duration;
import java.util.Objects;
import org.pgwatchdog.replication.rules.ClusterView;

/// A request for a [HostAnswer].
///
/// @param view the primary and the attached backends, as the sender knows them
/// @param basis a digest of the fingerprints of all hosts; results that were found with another basis are out of date
record HostQuestion(Kind kind, ClusterView view, String basis) {
    /// The names are sent to other nodes, so they must not change.
    enum Kind {
        /// Answer with a new fingerprint, and run no checks.
        FINGERPRINT,
        /// Answer with the results for this basis.
        RESULTS,
        /// Repeat all checks, and then answer.
        RECHECK,
        /// The sender's answer has changed. This needs no answer.
        CHANGED;

        /// How long the answer may take. After that, the node counts as unchecked.
        Duration limit() {
            return Duration.ofSeconds(this == RESULTS || this == RECHECK ? 20 : 3);
        }
    }

    HostQuestion {
        Objects.requireNonNull(kind);
        Objects.requireNonNull(view);
        Objects.requireNonNull(basis);
    }
}
