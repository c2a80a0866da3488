package org.pgwatchdog.replication.rules;

import java.util.List;
import org.pgwatchdog.replication.rules.Report.State;

/// The rules that replace the epoch while a node runs release 0.2.0 or an earlier one. As the leader, such a node permits a server without
/// reading the record, and lets standbys follow a successor whose timeline is not recorded yet.
record RecordWithoutEpochs(ClusterRecord record) {
    /// Whether this server was replaced, although the backend status names it as the primary. A suspended one is judged by its files,
    /// because it may get a permit at any moment.
    ///
    /// @param settled whether its node has had time to read the current record; the server may have been promoted again
    boolean mustStepDown(Report own, boolean settled) {
        boolean runs = own.is(State.PRIMARY) || (own.is(State.UNKNOWN) && own.timeline() > 0);
        boolean staysListed = settled && record.replaced().contains(own.backend());
        return Rollback.isLateSuccessor(record, own)
                || (runs && (Rollback.hasLostItsRole(record, own) || staysListed));
    }

    /// A standby of a replaced primary would confirm commits that the successor lacks, or lose those of the successor in a rewind. Only the
    /// successor itself may follow that primary, unless it has been promoted.
    boolean mayFollow(Report standby, Report primary) {
        boolean isUnpromotedSuccessor =
                standby.backend() == record.primary() && standby.timeline() <= record.timeline();
        return !Rollback.isSuperseded(record, primary)
                && (!record.replaced().contains(primary.backend()) || isUnpromotedSuccessor);
    }

    /// Until a successor has written the record, its timeline is known only to be later than those of the servers that it has replaced.
    /// A timeline below the recorded one cannot be the successor's, and was abandoned by an earlier failover.
    ///
    /// @param tips the servers from whose timelines no other one descends
    /// @param upstream the server's source before this failover
    boolean mayHaveLatestCommits(Report one, List<Report> tips, int upstream) {
        // A former primary gets a source only after a comparison, so it then has no timeline of its
        // own.
        boolean hasFollowed =
                one.is(State.STANDBY)
                        && !one.has(Details.Flag.ISOLATED)
                        && upstream == record.primary();
        boolean isOfSuccessor =
                (!record.replaced().contains(one.backend()) || hasFollowed)
                        && tips.stream().allMatch(other -> other.timeline() <= one.timeline());
        boolean othersAreAbandoned =
                one.timeline() == record.timeline()
                        && tips.stream()
                                .allMatch(other ->
                                        other.backend() == one.backend()
                                                || other.timeline() < record.timeline());
        return record.isContinuedBy(Lineage.of(one))
                && (record.replaced().isEmpty() || isOfSuccessor || othersAreAbandoned);
    }
}
