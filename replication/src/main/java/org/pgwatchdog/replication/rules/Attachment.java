package org.pgwatchdog.replication.rules;

import java.time.Duration;

/// Tells a backend that the cluster has detached for a failure from one that an operator has detached.
///
/// The [ClusterRecord] says which it was. In a cluster without a record, a backend that is detached while it has been healthy for
/// some time is assumed to be the operator's.
final class Attachment {
    /// How long after a failure the cluster may still detach a backend for it.
    private static final Duration RETURN = Duration.ofSeconds(90);

    /// If two looks are further apart, the host may have stood still.
    private static final Duration GAP = Duration.ofSeconds(6);

    private Duration lookedAt = Duration.ZERO;
    private Duration unwellAt = Duration.ZERO;
    private boolean returning = true;
    private boolean leftOut;
    private ClusterRecord record = ClusterRecord.NONE;

    void recordIs(ClusterRecord current) {
        record = current;
    }

    /// Takes note of one look.
    ///
    /// @param well whether the node is in touch with the cluster, and the backend streams from its primary
    void note(Duration now, boolean well, boolean attached) {
        if (!well || now.minus(lookedAt).compareTo(GAP) > 0) {
            unwellAt = now;
            returning = true;
        } else if (attached && now.minus(unwellAt).compareTo(RETURN) >= 0) {
            returning = false;
        }
        leftOut = !attached && (leftOut || !returning);
        lookedAt = now;
    }

    /// An operator wants it back, or pgwatchdog itself is detaching it for a repair.
    void expectReturn(Duration now) {
        unwellAt = now;
        returning = true;
        leftOut = false;
    }

    /// Whether it is attached again when it has caught up.
    boolean isWanted(int backend) {
        return record.isInUse()
                ? !record.detached().contains(backend)
                : !record.isUnknown() && !leftOut;
    }
}
