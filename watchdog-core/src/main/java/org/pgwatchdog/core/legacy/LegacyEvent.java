package org.pgwatchdog.core.legacy;

import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.legacy.message.InterlockLock;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.model.DatabaseEventId;

/// Everything that may happen to one legacy node's core.
public sealed interface LegacyEvent {
    /// An event that means the same in both generations: `Started`, `LifecheckReported`, `NetworkReported`,
    /// `LocalPgpoolReported`, `OutsideReported`, `EscalationEnded`, `DeescalationEnded`, `BackendsReported`,
    /// `FailoverWanted`, `FailoverStarted`, `FailoverEnded`, `SwitchoverRequested`, `PauseRequested`,
    /// `RecoveryRequested`, `ClientsDrained`, `ShutdownRequested`, `RestartRequested`,
    /// `DeadlineReached`. Others are a bug of the driver.
    record Shared(Event event) implements LegacyEvent {}

    /// A request from a peer with a valid hash. Answered by exactly one [LegacyEffect.Answer] or [LegacyEffect.Close],
    /// mostly within the step.
    ///
    /// @param exchange names the connection; never reused by the driver
    /// @param raced whether the hash belongs to another send time, because of a race in native nodes
    record RequestReceived(long exchange, LegacyMessage request, boolean raced)
            implements LegacyEvent {}

    /// A request that must not be served: its hash is wrong, missing, or was seen before.
    ///
    /// @param source where it came from, for the log
    /// @param why what is wrong with it; empty if a peer only checks whether this node has a key
    record RequestDistrusted(long exchange, LegacyMessage request, String source, String why)
            implements LegacyEvent {}

    /// The answer to a [LegacyEffect.Ask].
    record Answered(long exchange, LegacyMessage answer) implements LegacyEvent {}

    /// A [LegacyEffect.Ask] ended without an answer.
    record AskFailed(long exchange, Failure failure, String detail) implements LegacyEvent {}

    /// A valid heartbeat, newer than the one before. Whether a node is alive is decided by the life check.
    record HeartbeatHeard(String host, int pgpoolPort, LegacyStatus status)
            implements LegacyEvent {}

    /// The answer to [LegacyEffect.ProbeVip].
    ///
    /// @param answered whether a host answers at the virtual IP
    record VipProbed(long ticket, boolean answered) implements LegacyEvent {}

    /// A command of a [LegacyEffect.CarryOut] has run, or there was nothing to run.
    record CommandDone(DatabaseEventId id, InterlockLock lock) implements LegacyEvent {}

    /// How an exchange may fail.
    enum Failure {
        /// The peer's host refused the connection: no process listens there.
        REFUSED,
        /// No connection was established.
        UNREACHABLE,
        /// Connected, but no complete answer came in time.
        SILENT,
        /// The peer closed the connection without an answer, because it rejects the request.
        CLOSED
    }
}
