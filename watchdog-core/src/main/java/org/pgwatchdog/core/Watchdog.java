package org.pgwatchdog.core;

import java.util.List;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.machine.Machine;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.rules.SafetyRules;

/// The core of one node. Deterministic; not thread-safe; does no I/O. The first event must be
/// [Event.Started] or [Event.Resumed].
public final class Watchdog implements StepwiseCore<Event, Effect> {
    private final ClusterState cluster;
    private final Machine machine;

    /// Creates a node that has not started yet.
    ///
    /// @param config the validated configuration
    /// @param firstCommandId where this node's command ids start; a large random number, so that native nodes
    ///     do not take our packets for replies (protocol v4, 6.2)
    public Watchdog(WatchdogConfig config, int firstCommandId) {
        this(config, firstCommandId, new VoterMemory.Unknown("the record was not stored"));
    }

    /// Creates a node that has not started yet and may have voted in an earlier run.
    ///
    /// @param memory what the last [Effect.PersistVote] stored
    public Watchdog(WatchdogConfig config, int firstCommandId, VoterMemory memory) {
        this(config, firstCommandId, memory, SafetyRules.STANDARD);
    }

    /// Creates a node with other safety rules, for the simulator: its checkers must notice each broken rule.
    public Watchdog(
            WatchdogConfig config, int firstCommandId, VoterMemory memory, SafetyRules rules) {
        cluster = new ClusterState(config, firstCommandId, rules);
        machine = new Machine(cluster, memory);
    }

    @Override
    public List<Effect> step(MonotonicTime now, Event event) {
        cluster.advance(now);
        machine.handle(event);
        return cluster.out().take();
    }

    @Override
    public MonotonicTime deadline() {
        return machine.deadline();
    }

    /// What this node knows at `now`.
    public ClusterSnapshot snapshot(MonotonicTime now) {
        return cluster.snapshot(now);
    }

    /// Whether this node, or a leader that runs pgwatchdog, is carrying out a failover.
    public boolean isFailoverRunning() {
        return cluster.pendingFailovers().isAnyOpen();
    }

    /// The highest election term that this node has stored or heard of.
    public long highestTerm() {
        return cluster.voter().known();
    }

    /// Until when a promise to another node keeps this one from becoming the leader; zero if none does.
    public MonotonicTime promisedUntil() {
        return cluster.voter().boundUntil(cluster.localId());
    }
}
