package org.pgwatchdog.core.cluster;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;

/// What is known about the local node beyond its configuration. Most of it is announced to the others.
public final class LocalNode {
    /// The priority of a node that resigns or must not lead (native `wd_priority` -1).
    public static final int PRIORITY_RESIGNING = -1;

    /// The priority of a node that leads only if no other can: the lowest that may be configured.
    public static final int PRIORITY_LAST = 0;

    /// After this many refusals a designated successor no longer insists on its precedence and is ranked by priority
    /// again.
    public static final int SUCCESSOR_REFUSALS_MAX = 3;

    private WatchdogState state = WatchdogState.DEAD;
    private MonotonicTime stateSince = MonotonicTime.ZERO;
    private MonotonicTime startedAt = MonotonicTime.ZERO;
    private QuorumStatus quorum = QuorumStatus.ON_THE_EDGE;
    private boolean resigning;
    private boolean poolAlive = true;
    private boolean outsideReached = true;
    private boolean vipUnready;
    private MonotonicTime vipFailureCounts = MonotonicTime.ZERO;
    private boolean lifecheckStarted;
    private MonotonicTime standsBackUntil = MonotonicTime.ZERO;
    private @Nullable NodeId successor;
    private long grantedTerm;
    private long readyFor;
    private int refusals;
    private boolean lingers;
    private boolean overlaps;
    private boolean prefersPrimaryHost;
    private int recordedPrimary;

    void started(MonotonicTime now) {
        startedAt = now;
        stateSince = now;
    }

    public WatchdogState state() {
        return state;
    }

    public MonotonicTime stateSince() {
        return stateSince;
    }

    public MonotonicTime startedAt() {
        return startedAt;
    }

    public void enter(WatchdogState next, MonotonicTime now) {
        state = next;
        stateSince = now;
    }

    /// The last quorum status that this node computed; outdated unless it leads.
    public QuorumStatus quorum() {
        return quorum;
    }

    public void quorum(QuorumStatus status) {
        quorum = status;
    }

    /// Whether this node has stepped down and wants another one to lead. Ends when it next becomes STANDBY or LEADER.
    public boolean isResigning() {
        return resigning;
    }

    public void resigning(boolean value) {
        resigning = value;
    }

    /// Whether this node ranks behind all others for now, whatever happens between them.
    boolean standsBack(MonotonicTime now) {
        return now.isBefore(standsBackUntil);
    }

    public void standBackUntil(MonotonicTime end) {
        standsBackUntil = end;
    }

    /// Whether the local pgpool answers. If not, this node votes but does not lead.
    public boolean isPoolAlive() {
        return poolAlive;
    }

    public void poolAlive(boolean value) {
        poolAlive = value;
    }

    /// Whether hosts outside the cluster answer. If not, this node is cut off: it votes but does not lead.
    public boolean isOutsideReached() {
        return outsideReached;
    }

    public void outsideReached(boolean value) {
        outsideReached = value;
    }

    /// Whether this node ranks behind all others because it could not raise the virtual IP. A leader never does: it has
    /// the virtual IP, or hands over after failed attempts.
    boolean lacksVip(MonotonicTime now) {
        return (vipUnready || hasFailedLately(now)) && state != WatchdogState.LEADER;
    }

    /// Whether this node has tried to raise the virtual IP in vain a short time ago.
    boolean hasFailedLately(MonotonicTime now) {
        return now.isBefore(vipFailureCounts);
    }

    /// @param end until when a failure to raise the virtual IP counts; zero if it has been raised
    void vipFailureCountsUntil(MonotonicTime end) {
        vipFailureCounts = end;
    }

    public void vipReady(boolean value) {
        vipUnready = !value;
    }

    /// Whether the virtual IP may stay on this host for a while when this process is killed.
    public boolean addressMayLinger() {
        return lingers;
    }

    public void addressMayLinger(boolean value) {
        lingers = value;
    }

    /// Whether the virtual IP may be on this host while another host has it, too.
    public boolean addressMayOverlap() {
        return overlaps;
    }

    public void addressMayOverlap(boolean value) {
        overlaps = value;
    }

    public void prefer(Event.PrimaryHostPreferred preference) {
        prefersPrimaryHost = preference.preferred();
        recordedPrimary = preference.recordedPrimary();
    }

    /// The backend whose node takes over before others of its priority; negative if there is none.
    int preferredBackend(Optional<BackendStatuses> known) {
        return prefersPrimaryHost
                ? known.map(BackendStatuses::primaryNodeId).orElse(recordedPrimary)
                : BackendStatuses.PRIMARY_NONE;
    }

    public boolean isLifecheckStarted() {
        return lifecheckStarted;
    }

    public void lifecheckStarted(boolean value) {
        lifecheckStarted = value;
    }

    /// The node that should lead next, while this one hands over.
    public Optional<NodeId> successor() {
        return Optional.ofNullable(successor);
    }

    public void handTo(NodeId node) {
        successor = node;
        grantedTerm = 0;
    }

    /// The term in which this node, stepping down, has voted for its successor; 0 if it has not.
    public long grantedTerm() {
        return grantedTerm;
    }

    public void granted(long term) {
        grantedTerm = term;
    }

    /// The term of the leader that this node is ready to succeed; 0 for none.
    public long readyFor() {
        return readyFor;
    }

    public void readyFor(long term) {
        readyFor = term;
    }

    /// Counts a refusal of this node as designated successor, by a node that knows nothing of the hand-over.
    public void refusedAsSuccessor() {
        refusals++;
    }

    /// Whether this node was refused so often that it must give up its precedence. Otherwise it and the refusing node
    /// would stand against each other for ever.
    boolean isRefusedAsSuccessor() {
        return refusals >= SUCCESSOR_REFUSALS_MAX;
    }

    /// Ends a hand-over, because there is a new leader.
    public void settled() {
        resigning = false;
        successor = null;
        grantedTerm = 0;
        readyFor = 0;
        refusals = 0;
    }
}
