package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.core.cluster.PendingFailovers;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.WatchdogConfig;

/// Checks that each database event was decided by the rules (protocol v4, 12.3). It judges from outside: which pools
/// asked for it and when, and what the deciding node knew of its cluster.
final class DatabaseChecker {
    /// How long a request may wait in buffers and queues before it is decided, in addition to the lifetime of a vote.
    private static final Duration TRANSPORT_MAX = Duration.ofSeconds(10);

    /// The number of failover requests that are kept to judge decisions.
    private static final int REQUESTS_KEPT = 4096;

    private final SimCluster cluster;
    private final TreeMap<String, Long> begunAt = new TreeMap<>();
    private final List<Request> requests = new ArrayList<>();
    private final TreeMap<String, FailoverOperation> decided = new TreeMap<>();
    private final TreeSet<String> announced = new TreeSet<>();
    private final TreeMap<String, Work> underWay = new TreeMap<>();
    final PrimaryWitnesses witnesses;
    final CommandChecker commands;

    DatabaseChecker(SimCluster cluster) {
        this.cluster = cluster;
        this.witnesses = new PrimaryWitnesses(cluster);
        this.commands = new CommandChecker(cluster, witnesses);
    }

    private record Request(int host, String what, long at) {}

    /// @param life the process that works on the event; it changes when another leader takes the event over
    private record Work(NodeLife life, String what) {}

    /// Records that a host's pool asks for a failover.
    void requested(SimHost host, FailoverRequest request) {
        requests.add(new Request(host.id(), what(request), cluster.timeline.now()));
        if (requests.size() > REQUESTS_KEPT) {
            requests.removeFirst();
        }
    }

    /// Checks an event that a core announces to other nodes. With leases the announcement precedes the order to its own
    /// bridge, and a successor's bridge may be the first to get the order.
    void announced(NodeLife life, FailoverOperation operation) {
        String id = operation.id().toString();
        boolean first = !decided.containsKey(id) && announced.add(id);
        if (first && life.snapshot().leader().filter(life.snapshot().local()::equals).isPresent()) {
            requireRules(life, operation);
        }
    }

    /// Checks an event that a core orders its bridge to carry out.
    ///
    /// @param resumed whether the bridge must first look for another leader's work. That is the case if the event was
    /// begun before under the same id or, without a quorum, if an event that may have ended is wanted again.
    void decided(NodeLife life, FailoverOperation operation, boolean resumed) {
        String id = operation.id().toString();
        FailoverOperation known = decided.putIfAbsent(id, operation);
        if (known != null && !resumed) {
            throw failure(life, operation, "decides twice");
        }
        if (known != null && !known.equals(operation)) {
            throw failure(life, operation, "changes " + known);
        }
        requireOnce(life, operation);
        boolean isNew = known == null && !announced.contains(id);
        // A leader that is alone with a witness store has had nobody to announce it to.
        boolean heard = !cluster.witnessStore.isOn();
        if (isNew && resumed && heard && life.snapshot().quorum().permitsEscalation()) {
            throw failure(life, operation, "resumes what nobody began");
        }
        if (isNew) {
            requireRules(life, operation);
        }
        if (isNew || !resumed) {
            commands.decided(life, operation);
        }
        underWay.put(id, new Work(life, what(operation.request())));
    }

    private void requireOnce(NodeLife life, FailoverOperation operation) {
        String what = what(operation.request());
        String id = operation.id().toString();
        for (var entry : underWay.entrySet()) {
            boolean same = entry.getValue().what().equals(what) && entry.getValue().life() == life;
            if (same && !entry.getKey().equals(id)) {
                throw failure(life, operation, "does what event " + entry.getKey() + " is doing");
            }
        }
    }

    /// A leader that has only the witness store announces a failover to nobody, so only its notice shows when it has begun.
    void noteBeginning(Effect effect) {
        if (effect instanceof Effect.Notice notice
                && notice.code() == NoticeCode.FAILOVER_STARTED
                && cluster.witnessStore.isOn()) {
            begunAt.putIfAbsent(notice.text(), cluster.timeline.now());
        }
    }

    /// The votes must have been sufficient when the failover began.
    private Duration sinceBeginning(FailoverOperation operation) {
        long now = cluster.timeline.now();
        return Duration.ofNanos(
                begunAt.entrySet().stream()
                        .filter(notice -> notice.getKey().contains(operation.id().toString()))
                        .mapToLong(notice -> now - notice.getValue())
                        .max()
                        .orElse(0));
    }

    private void requireRules(NodeLife life, FailoverOperation operation) {
        WatchdogConfig.Failover rules = life.config.failover();
        if (!rules.whenQuorumExists() || operation.request().has(FailoverRequest.CONFIRMED)) {
            return;
        }
        ClusterSnapshot known = life.snapshot();
        if (!known.quorum().permitsEscalation()) {
            throw failure(life, operation, "decides with " + known.quorum());
        }
        if (rules.requireConsensus()) {
            int needed =
                    ClusterPlan.majorityOf(known.memberRemoteCount() + 1, life.config.halfVotes());
            // The store's vote may be as old as that of a node.
            if (cluster.witnessStore.hasBacked(
                    life.host, PendingFailovers.DECISION_AGE_MAX.plus(sinceBeginning(operation)))) {
                needed--;
            }
            int there = votes(life, operation, rules.allowMultipleRequests());
            if (there < needed) {
                throw failure(
                        life,
                        operation,
                        "decides with "
                                + there
                                + " of "
                                + needed
                                + " votes; the other nodes reach the backend");
            }
        }
    }

    private int votes(NodeLife life, FailoverOperation operation, boolean everyRequestCounts) {
        FailoverRequest request = operation.request();
        Duration waited = cluster.plan.leased() ? PendingFailovers.DECISION_AGE_MAX : Duration.ZERO;
        Duration window = life.config.failover().voteLifetime().plus(waited).plus(TRANSPORT_MAX);
        long since = cluster.timeline.now() - window.plus(sinceBeginning(operation)).toNanos();
        TreeSet<Integer> voters = new TreeSet<>();
        int count = 0;
        for (Request each : requests) {
            if (each.at() >= since && each.what().equals(what(request))) {
                voters.add(each.host());
                count++;
            }
        }
        return everyRequestCounts ? count : voters.size();
    }

    /// Handles an event of a core, which may report the end of work by its bridge or by a leader.
    void happened(NodeLife life, Event event) {
        if (event instanceof Event.FailoverEnded(var id, var result, _)) {
            underWay.remove(id.toString());
            result.ifPresent(book -> witnesses.wrote(life, book));
        } else if (event instanceof Event.MessageReceived(var leader, _, var message)
                && message.type() == PeerMessageType.FAILOVER_END) {
            commands.heardEnd(life, leader);
        }
    }

    /// Handles the end of a process or of its leadership.
    void dismissed(NodeLife life) {
        underWay.values().removeIf(work -> work.life() == life);
    }

    private static String what(FailoverRequest request) {
        return request.kind()
                + (request.has(FailoverRequest.PROMOTE) ? " for promotion " : " ")
                + new TreeSet<>(request.backendIds());
    }

    private static Violation failure(NodeLife life, FailoverOperation operation, String text) {
        return Violation.safety("n%d %s: %s".formatted(life.host.id(), text, operation));
    }
}
