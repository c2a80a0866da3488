package org.pgwatchdog.core.message;

import java.util.Optional;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;

/// The backend status version, which pgwatchdog nodes exchange when they use leases. It consists of the term of the
/// leader that wrote the status and a sequence number within that term. The status with the higher version is the newer
/// one, regardless of which node sends it.
///
/// @param term the term in which a majority had elected the writer
/// @param number counts the versions of that term from 1
/// @param writer the leader of that term
/// @param begun the failover that the leader had started but not finished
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
