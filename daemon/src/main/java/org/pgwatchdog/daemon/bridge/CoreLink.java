package org.pgwatchdog.daemon.bridge;

import java.util.List;
import java.util.function.Predicate;
import org.pgwatchdog.bridge.pool.ClusterLink;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.IpcRequest;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.daemon.status.HistoryEntry;

/// Connects the bridge to this node's core.
///
/// @param withdrawn is offered each request first, and returns true if it has withdrawn it
record CoreLink(
        BridgedPool.Node node, BackendStatusCache ledger, Predicate<FailoverRequest> withdrawn)
        implements ClusterLink {
    /// The client number of the bridge in requests to the core. The reply is ignored.
    private static final long NO_CLIENT = -1;

    @Override
    public boolean offer(Event event) {
        switch (event) {
            case Event.BackendsReported(var statuses, var quarantined) -> {
                ledger.note(statuses);
                ledger.quarantined(quarantined);
            }
            case Event.FailoverEnded(_, var result, _) -> result.ifPresent(ledger::note);
            case Event.FailoverWanted(_, var request, _) when withdrawn.test(request) -> {
                return true;
            }
            default -> {
                // Other events do not change the displayed data.
            }
        }
        return node.core().test(event);
    }

    @Override
    public void lockStandbys(boolean acquire) {
        ClusterCommand command =
                new ClusterCommand(
                        ClusterCommand.APPLY_LOCK_ON_STANDBY,
                        List.of(
                                new ClusterCommand.Argument("StandbyLockType", "1"),
                                new ClusterCommand.Argument(
                                        "LockingOperation", acquire ? "acquire" : "release")));
        var _ =
                node.core()
                        .test(new Event.IpcRequested(NO_CLIENT, new IpcRequest.Command(command)));
    }

    @Override
    public void commandsRan(DatabaseEventId id) {
        node.commandsRan().accept(id);
    }

    @Override
    public void tell(NoticeLevel level, String text) {
        node.notices().tell(HistoryEntry.BRIDGE, level, text);
    }
}
