package org.pgwatchdog.tools.doctor.aws;

import java.time.Duration;

/// Tells whether the timeouts of a run say anything about AWS. On a busy host, the last calls get only the rest of the run.
/// Thread-safe.
final class CallTimeouts {
    private volatile boolean conclusive;

    /// Records a timeout. It is conclusive if the call has had at least half of the usual time.
    void add(Duration granted, Duration usual) {
        if (granted.multipliedBy(2).compareTo(usual) >= 0) {
            conclusive = true;
        }
    }

    boolean areConclusive() {
        return conclusive;
    }
}
