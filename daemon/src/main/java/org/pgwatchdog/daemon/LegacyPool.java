package org.pgwatchdog.daemon;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.legacy.LegacyEffect;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.core.legacy.message.InterlockLock;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.PoolRole;
import org.pgwatchdog.daemon.bridge.LocalPool;
import org.pgwatchdog.daemon.status.NoticeLog;

/// Carries out what the legacy core orders for the local pgpool. Each node changes its own pgpool, under the interlock,
/// and one of them runs the operator's commands (protocol v3, chapter 9). Thread-safe, never blocks.
final class LegacyPool {
    private static final String CODE = "BRIDGE";

    private final LocalPool pool;
    private final boolean bridged;
    private final NoticeLog notices;
    private final Consumer<LegacyEvent> core;
    private final ArrayDeque<LegacyEffect.CarryOut> commanding = new ArrayDeque<>();

    /// @param bridged false with `bridge_mode = 'off'`: backend events are only reported, not carried out
    /// @param core receives the results
    LegacyPool(LocalPool pool, boolean bridged, NoticeLog notices, Consumer<LegacyEvent> core) {
        this.pool = pool;
        this.bridged = bridged;
        this.notices = notices;
        this.core = core;
    }

    /// Reports the leader role at once: with this protocol each pgpool decides for itself, and no backend status comes
    /// from other nodes.
    void start() {
        pool.roleChanged(PoolRole.LEADER, Optional.empty());
    }

    void carryOut(LegacyEffect.CarryOut wanted) {
        FailoverOperation operation = wanted.operation();
        if (!bridged) {
            notices.tell(
                    CODE,
                    NoticeLevel.WARN,
                    operation.request().kind()
                            + " of backends "
                            + operation.request().backendIds()
                            + " is not executed on this node, because bridge_mode is 'off'");
            wanted.commands().forEach(lock -> done(operation.id(), lock));
            core.accept(
                    new LegacyEvent.Shared(
                            new Event.FailoverEnded(
                                    operation.id(),
                                    Optional.empty(),
                                    "the bridge is off on this node")));
            return;
        }
        if (wanted.commands().isEmpty()) {
            pool.followFailover(operation);
        } else {
            synchronized (this) {
                commanding.addLast(wanted);
            }
            pool.runFailover(operation, Optional.empty());
        }
    }

    /// Reports that the operator's commands for this event have run.
    void commandsRan(DatabaseEventId id) {
        Optional<LegacyEffect.CarryOut> wanted;
        synchronized (this) {
            wanted = commanding.stream().filter(one -> one.operation().id().equals(id)).findFirst();
            wanted.ifPresent(commanding::remove);
        }
        wanted.ifPresent(one -> one.commands().forEach(lock -> done(id, lock)));
    }

    /// Handles the end of an event: commands that never ran are no longer expected.
    void ended(DatabaseEventId id) {
        synchronized (this) {
            commanding.removeIf(one -> one.operation().id().equals(id));
        }
    }

    private void done(DatabaseEventId id, InterlockLock lock) {
        core.accept(new LegacyEvent.CommandDone(id, lock));
    }
}
