package org.pgwatchdog.replication.member;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pgwatchdog.replication.Cluster;
import org.pgwatchdog.replication.EvidenceSource;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.PromotionEvent;
import org.pgwatchdog.replication.PromotionSummary;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.rules.RecordCopy;

/// The [Cluster] of a running daemon, real or simulated. The defaults of that interface exist for programs of earlier releases, and for
/// a command without a daemon. Here they are abstract again, so that no implementation inherits one unnoticed.
public interface DaemonCluster extends Cluster {
    @Override
    boolean hasLostLease();

    @Override
    boolean isInMaintenance();

    @Override
    boolean isHostAlive(int backend);

    @Override
    Optional<String> failoverObstacle(int primary, boolean hostLost);

    @Override
    Optional<EvidenceSource> evidence();

    @Override
    Optional<Reply> send(Order order, Terms terms);

    @Override
    void beforePromotion();

    @Override
    void promoted(int backend);

    @Override
    void primaryRecorded(long version, int backend);

    @Override
    void primaryChanges(long version);

    @Override
    void recordApplies(boolean applies);

    @Override
    void overruleWitnessIf(BooleanSupplier commitsAreLocal);

    @Override
    boolean leaderFollowsPrimary();

    @Override
    boolean handOverForSwitchover(int old, int successor);

    @Override
    boolean takeOverSwitchover(int old, int successor);

    @Override
    void shutdownProgressed(int backend);

    @Override
    boolean isChangingBackends();

    @Override
    boolean isReplacingPrimary();

    @Override
    boolean isResumingFailover();

    @Override
    boolean isPoolBehind();

    @Override
    Reply inMaintenance(Supplier<Reply> step);

    @Override
    Reply leadRestart(int backend, Supplier<Reply> step);

    @Override
    Reply announceRestart(int backend, Supplier<Reply> step);

    @Override
    List<RecordMember> recordMembers();

    @Override
    Optional<MemberNode> memberNode();

    @Override
    RecordCopy localRecord();

    @Override
    FullCopy localFullRecord();

    @Override
    void recordEvent(PromotionEvent code, String text);

    @Override
    void recordPromotion(PromotionSummary summary, boolean commitsKept, String text);

    @Override
    boolean isRestarting();
}
