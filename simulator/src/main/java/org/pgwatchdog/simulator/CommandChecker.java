package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.core.cluster.PendingFailovers;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;

/// Checks that each failover command runs only once per event. Also knows which promotions must never be needless:
/// those that a majority decided under a leader that can know the current primary ([PrimaryWitnesses]).
///
/// A command may run again if it promoted nothing because its candidate had died, since the next leader sees no effect
/// of it. A second run is also accepted if the first one had no effect yet and its process is gone or cut off from the
/// next leader. No protocol can prevent that: another host cannot see what a command left behind is doing, and the next
/// leader waits for its effect only for [PendingFailovers#RESUME_PATIENCE].
///
/// If the settings let a leader without a quorum decide, a second run is accepted when another event has changed the
/// primary since the first run: the two sides of a cut have then undone each other's work.
///
/// Without leases, two more cases are accepted:
///
/// - A second run by a leader that was frozen or cut off and has led since before another leader ran the command,
///   because it cannot know of that run. With leases this is accepted only if it was cut off while it waited for an
///   earlier leader's work to take effect: its bridge already has the order.
/// - A second run by a leader that was cut off when the first one ended and therefore never heard of its end. Nobody
///   repeats that message: only with leases do messages about the backends name the work in progress.
final class CommandChecker {
    private final SimCluster cluster;
    private final TreeMap<String, List<Run>> runs = new TreeMap<>();
    private final TreeSet<String> promised = new TreeSet<>();
    private final PrimaryWitnesses witnesses;
    private String promotedBy = "";

    CommandChecker(SimCluster cluster, PrimaryWitnesses witnesses) {
        this.cluster = cluster;
        this.witnesses = witnesses;
    }

    private static final class Run {
        final NodeLife life;
        final List<NodeLife> cluster;
        final long begun;
        final Set<NodeLife> told = new LinkedHashSet<>();
        boolean worked;
        boolean over;

        Run(NodeLife life, List<NodeLife> cluster, long begun) {
            this.life = life;
            this.begun = begun;
            this.cluster = cluster;
        }
    }

    /// Records a decided event. No promise applies to events that an operator ordered or that the settings allow
    /// without quorum or consensus, because both sides of a cut may decide those.
    void decided(NodeLife life, FailoverOperation operation) {
        WatchdogConfig.Failover rules = life.config.failover();
        boolean byMajority =
                rules.whenQuorumExists()
                        && rules.requireConsensus()
                        && !rules.allowMultipleRequests()
                        && !operation.request().has(FailoverRequest.CONFIRMED);
        if (byMajority && witnesses.areWith(life)) {
            promised.add(operation.id().toString());
        }
    }

    /// Whether the command of this event, begun at that time, must not promote needlessly.
    boolean isPromised(DatabaseEventId id, long begun) {
        return promised.contains(id.toString()) && !witnesses.areTooLate(begun);
    }

    /// Records the start of a command that will promote a backend.
    ///
    /// @param patience how long the process had to wait for another leader's work; zero for an event of its own
    void begins(NodeLife life, FailoverOperation operation, Duration patience) {
        String id = operation.id().toString();
        List<Run> known = runs.computeIfAbsent(id, _ -> new ArrayList<>());
        for (Run earlier : known) {
            boolean lost =
                    !earlier.life.isCurrent()
                            || (earlier.life != life
                                    && patience.equals(PendingFailovers.RESUME_PATIENCE));
            boolean hadOrder = !cluster.plan.leased() || !patience.isZero();
            boolean unaware =
                    hadOrder && earlier.life != life && witnesses.ledAt(life, earlier.begun);
            boolean untold = !cluster.plan.leased() && earlier.over && !earlier.told.contains(life);
            boolean undone = !life.config.failover().whenQuorumExists() && !promotedBy.equals(id);
            boolean done = earlier.worked && !untold && !undone;
            if (!unaware && (done || (!earlier.over && !lost))) {
                throw Violation.safety(
                        "n%d runs the command of %s again, though that of n%d %s"
                                .formatted(
                                        life.host.id(),
                                        operation,
                                        earlier.life.host.id(),
                                        earlier.worked ? "has worked" : "is at it"));
            }
        }
        known.add(new Run(life, witnesses.following(life), cluster.timeline.now()));
    }

    /// Records the end of a process's command, even if the process does not learn of it.
    void ended(NodeLife life, DatabaseEventId id) {
        for (Run run : runs.getOrDefault(id.toString(), List.of())) {
            run.over |= run.life == life;
        }
    }

    /// Records that a process hears from a leader that the leader's work has ended.
    void heardEnd(NodeLife life, NodeId leader) {
        for (List<Run> known : runs.values()) {
            known.stream()
                    .filter(run -> run.over && run.life.host.id() == leader.value())
                    .forEach(run -> run.told.add(life));
        }
    }

    /// Records a new primary. The nodes in the cluster of its maker know about it.
    void promoted(NodeLife life, DatabaseEventId id) {
        promotedBy = id.toString();
        List<NodeLife> present = new ArrayList<>();
        for (Run run : runs.getOrDefault(id.toString(), List.of())) {
            if (run.life == life) {
                run.worked = true;
                present.addAll(run.cluster);
            }
        }
        witnesses.promoted(present);
    }
}
