package org.pgwatchdog.replication;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.RecordCopy;

/// What replication needs of the watchdog. Each call may block, with a limit. Thread-safe.
public interface Cluster {
    /// What the cluster has decided, as this node knows it now.
    ClusterView view();

    /// Whether this node leads now.
    boolean leads();

    /// Whether this node may carry out a failover now: it leads, or the leader is a native, which only runs commands.
    boolean mayFailOver();

    /// Whether this node still regards itself as the leader, although its lease has expired. Another one may lead by now.
    default boolean hasLostLease() {
        return false;
    }

    /// The term in which this node leads and holds the lease; zero if it does not.
    default long leaseTerm() {
        return 0;
    }

    /// Whether this node is in maintenance mode, in which it leaves the servers to the operator. Returns at once.
    default boolean isInMaintenance() {
        return false;
    }

    /// Whether a pgwatchdog belongs on the host of this backend, running or not.
    boolean hasDaemon(int backend);

    /// Whether the pgwatchdog on the host of this backend was heard a moment ago, so that it will answer an order.
    default boolean isHostAlive(int backend) {
        return false;
    }

    /// Why the watchdogs could not begin a failover of this primary; empty if they could.
    ///
    /// @param hostLost whether to assume that the primary's host fails, and not only its server
    default Optional<String> failoverObstacle(int primary, boolean hostLost) {
        return Optional.empty();
    }

    /// What the nodes find on their hosts; empty if no daemon collects that. Returns at once.
    default Optional<EvidenceSource> evidence() {
        return Optional.empty();
    }

    /// Sends an order to the node that carries it out ([Order.Kind#isForLeader]).
    ///
    /// @return empty if there is no connection to such a node
    Optional<Reply> send(Order order);

    /// The same with the conditions of a step of a failover. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    default Optional<Reply> send(Order order, Terms terms) {
        return send(order);
    }

    /// Has all pools attach or detach a backend.
    ///
    /// @return why not; empty if it is done
    Optional<String> setAttached(int backend, boolean attached);

    /// Gives the servers of this host the changes of the configuration that they have missed. Returns at once if there are none.
    default void beforePromotion() {}

    /// Tells the cluster that this backend is the primary now. Returns at once.
    default void promoted(int backend) {}

    /// Tells the leader's core which primary a failover has stored in the cluster record, so that it gets the permit. Returns at once.
    ///
    /// @param backend negative if the promotion takes place without the record
    default void primaryRecorded(long version, int backend) {}

    /// Tells the leader's core that a failover is about to replace the primary of this version, which loses its permit. Returns at once.
    default void primaryChanges(long version) {}

    /// Tells the bridge whether the cluster record determines the primary. Returns at once.
    default void recordApplies(boolean applies) {}

    /// If this node leads alone but the witness store marks the other node as ahead, tests the condition, and lets this node act if
    /// it holds.
    default void overruleWitnessIf(BooleanSupplier commitsAreLocal) {}

    /// Has the pools let go of the primary, and the cluster replace it by this backend. That ends in [Replication#failOver].
    ///
    /// @return why not; empty if it is done
    Optional<String> switchOver(int successor);

    /// Whether the leadership moves to the host of a new primary, so that a successor on the leader's host saves a move. Returns at
    /// once.
    default boolean leaderFollowsPrimary() {
        return false;
    }

    /// Hands the leadership over to the node of the successor, before a switchover that has passed its last check.
    ///
    /// @return whether that was attempted. The request must then be sent to the leader again, because even a refusal takes time
    default boolean handOverForSwitchover(int old, int successor) {
        return false;
    }

    /// Whether the previous leader has just checked this switchover, and has handed over for it. True only once.
    default boolean takeOverSwitchover(int old, int successor) {
        return false;
    }

    /// Tells the leader's core that the shutdown of the primary is making progress, so that a switchover waits for it. Returns at
    /// once.
    default void shutdownProgressed(int backend) {}

    /// Whether this leader is attaching, detaching or replacing a backend. Returns at once.
    default boolean isChangingBackends() {
        return false;
    }

    /// Whether this leader has begun to replace the primary, which leads to [Replication#failOver]. Returns at once.
    default boolean isReplacingPrimary() {
        return false;
    }

    /// Whether this leader is finishing a failover that an earlier leader has begun. Returns at once.
    default boolean isResumingFailover() {
        return false;
    }

    /// Whether the local Pgpool-II is still being changed to use the cluster's primary. Returns at once.
    default boolean isPoolBehind() {
        return false;
    }

    /// Runs a short step on the leader while all nodes are in maintenance mode and new client connections wait.
    default Reply inMaintenance(Supplier<Reply> step) {
        return Reply.failed(-1, "this command needs the running pgwatchdog");
    }

    /// Runs the leader's part of a restart of this primary, while new client connections wait.
    default Reply leadRestart(int backend, Supplier<Reply> step) {
        return inMaintenance(step);
    }

    /// Runs a restart of this host's primary. The nodes do not vote for its failover as long as they hear from this node.
    default Reply announceRestart(int backend, Supplier<Reply> step) {
        return step.get();
    }

    /// All nodes and the witness store, whether they can be reached or not, always in the same order.
    default List<RecordMember> recordMembers() {
        return List.of();
    }

    /// The node's part in a change of the members; empty if they cannot change. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    default Optional<MemberNode> memberNode() {
        return Optional.empty();
    }

    /// This node's copy of the cluster record. Returns at once.
    default RecordCopy localRecord() {
        return RecordCopy.BLANK;
    }

    /// The same with the fields of format 3. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    default FullCopy localFullRecord() {
        return FullCopy.ofEarlierRelease(localRecord());
    }

    /// Writes a line into the log and the events.
    void tell(boolean warning, String text);

    /// Records an event of a failover or switchover, if this process keeps an event history.
    default void recordEvent(PromotionEvent code, String text) {}

    /// Records the event [PromotionEvent#PRIMARY_CHANGED] with the outcome of the promotion.
    ///
    /// @param commitsKept whether the new primary is known to have all acknowledged commits
    default void recordPromotion(PromotionSummary summary, boolean commitsKept, String text) {
        recordEvent(PromotionEvent.PRIMARY_CHANGED, text);
    }

    /// Whether this process is ending only to be started again.
    default boolean isRestarting() {
        return false;
    }
}
