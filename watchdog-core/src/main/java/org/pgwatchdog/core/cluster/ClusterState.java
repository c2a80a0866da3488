package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.common.CoreNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.PauseMark;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.core.model.PoolRole;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.VoteLifetime;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.core.rules.QuorumPolicy;
import org.pgwatchdog.core.rules.SafetyRules;

/// Everything that one node knows about the cluster (native `g_cluster` without the sockets). Holds all other objects
/// of this package.
public final class ClusterState implements CoreNode {
    private WatchdogConfig config;
    private final Outbox out = new Outbox();
    private final LocalNode local = new LocalNode();
    private final List<RemoteNode> remotes = new ArrayList<>();

    /// The nodes that were removed. A promise or a queued signal can still refer to one.
    private final TreeMap<NodeId, RemoteNode> departed = new TreeMap<>();

    private final Electorate electorate;

    /// An immutable list that is replaced on each change, because it is read far more often than it changes.
    private List<NodeId> standbys = List.of();

    private final PendingCommands commands = new PendingCommands();
    private final PeerSender sender;
    private final Escalation escalation;
    private final FailoverConsensus consensus;
    private final ForwardedRequests forwards;
    private final PendingFailovers pendingFailovers;
    private final PeerLiveness liveness;
    private final SafetyRules rules;
    private final Voter voter;
    private final Lease lease;
    private final LocalNodeInfo localInfo;
    private final PrimaryGuard guard;
    private final PrimaryPermits permits;
    private final Witness witness;
    private PauseMark pause = PauseMark.NEVER;
    private MonotonicTime now = MonotonicTime.ZERO;
    private @Nullable NodeId leader;
    private @Nullable BackendStatuses backends;
    private List<Integer> quarantined = List.of();
    private PoolRole role = PoolRole.ALONE;
    private Duration voteLifetime;

    /// Creates a cluster of which only the configuration is known.
    ///
    /// @param firstCommandId where command ids start
    /// @param rules the rules of votes and leases
    public ClusterState(WatchdogConfig config, int firstCommandId, SafetyRules rules) {
        this.config = config;
        this.rules = rules;
        this.voteLifetime = config.failover().voteLifetime();
        config.remotes().forEach(address -> remotes.add(new RemoteNode(address)));
        electorate = new Electorate(this);
        sender = new PeerSender(this, firstCommandId);
        escalation = new Escalation(this);
        consensus = new FailoverConsensus(this);
        forwards = new ForwardedRequests(this);
        pendingFailovers = new PendingFailovers(this);
        liveness = new PeerLiveness(this);
        voter = new Voter(this);
        lease = new Lease(this);
        localInfo = new LocalNodeInfo(this);
        guard = new PrimaryGuard(this);
        permits = new PrimaryPermits(this);
        witness = new Witness(this);
    }

    /// Sets the current time; it never goes back.
    public void advance(MonotonicTime to) {
        if (to.isBefore(now)) {
            throw new IllegalStateException("time went back from " + now + " to " + to);
        }
        now = to;
    }

    /// Starts the local node.
    ///
    /// @param memory what is stored about the votes of its earlier runs
    /// @param vipStays how long the VIP may stay on this host, where the last run has left it for this one; zero if it
    ///     has not
    public void start(VoterMemory memory, Duration vipStays) {
        local.started(now);
        voter.start(memory);
        boolean inherits = voter.isOn() && !vipStays.isZero();
        lease.start(voter.record(), inherits);
        if (inherits) {
            MonotonicTime latest = now.plus(vipStays);
            voter.bindToLastRun(latest);
            escalation.inherit(latest);
            local.handTo(localId());
        }
    }

    @Override
    public MonotonicTime now() {
        return now;
    }

    public WatchdogConfig config() {
        return config;
    }

    public void config(WatchdogConfig fresh) {
        config = fresh;
        resetVoteLifetime();
    }

    @Override
    public Outbox out() {
        return out;
    }

    public LocalNode local() {
        return local;
    }

    public NodeId localId() {
        return config.localId();
    }

    /// The other nodes, ordered by id.
    public List<RemoteNode> remotes() {
        return remotes;
    }

    public RemoteNode remote(NodeId id) {
        for (RemoteNode node : remotes) {
            if (node.id().equals(id)) {
                return node;
            }
        }
        RemoteNode former = departed.get(id);
        if (former == null) {
            throw new IllegalArgumentException("node " + id + " is not a configured remote node");
        }
        return former;
    }

    /// Whether this node belongs to the cluster, with or without a vote.
    public boolean isMember(NodeId id) {
        for (RemoteNode node : remotes) {
            if (node.id().equals(id)) {
                return true;
            }
        }
        return id.equals(localId());
    }

    /// Replaces the other nodes, and keeps what is known about those that remain.
    void setRemotes(List<NodeAddress> members) {
        remotes.forEach(node -> departed.put(node.id(), node));
        remotes.clear();
        for (NodeAddress address : members) {
            if (!address.id().equals(localId())) {
                remotes.add(
                        Objects.requireNonNullElseGet(
                                departed.remove(address.id()), () -> new RemoteNode(address)));
            }
        }
    }

    public Electorate electorate() {
        return electorate;
    }

    public Optional<RemoteNode> findRemote(int id) {
        return remotes.stream().filter(node -> node.id().value() == id).findFirst();
    }

    public List<RemoteNode> activeRemotes() {
        return remotes.stream().filter(RemoteNode::isActive).toList();
    }

    /// The other nodes that have a vote. No decision waits for any further node, which may be at a distant site.
    public List<RemoteNode> remoteVoters() {
        return remotes.stream().filter(node -> electorate.votes(node.id())).toList();
    }

    public List<RemoteNode> activeVoters() {
        return remotes.stream()
                .filter(node -> node.isActive() && electorate.votes(node.id()))
                .toList();
    }

    /// Whether all active nodes run pgwatchdog.
    public boolean isAmongPgwatchdogs() {
        for (RemoteNode node : remotes) {
            if (node.isActive() && !node.runsPgwatchdog()) {
                return false;
            }
        }
        return true;
    }

    public PendingCommands commands() {
        return commands;
    }

    public PeerSender sender() {
        return sender;
    }

    public Escalation escalation() {
        return escalation;
    }

    public FailoverConsensus consensus() {
        return consensus;
    }

    public ForwardedRequests forwards() {
        return forwards;
    }

    public PendingFailovers pendingFailovers() {
        return pendingFailovers;
    }

    public PeerLiveness liveness() {
        return liveness;
    }

    public SafetyRules rules() {
        return rules;
    }

    public Voter voter() {
        return voter;
    }

    public Lease lease() {
        return lease;
    }

    public LocalNodeInfo localInfo() {
        return localInfo;
    }

    /// The databases of this host.
    public PrimaryGuard guard() {
        return guard;
    }

    /// What this node permits the databases of all hosts while it leads.
    public PrimaryPermits permits() {
        return permits;
    }

    /// The third member of a cluster of two.
    public Witness witness() {
        return witness;
    }

    /// Whether elections and moves of the VIP are suspended.
    public PauseMark pause() {
        return pause;
    }

    public void pause(PauseMark mark) {
        pause = mark;
    }

    // Leadership.

    public Optional<NodeId> leader() {
        return Optional.ofNullable(leader);
    }

    public Optional<RemoteNode> remoteLeader() {
        return leader().filter(id -> !id.equals(localId())).map(this::remote);
    }

    public boolean isLeader(NodeId node) {
        return node.equals(leader);
    }

    /// Whether this node leads and its declaration to the others (DECLARE COORDINATOR) has ended.
    public boolean leadsLocally() {
        return isLeader(localId());
    }

    public void leader(NodeId node) {
        if (!node.equals(leader)) {
            leader = node;
            String name = node.equals(localId()) ? config.nodeName() : remote(node).name();
            out.info(NoticeCode.LEADER_CHANGED, "leader is now node " + node + " \"" + name + "\"");
        }
    }

    public void forgetLeader() {
        leader = null;
    }

    /// The standbys that have joined this node, in the order of joining.
    public List<NodeId> standbys() {
        return standbys;
    }

    public void standbyJoined(NodeId node) {
        if (!standbys.contains(node)) {
            standbys = Stream.concat(standbys.stream(), Stream.of(node)).toList();
        }
    }

    public void standbyLeft(NodeId node) {
        if (standbys.contains(node)) {
            standbys = standbys.stream().filter(standby -> !standby.equals(node)).toList();
        }
    }

    public void forgetStandbys() {
        standbys = List.of();
    }

    // Quorum and membership.

    /// Nodes that count for the quorum, this one included.
    public int members() {
        int count = electorate.votes(localId()) ? 1 : 0;
        for (RemoteNode node : remotes) {
            if (node.membership() == MembershipStatus.MEMBER && electorate.votes(node.id())) {
                count++;
            }
        }
        return count;
    }

    /// The members among which a majority is counted: the nodes, and the witness store if there is one.
    int votingMembers() {
        return witness.isOn() ? Witness.MEMBERS : members();
    }

    /// Whether so many members, this node included, are a majority.
    boolean isMajority(int supporters) {
        return rules.isMajority(votingMembers(), supporters, config.halfVotes());
    }

    /// Whether these other nodes are a majority together with this one.
    boolean isMajorityWith(Collection<NodeId> others) {
        return isMajority(others, true, false);
    }

    /// The same with or without the support of this node and of the witness store.
    public boolean isMajority(Collection<NodeId> others, boolean withLocal, boolean withWitness) {
        return electorate.isStored()
                ? electorate.isMajority(
                        id -> id.equals(localId()) ? withLocal : others.contains(id))
                : isMajority(others.size() + (withLocal ? 1 : 0) + (withWitness ? 1 : 0));
    }

    /// Computes and records the quorum.
    public QuorumStatus computeQuorum() {
        int followers = standbys.size() + (witness.supports() ? 1 : 0);
        QuorumStatus status = rules.quorum(votingMembers(), followers, config.halfVotes());
        if (electorate.isStored()) {
            status = isMajorityWith(standbys) ? QuorumStatus.EXIST : QuorumStatus.ABSENT;
        }
        local.quorum(status);
        return status;
    }

    /// Whether the quorum that was last computed is enough; outdated unless this node leads.
    public boolean hasQuorum() {
        return local.quorum().permitsEscalation();
    }

    /// How many consents are enough although other nodes are silent. A majority ends a candidacy (safety rule S7),
    /// and also the declaration of a leader that has won its term.
    public PendingCommands.Quota quota() {
        int majority = votingMembers() / 2;
        return new PendingCommands.Quota(
                majority, lease.isElected() ? majority : Integer.MAX_VALUE);
    }

    public int votesRequired() {
        return QuorumPolicy.votesRequired(
                votingMembers(), config.halfVotes() && !electorate.isStored());
    }

    public Duration voteLifetime() {
        return voteLifetime;
    }

    public void resetVoteLifetime() {
        voteLifetime = config.failover().voteLifetime();
    }

    /// Lengthens the lifetime of failover votes if needed: they live as long as the slowest health check of any node
    /// takes (protocol v4, 12.5).
    public void stretchVoteLifetime(PoolConfig reported) {
        voteLifetime = Durations.longer(voteLifetime, VoteLifetime.of(reported));
    }

    public void revoke(RemoteNode node, MembershipStatus why) {
        node.membership(why);
        out.info(
                NoticeCode.MEMBERSHIP_REVOKED,
                "revoking the membership of " + node.title() + ": " + why.label());
    }

    public void restoreMembership(RemoteNode node) {
        if (node.membership() != MembershipStatus.MEMBER) {
            node.membership(MembershipStatus.MEMBER);
            out.info(NoticeCode.MEMBERSHIP_RESTORED, "restoring the membership of " + node.title());
        }
    }

    // Backends.

    /// How many backend numbers this node accepts; zero for any. Stored members can change before this node learns of it.
    public int backendLimit() {
        return electorate.isStored() ? 0 : config.poolConfig().backends().size();
    }

    public Optional<BackendStatuses> backends() {
        return Optional.ofNullable(backends);
    }

    public void backends(BackendStatuses statuses) {
        backends = statuses;
    }

    /// The backend that is known as the primary; negative if there is none.
    public int primary() {
        return backends().map(BackendStatuses::primaryNodeId).orElse(BackendStatuses.PRIMARY_NONE);
    }

    /// Records who decides about the backends, and tells the bridge if that has changed.
    public void role(PoolRole now) {
        if (now != role) {
            role = now;
            out.add(new Effect.RoleChanged(now, backends()));
        }
    }

    public PoolRole role() {
        return role;
    }

    public void quarantined(List<Integer> ids) {
        quarantined = List.copyOf(ids);
    }

    /// Whether the primary is unreachable for this node's pool only (protocol v4, 12.8).
    public boolean hasQuarantinedPrimary() {
        return backends()
                .map(BackendStatuses::primaryNodeId)
                .filter(quarantined::contains)
                .isPresent();
    }

    /// A snapshot of what this node knows at `at`.
    public ClusterSnapshot snapshot(MonotonicTime at) {
        return Snapshots.of(this, at);
    }

    // What this node reports about itself.

    /// The priority to announce: the configured one, 0 while any other node that can lead should do so first, or -1
    /// while another node should lead.
    public int priority() {
        if (local.isResigning()
                || !electorate.mayLead(localId())
                || local.standsBack(now())
                || !hasPoolOrNeedsNone()
                || !local.isOutsideReached()) {
            return LocalNode.PRIORITY_RESIGNING;
        }
        return local.lacksVip(now()) || waitsForPool()
                ? LocalNode.PRIORITY_LAST
                : config.priority();
    }

    /// The successor that a leader has named while it hands over: chosen by this node as the leader, or reported by
    /// an active pgwatchdog peer. This node itself if it led before its restart. Empty if that is this node and others
    /// keep refusing it.
    public Optional<NodeId> designatedLeader() {
        if (local.successor().isPresent()) {
            return unlessInVain(local.successor());
        }
        for (RemoteNode node : remotes) {
            Optional<NodeId> successor = node.extension().flatMap(PeerExtension::successor);
            if (node.isActive() && successor.isPresent()) {
                return unlessInVain(successor);
            }
        }
        return Optional.empty();
    }

    public boolean isDesignated(NodeId node) {
        return designatedLeader().filter(node::equals).isPresent();
    }

    private Optional<NodeId> unlessInVain(Optional<NodeId> successor) {
        return successor.filter(next -> !next.equals(localId()) || !local.isRefusedAsSuccessor());
    }

    /// The next leader that this node names to the others: its successor, or itself while it stands as the designated
    /// successor. Otherwise a better candidate that does not hear the last leader would stand against it.
    Optional<NodeId> namedSuccessor() {
        return local.state() == WatchdogState.STANDING_FOR_LEADER
                ? local.successor().or(() -> designatedLeader().filter(localId()::equals))
                : local.successor();
    }

    /// Whether this node may stand for leader at all.
    public boolean mayLead() {
        return config.mayLead()
                && electorate.mayLead(localId())
                && hasPoolOrNeedsNone()
                && local.isOutsideReached();
    }

    /// Whether this node may lead although its Pgpool-II is down. It then ranks last, and does not assign the virtual IP. A
    /// built-in watchdog could not take the leadership over in an orderly way, so none may be active.
    public boolean waitsForPool() {
        return !local.isPoolAlive()
                && config.failover().leadsWithoutPool()
                && lease().isOn()
                && isAmongPgwatchdogs();
    }

    private boolean hasPoolOrNeedsNone() {
        return local.isPoolAlive() || waitsForPool();
    }
}
