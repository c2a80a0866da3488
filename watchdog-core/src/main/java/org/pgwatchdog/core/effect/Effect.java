package org.pgwatchdog.core.effect;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.message.IpcReply;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolRole;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.WitnessRecord;

/// Everything the core may ask of its drivers. The effects for one target are carried out in the order of the list. A
/// driver that fails reports it with an event; it never throws an exception into the core.
public sealed interface Effect {
    /// Write one packet to `to`: on the outbound connection if it is up, else on the inbound one. If
    /// neither works: [org.pgwatchdog.core.event.Event.SendFailed].
    record Send(NodeId to, int commandId, PeerMessage message) implements Effect {}

    /// Write one packet on the *outbound* connection of `to` and on no other: ADD NODE, which
    /// identifies that connection.
    record SendOutbound(NodeId to, int commandId, PeerMessage message) implements Effect {}

    /// Start an outbound connection, unless one is up or under way.
    record Connect(NodeId to) implements Effect {}

    /// Close both connections of `peer` after what was sent has been flushed; no `LinkClosed` follows.
    record Disconnect(NodeId peer) implements Effect {}

    /// Answer a local client and close its connection.
    record Reply(long client, IpcReply reply) implements Effect {}

    /// Answer an operator's command.
    record ControlReply(long client, boolean done, String text) implements Effect {}

    /// Raise the VIP: run the escalation command, then add the address. Ends with `EscalationEnded`.
    record Escalate(long ticket) implements Effect {}

    /// Drop the VIP: run the de-escalation command, then remove the address. Ends with `DeescalationEnded`.
    record Deescalate(long ticket) implements Effect {}

    /// Add the address again without the escalation command, because it may have vanished while this node holds the VIP.
    /// A driver whose address is moved only by that command runs it. Ends with `EscalationEnded`.
    record ReassertVip(long ticket) implements Effect {}

    /// The VIP may stay on this host until `until` at the latest, even if this process no longer runs. Applies to the
    /// next [Escalate] or [ReassertVip] and to an address that is up. A later one replaces it. Without leases it is
    /// never sent, and the address stays until released.
    ///
    /// @param until on the core's clock
    /// @param term the term of this leadership, for drivers that store it with the address; [#NO_TERM] where the
    ///     protocol has no terms
    record RenewLease(MonotonicTime until, long term) implements Effect {
        /// The protocol of Pgpool-II 3.2 to 3.4 has no terms.
        public static final long NO_TERM = 0;
    }

    /// Another node takes over the VIP now: stop announcing it. The address stays on this host until the [Deescalate]
    /// that follows. Sent only after [org.pgwatchdog.core.event.Event.AddressMayOverlap].
    record YieldVip() implements Effect {}

    /// This process ends and will be started again: leave the VIP on this host for the next process. The kernel must drop
    /// it if that does not come, and the next process must find out about it. Ends with
    /// [org.pgwatchdog.core.event.Event.VipLeft].
    ///
    /// @param until the end of the lease, on the core's clock
    /// @param term the term of this leadership
    record LeaveVip(MonotonicTime until, long term) implements Effect {}

    /// Prepare for an [Escalate] that will come soon: load classes, resolve names and log in, but do not raise the VIP.
    /// Ends with `VipPrepared`.
    record PrepareVip(long ticket) implements Effect {}

    /// Store this vote so that it survives the process and the host. Ends with `VotePersisted`, once for each and in
    /// order. The core sends nothing that depends on the vote before that.
    record PersistVote(VoteRecord record) implements Effect {}

    /// Read the record of the witness store. Ends with `WitnessAnswered` or `WitnessFailed`; the core does not wait long.
    record ReadWitness(long ticket) implements Effect {}

    /// Replace the record of the witness store if it still has this version, in one step; else read it. Ends like
    /// [ReadWitness].
    record WriteWitness(long ticket, String version, WitnessRecord record) implements Effect {}

    /// Give the local pgpool's backends this status, which is the leader's. On a leader that has just started, it is
    /// what its standbys know of the cluster.
    record SyncBackends(BackendStatuses statuses) implements Effect {}

    /// Reports who decides about the backends from now on. The role changes from or to ALONE, never directly from one
    /// leader to another. Each change releases a lock that a remote leader held. On LEADER the bridge reports the
    /// status of its own pool, because that now applies to the cluster.
    ///
    /// @param known the cluster's status of the backends, as far as this node knows it
    record RoleChanged(PoolRole role, Optional<BackendStatuses> known) implements Effect {}

    /// Answer a [org.pgwatchdog.core.event.Event.FailoverWanted]. Each gets exactly one answer.
    record FailoverAnswered(long ticket, FailoverResult result) implements Effect {}

    /// Carry out a failover that was decided, because this node leads. The bridge handles one at a time. Ends with
    /// `FailoverEnded`, unless the role changes before. A leader that regains its role may ask again for a failover
    /// that its bridge is still working on; the bridge then continues.
    ///
    /// @param resume present if an earlier leader had begun it: how long to wait for the effects of that attempt before
    ///     it is carried out again
    record RunFailover(FailoverOperation operation, Optional<Duration> resume) implements Effect {}

    /// Enough nodes have voted against a primary that is still running. Check once more whether it should be terminated, and
    /// answer with [org.pgwatchdog.core.event.Event.FailoverReviewed].
    record ReviewFailover(int primary) implements Effect {}

    /// Ask the local pgpool to submit its quarantined backends again.
    record ResubmitQuarantined() implements Effect {}

    /// The leader has gained a quorum: request the failover of the backends in its bridge's quarantine again, so that
    /// the nodes vote on it.
    record RestoreQuarantined() implements Effect {}

    /// Carry out a command that another node sent for the local pgpool.
    record RunClusterCommand(NodeId from, ClusterCommand command) implements Effect {}

    /// Online recovery has begun or ended. The life check pauses while it is active. When it ends, the local pgpool
    /// admits clients again. An end is sent even if this node knows of no recovery.
    record RecoveryMode(boolean active) implements Effect {}

    /// A peer begins the second stage of an online recovery: admit no new clients to the local pgpool until
    /// [RecoveryMode] reports the end, and wait until all present clients have left. Ends with
    /// [org.pgwatchdog.core.event.Event.ClientsDrained].
    record DrainClients(long ticket) implements Effect {}

    /// Of the databases that this node guards, these may accept writes as a primary until `until`; the others may not. A
    /// later one replaces it. When the time is over, the driver must keep them from it by itself, even if this process
    /// is frozen or dead.
    ///
    /// @param until on the core's clock; [MonotonicTime#NEVER] for no limit
    record PermitPrimary(List<Integer> backends, MonotonicTime until) implements Effect {
        public PermitPrimary {
            backends = List.copyOf(backends);
        }
    }

    /// End a database that this node guards, because another one is or will be the primary, and have it start as a standby
    /// from now on. Ends with [org.pgwatchdog.core.event.Event.PrimaryEnded].
    ///
    /// @param orderly whether it is alive and its standbys are to receive everything first
    record EndPrimary(int backend, boolean orderly) implements Effect {}

    /// Have a database be the primary again that this node keeps from it, because no other has taken its place. The next
    /// [org.pgwatchdog.core.event.Event.DatabasesGuarded] shows it.
    record ResumePrimary(int backend) implements Effect {}

    /// Read the cluster record, and answer with [org.pgwatchdog.core.event.Event.PrimaryRecorded]. The core repeats an open question.
    ///
    /// @param first whether this leader has had no answer in this term
    /// @param running the backends that run as primaries, suspended ones included
    record ReadRecord(long term, boolean first, List<Integer> running) implements Effect {
        public ReadRecord {
            running = List.copyOf(running);
        }
    }

    /// A fact for the log and the event history.
    record Notice(NoticeCode code, NoticeLevel level, String text) implements Effect {}

    /// Everything is released: the process may end.
    record Halt(String reason) implements Effect {}
}
