package org.pgwatchdog.replication.member;

import java.io.IOException;
import java.time.Duration;
import java.util.SortedMap;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

/// What a change of the members needs from the local node. Thread-safe. Each call may block, with a limit.
public interface MemberNode {
    /// The number of this node.
    int id();

    /// The members that [#install] has last stored, also in an earlier process; [Members#NONE] if there are none.
    Members installed();

    /// Stores these members durably, and applies them to the core and to the connections. A node that is not among them stops.
    void install(Members members) throws IOException;

    /// Sends this node's members to a host, and returns those that it has afterwards. A host answers even if the sender is no member.
    ///
    /// @throws IOException also if the host runs a release that cannot store members
    Members exchange(Member host, Members own) throws IOException;

    /// Returns the members that a host has installed, without telling it those of this node.
    ///
    /// @throws IOException also if that host now belongs to a cluster with another database
    Members membersOf(Member host) throws IOException;

    /// Whether the core has a connection with this node, or is this node.
    boolean isConnected(int node);

    /// Whether this node is known to be configured with a virtual IP.
    boolean hasVirtualIp(int node);

    /// The keepers of the cluster record, by node number. A witness store has a number that no node has.
    SortedMap<Integer, RecordMember> acceptors();

    /// Whether the other of two nodes is renewing a lease in the witness store. False if there is no store, or it cannot be read.
    boolean isOtherNodeLeadingByWitness();

    /// Keeps the witness store from voting for the other of two nodes again. Does nothing if there is no store.
    void retireWitness() throws IOException;

    /// Whether this node holds the lease in a term of this generation.
    boolean leadsIn(long generation);

    /// The longest time for which a host can keep a lease, a permit or an address after it has lost the majority, unless the cluster was paused.
    Duration expiry();

    /// For how long another node may still rely on this node's promise; not positive if none does. After a pause, this exceeds [#expiry].
    Duration remainingPromise();

    /// Whether an operator has paused the elections. This is also known without a leader.
    boolean isPaused();

    /// Whether the operator has chosen how many standbys confirm each commit. Otherwise, that follows the number of members.
    boolean keepsConfirmations();

    /// The latest generation of which this node has stored or heard a term. Returns at once.
    long latestGenerationOfTerms();

    /// Whether this node must not lead, because another site may have been activated before its host booted.
    boolean awaitsOtherSite();

    /// Ends that wait, and prevents it until the next boot. Repeated calls return at once.
    void confirmSite();
}
