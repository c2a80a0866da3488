package org.pgwatchdog.core.message;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;

/// What pgwatchdog nodes tell each other beyond the native protocol: the JSON object `PgWatchdog` in node info and
/// beacon. Native nodes skip unknown keys. The object is never empty, because an empty one crashes them (architecture,
/// section 2).
///
/// @param level the highest extension level the sender understands, 1 or more
/// @param term the highest term of leadership the sender knows of, 0 if it knows none
/// @param successor the node that is to lead next, named by a leader that steps down in an orderly way; pgwatchdog
///     nodes leave the election to it
/// @param lease the sender's lease state; empty if it uses no leases
/// @param age how long ago the sender's watchdog started, to the millisecond; empty if not given
/// @param databases the databases that the sender guards; empty if it guards none
/// @param permit what a leader permits the databases that the receiver guards; empty if it guards none
/// @param earlierPermits how long the sender's promises to other leaders than its current one, and the permits that it has
///     granted itself, may still last; from level [#EARLIER_PERMITS] on, empty means that they have expired
public record PeerExtension(
        int level,
        long term,
        Optional<NodeId> successor,
        Optional<LeaseStanding> lease,
        Optional<Duration> age,
        Optional<GuardedDatabases> databases,
        Optional<PrimaryPermit> permit,
        Optional<Duration> earlierPermits) {
    /// From this level on, nodes add a version to each backend status ([BookMark]).
    public static final int BOOK_MARKS = 3;

    /// From this level on, leaders grant permits to primaries ([PrimaryPermit]).
    public static final int PERMITS = 4;

    /// From this level on, nodes report [#earlierPermits].
    public static final int EARLIER_PERMITS = 5;

    /// From this level on, leaders understand [FailoverRequest#WITHDRAWN].
    public static final int WITHDRAWALS = 5;

    /// The level of this build.
    public static final int LEVEL = 5;

    public PeerExtension {
        if (level < 1 || term < 0 || term > VoteRecord.TERM_MAX) {
            throw new IllegalArgumentException("extension level " + level + ", term " + term);
        }
    }

    /// An extension that reports no earlier permits.
    public PeerExtension(
            int level,
            long term,
            Optional<NodeId> successor,
            Optional<LeaseStanding> lease,
            Optional<Duration> age,
            Optional<GuardedDatabases> databases,
            Optional<PrimaryPermit> permit) {
        this(level, term, successor, lease, age, databases, permit, Optional.empty());
    }

    /// An extension that says nothing about databases.
    public PeerExtension(
            int level,
            long term,
            Optional<NodeId> successor,
            Optional<LeaseStanding> lease,
            Optional<Duration> age) {
        this(level, term, successor, lease, age, Optional.empty(), Optional.empty());
    }

    /// An extension without its sender's age.
    public PeerExtension(
            int level, long term, Optional<NodeId> successor, Optional<LeaseStanding> lease) {
        this(level, term, successor, lease, Optional.empty());
    }

    /// An extension without lease state.
    public PeerExtension(int level, long term, Optional<NodeId> successor) {
        this(level, term, successor, Optional.empty());
    }

    /// An extension without successor and lease state.
    public PeerExtension(int level, long term) {
        this(level, term, Optional.empty());
    }

    /// The same extension with its sender's age.
    public PeerExtension aged(Duration now) {
        return new PeerExtension(
                level, term, successor, lease, Optional.of(now), databases, permit, earlierPermits);
    }

    /// The same extension with a permit for its receiver.
    public PeerExtension permitting(PrimaryPermit granted) {
        return new PeerExtension(
                level,
                term,
                successor,
                lease,
                age,
                databases,
                Optional.of(granted),
                earlierPermits);
    }
}
