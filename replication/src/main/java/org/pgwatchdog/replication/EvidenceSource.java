package org.pgwatchdog.replication;

import org.pgwatchdog.replication.rules.Evidence;

/// Collects the [Evidence] of all nodes. Thread-safe.
public interface EvidenceSource {
    /// The evidence that this node has, however old. Returns at once, so a failover may call it.
    Evidence last();

    /// The evidence for a status. Repeats the checks if something has changed, but waits for less than a second.
    Evidence recent();

    /// Has all nodes repeat their checks, and waits for them, with a limit.
    Evidence fresh();
}
