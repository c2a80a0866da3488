package org.pgwatchdog.core.message;

import java.time.Duration;
import org.pgwatchdog.core.model.VoteRecord;

/// The lease state that a pgwatchdog node reports about itself (docs/development/leases-and-permits.md). Every node reports its last vote and
/// promise. A leader or candidate also reports the term that it claims, the promise that it requests, and the term that
/// it has released.
///
/// @param record its last vote and promise
/// @param claim the term in which it leads or is a candidate, 0 if it is neither
/// @param elected whether a majority voted for it in that term
/// @param asks how long a promise it asks for, zero for none
/// @param released the highest of its own terms that is over: it holds no lease of that term and never will again
/// @param pause whether the cluster is paused, as far as it knows
/// @param grants the term in which it, stepping down, has voted for its successor, 0 if in none
/// @param readyFor the term of the leader that it is prepared to succeed, 0 for none
/// @param lingers whether the virtual IP may stay on its host for a while after its process was killed
/// @param overlaps whether the virtual IP may be on its host and on another one at the same time
/// @param hasAddress whether the virtual IP is on its host
public record LeaseStanding(
        VoteRecord record,
        long claim,
        boolean elected,
        Duration asks,
        long released,
        PauseMark pause,
        long grants,
        long readyFor,
        boolean lingers,
        boolean overlaps,
        boolean hasAddress) {
    /// A node that has claimed, promised and released nothing.
    public static final LeaseStanding IDLE =
            new LeaseStanding(VoteRecord.NONE, 0, false, Duration.ZERO, 0, PauseMark.NEVER, 0, 0);

    public LeaseStanding {
        if (isNoTerm(claim) || isNoTerm(released) || isNoTerm(grants) || isNoTerm(readyFor)) {
            throw new IllegalArgumentException(
                    "terms " + claim + ", " + released + ", " + grants + ", " + readyFor);
        }
        if (asks.isNegative()) {
            throw new IllegalArgumentException("a promise of " + asks);
        }
    }

    /// The state of a node that does not report whether the virtual IP is on its host.
    public LeaseStanding(
            VoteRecord record,
            long claim,
            boolean elected,
            Duration asks,
            long released,
            PauseMark pause,
            long grants,
            long readyFor,
            boolean lingers) {
        this(
                record, claim, elected, asks, released, pause, grants, readyFor, lingers, false,
                false);
    }

    /// The state of a node whose virtual IP does not outlive its process.
    public LeaseStanding(
            VoteRecord record,
            long claim,
            boolean elected,
            Duration asks,
            long released,
            PauseMark pause,
            long grants,
            long readyFor) {
        this(record, claim, elected, asks, released, pause, grants, readyFor, false);
    }

    private static boolean isNoTerm(long number) {
        return number < 0 || number > VoteRecord.TERM_MAX;
    }

    /// The highest term that this state mentions.
    public long highestTerm() {
        return Math.max(Math.max(record.term(), claim), Math.max(released, grants));
    }
}
