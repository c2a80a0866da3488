package org.pgwatchdog.bridge.engine;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.DatabaseEventId;

/// An action that the engine asks for. Actions are carried out in order.
public sealed interface BridgeAction {
    // To the cluster.

    /// Send a failover request to the cluster; ends with [BridgeEvent.Answered].
    record Want(long ticket, FailoverRequest request, String reason) implements BridgeAction {}

    /// Report the backend status, and which backends this node keeps in quarantine.
    record Report(BackendStatuses statuses, List<Integer> quarantined) implements BridgeAction {}

    record Started(DatabaseEventId id) implements BridgeAction {}

    /// The operator's commands for the event have run, or there were none to run.
    record CommandsRan(DatabaseEventId id) implements BridgeAction {}

    record Ended(DatabaseEventId id, Optional<BackendStatuses> result, String detail)
            implements BridgeAction {}

    /// Tell the other nodes that follow_primary_command is running, or has ended.
    record Lock(boolean acquire) implements BridgeAction {}

    // To the local pgpool.

    /// Change the status of a backend; ends with [BridgeEvent.PoolAnswered].
    record ChangePool(PoolChange change) implements BridgeAction {}

    /// Leave this backend status to the pool for its next start, if it does not run.
    record LeaveStatus(BackendStatuses statuses) implements BridgeAction {}

    /// End the pool's connections to these backends, which are detached: it may hang there.
    ///
    /// @param byForce also end the pool's process that hangs there, if its connection cannot be ended
    record ReleasePool(List<Integer> backends, boolean byForce) implements BridgeAction {}

    /// End the pool's attempts to connect to these backends, which it has detached, and the connections of its worker process
    /// to them. Sessions of clients stay.
    record StopWaiting(List<Integer> backends) implements BridgeAction {}

    /// Have the pool's worker process end its sleep and restart, as pgpool itself does after each failover.
    record WakeWorker() implements BridgeAction {}

    /// End the sessions that the local pool has kept at its former primary.
    record EndSessions(int backend) implements BridgeAction {}

    /// Read the pool's backend status now instead of at the next poll.
    record Look() implements BridgeAction {}

    // To the databases.

    /// A question to databases. Each ends with exactly one event.
    sealed interface Question extends BridgeAction {}

    /// Check whether a backend is alive; ends with [BridgeEvent.Probed].
    record Probe(long token, int backend) implements Question {}

    /// Check whether a backend is alive because another one does not answer; ends with [BridgeEvent.OtherProbed].
    record ProbeOther(long token, int backend) implements Question {}

    /// Check once more whether a backend is dead, because the evidence is old; ends with [BridgeEvent.ProbedAgain].
    record ProbeAgain(long token, int backend) implements Question {}

    /// Ask these backends for their roles; ends with [BridgeEvent.Surveyed].
    record Survey(long token, List<Integer> backends) implements Question {}

    /// Find out what these backends are to this primary; ends with [BridgeEvent.FollowingSeen].
    record AskFollowing(long token, int primary, List<Integer> backends) implements Question {}

    /// Find out whether all of these standbys follow the same one of these detached backends; ends with
    /// [BridgeEvent.FollowedFound].
    record FindFollowed(long token, List<Integer> standbys, List<Integer> detached)
            implements Question {}

    /// Find out which of these standbys has received most of the write-ahead log; ends with [BridgeEvent.FurthestFound].
    record FindFurthest(long token, List<Integer> standbys) implements Question {}

    // To the operator's commands.

    /// Run the operator's command; ends with [BridgeEvent.HookEnded].
    record RunHook(long token, HookCall call) implements BridgeAction {}

    // To managed replication.

    /// Have replication carry out or record a change; ends with [BridgeEvent.HookEnded], after [BridgeEvent.Promoted] if there
    /// is a new primary.
    record Prepare(long token, BackendChange change) implements BridgeAction {}

    // To operators.

    /// Answer a waiting caller.
    record Answer(long visitor, boolean done, String text) implements BridgeAction {}

    /// Write a message to the log and the history.
    record Tell(NoticeLevel level, String text) implements BridgeAction {}
}
