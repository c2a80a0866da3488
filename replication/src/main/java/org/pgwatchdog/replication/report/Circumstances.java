package org.pgwatchdog.replication.report;

import java.util.function.IntPredicate;
import org.pgwatchdog.replication.epoch.Promotions;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Report;

/// Everything on which the next step of a failover depends, besides the request, the backend status and the reports.
///
/// @param planned whether this is a switchover, which loses no WAL at all
/// @param keepsWalOfVoters whether a forced failover may lose only what `force-quorum` announces, which is the WAL of hosts without a vote
/// @param unfenced whether the lost primary may still be running, because its host has no pgwatchdog that could fence it
/// @param maintenance whether this node is in maintenance mode
/// @param lastPrimary the last report of a primary that any node has seen
/// @param lastPrimaryIsCertain whether that server has not been replaced since, because this node has led without interruption
/// @param missedWrites whether the primary may have accepted writes for a long time after that report
/// @param record the cluster record, which must have been read before the reports
/// @param promotions what that record, or else this failover, knows about promotions
/// @param admitted the backends that the next version of that record may name as the primary
/// @param besideLeader the backends that are preferred among equal ones, because they are on the leader's host
public record Circumstances(
        boolean planned,
        boolean keepsWalOfVoters,
        boolean unfenced,
        boolean maintenance,
        Report lastPrimary,
        boolean lastPrimaryIsCertain,
        boolean missedWrites,
        ClusterRecord record,
        Promotions promotions,
        IntPredicate admitted,
        IntPredicate besideLeader) {}
