package org.pgwatchdog.replication.epoch;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Answers the questions of fencing from the cluster record. Each method blocks, with a limit. Thread-safe.
public interface RecordAuthority {
    /// What one version of the record means for the permits.
    ///
    /// @param primary the only backend that may get a permit; negative if the cluster has no usable record
    /// @param rejected the other running primaries that must be terminated
    record Decision(long version, int primary, List<Integer> rejected) {}

    /// Reads the record for the leader, and decides about the primaries that it does not name.
    ///
    /// @param elected whether the leader has not read the record since its election
    /// @param running the backends that run as primaries, suspended ones included
    /// @return empty if too few members have answered
    Optional<Decision> decide(boolean elected, List<Integer> running);

    /// Whether fencing may make this server the primary again, as a leader without `replication_synchronous` orders.
    /// Fencing does not know of a later primary that has been restarted as a standby, but the record does. Nor does it know of a
    /// promotion that a failover has begun.
    boolean mayResume(int backend);

    /// Runs fencing's own promotion of this server, including its call of [#mayResume]. Meanwhile the server reports that it is being
    /// promoted, so that a failover promotes no other one.
    <T> T whileResuming(int backend, Supplier<T> promotion);

    /// Whether the record shows a successor of this suspended primary. If too few members answer, this node's own copy
    /// decides: no failover is possible then, so the cluster would otherwise stay without a primary. Without a record,
    /// the timelines of the other servers decide.
    boolean wasReplaced(int backend);

    /// Tells the failovers whether this server of the local host has begun its current timeline by mistake. Returns at once.
    void promotedByMistake(int backend, boolean mistaken);
}
