package org.pgwatchdog.vip.aws;

import org.jspecify.annotations.Nullable;

/// Judges a record that a leader of a later term than this node's has set.
///
/// Within a cluster, such a leader makes this node a former one: it must not change the record. But terms begin at 1
/// again when all hosts of a cluster were replaced, and then the record is that of a cluster that is gone. Both look the
/// same at first. What tells them apart is the lease: a majority that has voted for a later leader does not renew the
/// lease of an earlier one. So if the other nodes have renewed this node's lease after it has read the record, the later
/// term is not theirs. Thread-safe.
final class LaterTerms {
    /// The terms of a cluster that stores its members are at least this high (docs/development/adr/0015-stored-members.md).
    private static final long FIRST_WITH_MEMBERS = 1_000_000_000;

    private @Nullable OwnerText seen;
    private long since;

    /// Whether a later term than this one must be of the same cluster. A cluster that stores its members keeps its terms when its hosts are
    /// replaced. Its lease proves nothing, because an isolated site still renews its own after the quorum was forced at another one.
    static boolean neverRestart(long term) {
        return term >= FIRST_WITH_MEMBERS;
    }

    /// Takes note of who has set the record.
    ///
    /// @param now when it was read, in the time of [Pace#nanos]
    synchronized void note(OwnerText owner, long now) {
        if (!owner.equals(seen)) {
            seen = owner;
            since = now;
        }
    }

    /// Whether the record that was noted last was set by a leader of this cluster, as far as is known now.
    synchronized boolean mayBeOurs(OwnerText owner, WritePermit permit) {
        return !owner.equals(seen) || !permit.isRenewedSince(since);
    }
}
