package org.pgwatchdog.core.message;

import java.util.Optional;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;

/// The version of a backend status, sent among pgwatchdog nodes with leases: the term of the leader that wrote it, and
/// a number within that term. The higher version is the newer status, whichever node sends it.
///
/// @param term the term in which a majority had elected the writer
/// @param number counts the versions of that term from 1
/// @param writer the leader of that term
/// @param begun the failover that the leader had begun and not ended
public record BookMark(long term, long number, NodeId writer, Optional<FailoverOperation> begun) {
    public BookMark {
        if (term < 1 || term > VoteRecord.TERM_MAX || number < 1) {
            throw new IllegalArgumentException(
                    "no such version of a backend status: number " + number + " of term " + term);
        }
    }

    public boolean isAfter(BookMark other) {
        return term > other.term || (term == other.term && number > other.number);
    }

    /// The same version, sent while this failover is in progress.
    public BookMark with(Optional<FailoverOperation> now) {
        return new BookMark(term, number, writer, now);
    }
}
