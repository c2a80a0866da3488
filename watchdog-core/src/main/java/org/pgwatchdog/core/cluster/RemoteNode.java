package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.event.LinkSide;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.Standing;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;

/// What this node knows about another one: what that node has reported, which connections to it are up, and which
/// replies it owes (native `WatchdogNode`).
public final class RemoteNode {
    /// How long a peer may take to answer a forwarded failover request; after that it counts as lost.
    private static final Duration FAILOVER_REPLY_TIMEOUT = Duration.ofSeconds(5);

    /// An attempt to connect whose result the driver does not report counts as failed after this time.
    private static final Duration CONNECT_PATIENCE = Duration.ofSeconds(15);

    private final NodeAddress address;
    private final PermitExpiry permitExpiry = new PermitExpiry();
    private WatchdogState state = WatchdogState.DEAD;
    private MonotonicTime stateSince = MonotonicTime.ZERO;
    private MonotonicTime startedAt = MonotonicTime.ZERO;
    private @Nullable NodeInfo info;
    private @Nullable Standing standing;
    private @Nullable PeerExtension extension;
    private PeerMessage.@Nullable Candidacy candidacy;
    private @Nullable LostReason lostReason;
    private MonotonicTime lostAt = MonotonicTime.ZERO;
    private MembershipStatus membership = MembershipStatus.MEMBER;

    private boolean outboundUp;
    private boolean outboundPending;
    private boolean inboundUp;
    private MonotonicTime lastAttempt = MonotonicTime.ZERO;
    private boolean everAttempted;
    private boolean refused;
    private @Nullable WatchdogState toldState;
    private @Nullable Integer addCommandId;

    private @Nullable MonotonicTime lastReceived;
    private @Nullable MonotonicTime replyAwaitedSince;
    private int sendFailures;
    private int missedBeacons;
    private boolean lostUs;
    private boolean leftLeadership;

    RemoteNode(NodeAddress address) {
        this.address = address;
    }

    public NodeId id() {
        return address.id();
    }

    public NodeAddress address() {
        return address;
    }

    public WatchdogState state() {
        return state;
    }

    public boolean isActive() {
        return state.isActive();
    }

    public boolean standsOrLeads() {
        return state == WatchdogState.STANDING_FOR_LEADER || state == WatchdogState.LEADER;
    }

    /// The priority it last announced; 1, the native default, before it said anything.
    public int priority() {
        return info == null ? 1 : info.priority();
    }

    /// When it started, on the local clock. Exact to the millisecond if it reports its age, else to the second.
    public MonotonicTime startedAt() {
        return startedAt;
    }

    public Optional<Standing> standing() {
        return Optional.ofNullable(standing);
    }

    /// Its side of a comparison of two leaders; empty if it does not lead, or if its release is too old to report it.
    public Optional<SplitBrain.Claim> claim() {
        if (state != WatchdogState.LEADER || standing == null) {
            return Optional.empty();
        }
        return Optional.of(
                new SplitBrain.Claim(
                        standing.escalated(),
                        standing.quorum(),
                        standing.standbyCount(),
                        stateSince));
    }

    /// Its name for log messages: the announced one, else its address.
    public String name() {
        return info == null || info.nodeName().isEmpty()
                ? address.host() + ":" + address.pgpoolPort()
                : info.nodeName();
    }

    /// Its name as messages show it.
    public String quotedName() {
        return "\"" + name() + "\"";
    }

    /// Its id and name as messages show them.
    public String title() {
        return "node " + id() + " " + quotedName();
    }

    public boolean understandsReload() {
        return info != null && info.understandsReload();
    }

    public Optional<PeerExtension> extension() {
        return Optional.ofNullable(extension);
    }

    /// Stores what it reports beyond the native protocol; empty for a native node.
    public void says(Optional<PeerExtension> news) {
        extension = news.orElse(null);
    }

    /// Its votes, promises and claims; empty for a native node and for one without leases.
    public Optional<LeaseStanding> lease() {
        return extension().flatMap(PeerExtension::lease);
    }

    /// The term in which it leads or stands; 0 if none.
    public long claimedTerm() {
        return lease().map(LeaseStanding::claim).orElse(0L);
    }

    /// The same, but only if a majority has elected it.
    public long electedTerm() {
        return lease().filter(LeaseStanding::elected).map(LeaseStanding::claim).orElse(0L);
    }

    /// The term in which it, stepping down, has voted for its successor; 0 if it has not.
    public long grantedTerm() {
        return lease().map(LeaseStanding::grants).orElse(0L);
    }

    /// The databases that it guards; empty if it guards none.
    public Optional<GuardedDatabases> databases() {
        return extension().flatMap(PeerExtension::databases);
    }

    public PermitExpiry permitExpiry() {
        return permitExpiry;
    }

    /// What it asked for when it last stood for leader; empty for a native node.
    public Optional<PeerMessage.Candidacy> candidacy() {
        return Optional.ofNullable(candidacy);
    }

    /// Records that it stands for leader.
    ///
    /// @param asked the term and promise it asks for; empty for a native node
    public void stands(Optional<PeerMessage.Candidacy> asked) {
        candidacy = asked.orElse(null);
    }

    /// False for a native watchdog, whose packets lack our extension.
    public boolean runsPgwatchdog() {
        return extension().isPresent();
    }

    /// Whether it is a native node of 3.5 or 3.6. These report no version. Early releases of 3.7 and 4.0 report none
    /// either, but ignore the messages that are meant for 3.5 and 3.6.
    public boolean isInterlocked() {
        return info != null
                && !runsPgwatchdog()
                && (info.pgpoolVersion().isEmpty()
                        || info.pgpoolVersion().startsWith("3.5.")
                        || info.pgpoolVersion().startsWith("3.6."));
    }

    /// Whether it reports its start to the millisecond.
    boolean saysItsAge() {
        return extension().flatMap(PeerExtension::age).isPresent();
    }

    // What it reports.

    /// Stores node info that came at `now`, by ADD NODE or NODE INFO.
    public void hear(NodeInfo news, MonotonicTime now) {
        if (news.state() != state) {
            state = news.state();
            stateSince = now;
        }
        info = news;
        extension = news.extension().orElse(null);
        news.standing().ifPresentOrElse(fresh -> stand(fresh, now), () -> standing = null);
    }

    /// Stores a beacon that came at `now`.
    public void hearBeacon(PeerMessage.IAmLeader beacon, MonotonicTime now) {
        state = beacon.state();
        extension = beacon.extension().orElse(null);
        stand(beacon.standing(), now);
    }

    private void stand(Standing fresh, MonotonicTime now) {
        standing = fresh;
        Duration age =
                extension()
                        .flatMap(PeerExtension::age)
                        .orElseGet(() -> Duration.ofSeconds(fresh.secondsSinceStartup()));
        startedAt = now.plus(age.negated());
        stateSince = now.plus(Duration.ofSeconds(-(long) fresh.secondsSinceCurrentState()));
    }

    public void received(MonotonicTime now) {
        lastReceived = now;
        replyAwaitedSince = null;
    }

    public Optional<MonotonicTime> lastReceived() {
        return Optional.ofNullable(lastReceived);
    }

    /// Does not count this time as silence of the other node: this process was paused for so long, and has not read
    /// yet what came meanwhile.
    public void excuse(Duration slept) {
        if (lastReceived != null) {
            lastReceived = lastReceived.plus(slept);
        }
    }

    /// Time since its last packet; empty if it never sent one.
    public Optional<Duration> silence(MonotonicTime now) {
        return lastReceived == null ? Optional.empty() : Optional.of(now.since(lastReceived));
    }

    // Loss and return.

    /// Records its loss. Its connections count as closed from now on.
    void lost(WatchdogState as, LostReason reason, MonotonicTime now) {
        state = as;
        stateSince = now;
        lostReason = reason;
        lostAt = now;
        disconnected();
        replyAwaitedSince = null;
        sendFailures = 0;
        missedBeacons = 0;
    }

    /// Whether it was this node's leader when it was lost last, or said good-bye.
    boolean hasLeftLeadership() {
        return leftLeadership;
    }

    void leftLeadership(boolean value) {
        leftLeadership = value;
    }

    /// Records that this node has closed both connections.
    void disconnected() {
        outboundUp = false;
        outboundPending = false;
        inboundUp = false;
        addCommandId = null;
    }

    /// Keeps it LOST after a NODE INFO: a node that the life check has declared lost does not return by that.
    public void stayLost(MonotonicTime now) {
        state = WatchdogState.LOST;
        stateSince = now;
    }

    /// Records its return. As on native nodes, its state is LOADING until it reports one.
    void found(MonotonicTime now) {
        state = WatchdogState.LOADING;
        stateSince = now;
        lostReason = null;
        membership = MembershipStatus.MEMBER;
    }

    public Optional<LostReason> lostReason() {
        return Optional.ofNullable(lostReason);
    }

    public boolean isLostByLifecheck() {
        return state == WatchdogState.LOST && lostReason == LostReason.LIFECHECK;
    }

    void lostFor(LostReason reason) {
        lostReason = reason;
    }

    MonotonicTime lostAt() {
        return lostAt;
    }

    public MembershipStatus membership() {
        return membership;
    }

    void membership(MembershipStatus status) {
        membership = status;
    }

    /// Whether it has reported by NODE APPEARING LOST that it does not hear this node.
    public boolean hasLostUs() {
        return lostUs;
    }

    public void lostUs(boolean value) {
        lostUs = value;
    }

    // Connections.

    public boolean isReachable() {
        return outboundUp || inboundUp;
    }

    public boolean isConnectingOrReachable() {
        return outboundPending || isReachable();
    }

    public boolean hasOutbound() {
        return outboundUp || outboundPending;
    }

    /// Whether its host refused the last connection: its watchdog does not run.
    public boolean isRefused() {
        return refused && !isReachable();
    }

    /// Records whether its host refused the last connection.
    public void refused(boolean value) {
        refused = value;
    }

    void connecting(MonotonicTime now) {
        outboundPending = true;
        lastAttempt = now;
        everAttempted = true;
    }

    public void outboundOpened(MonotonicTime now) {
        outboundPending = false;
        outboundUp = true;
        lastAttempt = now;
        sendFailures = 0;
    }

    public void connectFailed(MonotonicTime now) {
        outboundPending = false;
        lastAttempt = now;
    }

    public void inboundOpened() {
        inboundUp = true;
        sendFailures = 0;
    }

    public void linkClosed(LinkSide side) {
        switch (side) {
            case OUTBOUND -> {
                outboundUp = false;
                addCommandId = null;
            }
            case INBOUND -> inboundUp = false;
        }
    }

    /// When the next attempt to connect may begin, with this interval between two.
    MonotonicTime nextAttempt(Duration interval) {
        return everAttempted ? lastAttempt.plus(interval) : MonotonicTime.ZERO;
    }

    /// Whether the driver has not reported the result of an attempt for too long.
    boolean attemptOverdue(MonotonicTime now) {
        return outboundPending && now.since(lastAttempt).compareTo(CONNECT_PATIENCE) >= 0;
    }

    /// Whether the ADD NODE on the present outbound connection had this id.
    public boolean wasAddSentAs(int commandId) {
        return addCommandId != null && addCommandId == commandId;
    }

    public void addSent(int commandId) {
        addCommandId = commandId;
    }

    /// Records which state of this node was last reported to it.
    public void told(WatchdogState ours) {
        toldState = ours;
    }

    /// Whether that is still this node's state.
    boolean knows(WatchdogState ours) {
        return toldState == ours;
    }

    // Replies it owes.

    void sendFailed() {
        sendFailures++;
    }

    int sendFailures() {
        return sendFailures;
    }

    public void awaitReply(MonotonicTime now) {
        if (replyAwaitedSince == null) {
            replyAwaitedSince = now;
        }
    }

    boolean owesReply(MonotonicTime now) {
        return replyAwaitedSince != null
                && now.since(replyAwaitedSince).compareTo(FAILOVER_REPLY_TIMEOUT) >= 0;
    }

    public int missedBeacons() {
        return missedBeacons;
    }

    public void beaconAnswered() {
        missedBeacons = 0;
    }

    /// Counts an unanswered beacon; only joined standbys have to answer.
    public void beaconMissed() {
        missedBeacons = state == WatchdogState.STANDBY ? missedBeacons + 1 : 0;
    }

    NodeSnapshot snapshot(MonotonicTime now, boolean joined) {
        return new NodeSnapshot(
                address,
                state,
                info == null && lostReason == null ? Duration.ZERO : now.since(stateSince),
                membership,
                info == null ? "" : info.nodeName(),
                info == null ? "" : info.delegateIp(),
                info == null ? 0 : info.priority(),
                isActive() ? Optional.empty() : lostReason(),
                silence(now),
                kind(),
                info == null ? "" : info.pgpoolVersion(),
                info != null && info.lifecheckStarted().orElse(false),
                isReachable(),
                joined,
                permitExpiry.age(now));
    }

    private NodeSnapshot.Kind kind() {
        if (info == null) {
            return NodeSnapshot.Kind.UNKNOWN;
        }
        return runsPgwatchdog() ? NodeSnapshot.Kind.PGWATCHDOG : NodeSnapshot.Kind.NATIVE;
    }
}
