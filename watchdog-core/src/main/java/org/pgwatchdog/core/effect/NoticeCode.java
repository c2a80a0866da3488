package org.pgwatchdog.core.effect;

/// The event codes of the core. A code is stable, whereas the text of an event is meant for people and may change. The
/// simulator counts the codes to prove that its runs reach them.
///
/// The comments of the constants are written for operators, because `ReferenceTest` copies them to docs/reference/events.md.
public enum NoticeCode {
    /// The watchdog state of this node has changed, for example from standby to leader.
    STATE_CHANGED,

    /// This node has recognized a new leader, or the former leader no longer has that role.
    LEADER_CHANGED,

    /// The cluster has gained or lost its quorum, or exactly half of the votes are now present.
    QUORUM_CHANGED,

    /// Another node is reachable again after it was lost. With `watchdog_protocol = '3'`, another node has joined.
    PEER_FOUND,

    /// This node has declared another node lost. The text gives the reason.
    PEER_LOST,

    /// Another node has announced that it is shutting down.
    PEER_SHUTDOWN,

    /// Another node has refused to let this node join. Compare `wd_authkey` and the node settings on both hosts. With
    /// `watchdog_protocol = '3'`, the code also reports a node that was refused because the member list is full.
    PEER_REFUSED_US,

    /// Another node reports that it has declared this node lost.
    PEER_LOST_US,

    /// Another node reports that it can reach this node again.
    PEER_FOUND_US,

    /// A node no longer counts for the quorum, because it was shut down, was lost, or has never joined. See
    /// `wd_remove_shutdown_nodes`, `wd_lost_node_removal_timeout` and `wd_no_show_node_removal_timeout`.
    MEMBERSHIP_REVOKED,

    /// A node whose membership was revoked counts for the quorum again.
    MEMBERSHIP_RESTORED,

    /// Two nodes claim to be the leader, and one of them must step down. With `watchdog_protocol = '3'`, the code also
    /// reports that an unknown host answers at the virtual IP.
    SPLIT_BRAIN,

    /// The leader, which can be this node, is stepping down, or another node has requested a new election.
    RESIGNED,

    /// Another node has rejected this node as a candidate, as the leader or as a standby node. With
    /// `watchdog_protocol = '3'`, the code also reports that too few nodes are present for an election.
    ELECTION_REJECTED,

    /// This node has begun to assign the virtual IP to its host. Pgpool-II calls this escalation.
    ESCALATION_STARTED,

    /// This node has assigned the virtual IP to its host.
    ESCALATION_DONE,

    /// An attempt to assign the virtual IP has failed, timed out or been abandoned. Run `pgwatchdog doctor` to find the
    /// cause.
    ESCALATION_FAILED,

    /// This node has begun to release the virtual IP. Pgpool-II calls this de-escalation.
    DEESCALATION_STARTED,

    /// This node has released the virtual IP.
    DEESCALATION_DONE,

    /// An attempt to release the virtual IP has failed or timed out. The address may still be on this host.
    DEESCALATION_FAILED,

    /// The virtual IP has disappeared from the leader's host, and the leader is assigning it again.
    VIP_VANISHED,

    /// Another node has not answered the beacon, which is the message that the leader sends periodically.
    BEACON_MISSED,

    /// The leader has not responded for too long, so this node treats it as lost.
    LEADER_SILENT,

    /// A majority has voted for this node in an election. The text gives the election's number, which is called the
    /// term.
    TERM_WON,

    /// This node is the leader and has obtained the lease, which is its time-limited permission to hold the virtual IP.
    LEASE_GAINED,

    /// The lease of this node has expired, because no majority renewed it in time. The node may no longer hold the
    /// virtual IP.
    LEASE_LOST,

    /// This node is the leader and has a quorum, but no majority has granted it a lease. It therefore does not assign
    /// the virtual IP.
    LEASE_MISSING,

    /// The daemon did not run for some time, for example because its virtual machine was frozen or the host was short
    /// of CPU or memory.
    LATE_WAKE,

    /// This node has voted for a candidate in an election. With `watchdog_protocol = '3'`, the code also reports that
    /// this node was elected.
    VOTE_CAST,

    /// This node cannot vote for a candidate yet, because the lease that it granted to an earlier leader may still be
    /// valid.
    VOTE_DEFERRED,

    /// This node could not write its vote to `state_dir`, so the vote does not count.
    VOTE_NOT_STORED,

    /// This node has no record of its earlier votes, so it temporarily does not vote. This is normal at the first
    /// start.
    ABSTAINING,

    /// The host of another node refuses connections, which shows that its watchdog is not running. This node no longer
    /// waits for a lease that it granted to that node.
    PEER_DEAD,

    /// This node has been declared dead, for example by its own life check. It leaves the cluster and releases the
    /// virtual IP.
    LOCAL_NODE_LOST,

    /// This node is considered alive again and is rejoining the cluster.
    LOCAL_NODE_FOUND,

    /// The network of this host is not usable. This node does not hold the virtual IP until the network works again.
    NETWORK_TROUBLE,

    /// The network of this host is usable again, and this node is rejoining the cluster.
    NETWORK_BACK,

    /// Pgpool-II on this host is down, so this node will not act as the leader.
    LOCAL_PGPOOL_DOWN,

    /// Pgpool-II on this host responds again.
    LOCAL_PGPOOL_UP,

    /// None of the hosts in `np_targets` responds. With `np_action = 'step-down'`, this node will not act as the
    /// leader.
    OUTSIDE_LOST,

    /// At least one of the hosts in `np_targets` responds again.
    OUTSIDE_REACHED,

    /// Another node or a local client has sent an invalid message. With `watchdog_protocol = '3'`, the code also
    /// reports known misbehavior of the built-in watchdog, such as a flood of requests.
    MALFORMED_MESSAGE,

    /// This code is reserved. No event currently has it.
    OBSOLETE_MESSAGE,

    /// The configuration of another node differs from that of this node or of the leader. The text names the
    /// differences. With `watchdog_protocol = '3'`, the code also reports failed authentication.
    CONFIG_DIFFERS,

    /// A request to detach, attach or promote a backend has been sent to the leader or has been answered. The text
    /// gives the request and the answer. This event does not mean that the request was accepted.
    FAILOVER_DECIDED,

    /// A request to detach, attach or promote a backend was discarded, for example because too few nodes voted for it
    /// in time. With `watchdog_protocol = '3'`, the request is executed without the failover commands, because there is
    /// no leader.
    FAILOVER_EXPIRED,

    /// An operation that detaches, attaches or promotes a backend has begun.
    FAILOVER_STARTED,

    /// This node is completing an operation on a backend that an earlier leader began but did not finish.
    FAILOVER_RESUMED,

    /// An operation that detaches, attaches or promotes a backend has ended. The text gives the result.
    FAILOVER_ENDED,

    /// This node has received the cluster's backend status. The code also reports that the status could not be applied
    /// completely, for example because the nodes have different numbers of backends.
    BACKENDS_SYNCED,

    /// The fencing of the PostgreSQL primary on this host has begun, succeeded, failed or been lifted. The text says
    /// which. A fenced primary accepts no writes.
    PRIMARY_FENCED,

    /// An online recovery of a backend has made progress, has ended or was refused.
    RECOVERY,

    /// Another node has sent a command to the whole cluster, such as a reload or a shutdown. The code also reports the
    /// result of that command on this host.
    CLUSTER_COMMAND,

    /// The leader role and the virtual IP are being moved to another node in a planned way. This code does not report a
    /// switchover of the PostgreSQL primary.
    SWITCHOVER,

    /// The leader's daemon is restarting or has restarted. The text says whether the virtual IP stays on this host
    /// meanwhile.
    RESTARTED,

    /// The cluster has been paused or resumed, or no leader is elected because the cluster is paused.
    PAUSED,

    /// The core has applied a reloaded configuration. The event `RELOAD` gives the details.
    RELOADED,

    /// This node has been asked to shut down, or is leaving the cluster to do so. The text gives the reason.
    SHUTTING_DOWN,

    /// This node has released everything that it held and has completed its shutdown.
    HALTED,

    /// The witness store cannot provide its vote. If one of the two nodes fails now, the other will not hold the
    /// virtual IP.
    WITNESS_LOST,

    /// The witness store works again.
    WITNESS_FOUND,

    /// This node is the leader with the vote of the witness store in place of the other node's vote.
    WITNESS_USED,

    /// The other node has been the leader alone since the two nodes were last connected, so it may have newer data.
    /// Until it returns, this node performs no backend failover and does not let a fenced primary accept writes.
    WITNESS_BEHIND
}
