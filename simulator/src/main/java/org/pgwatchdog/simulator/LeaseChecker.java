package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.WatchdogState;

/// Checks leases and terms at every moment: two nodes never hold a lease at the same time, two hosts with live
/// processes never hold the address unless they agreed on it ([AgreedOverlap]), and no term has two elected leaders.
/// Among nodes with leases these states are impossible, so no duration is tolerated.
///
/// The checks are off where two majorities need not have a common member: with half votes among an even number of
/// nodes, or with shrinking membership. They are also off with natives, which have no leases; [AddressChecker] checks
/// those.
final class LeaseChecker {
    private final SimCluster cluster;
    private final boolean sound;
    private final TreeMap<Long, Integer> elected = new TreeMap<>();
    private final long[] lastTerm;

    LeaseChecker(SimCluster cluster) {
        ClusterPlan plan = cluster.plan;
        this.cluster = cluster;
        boolean majoritiesMeet = !plan.halfVotes() || plan.nodes() % 2 == 1;
        this.sound =
                plan.leased() && plan.fixedMembership() && majoritiesMeet && !plan.hasNatives();
        this.lastTerm = new long[plan.nodes()];
    }

    void check() {
        if (!isSound()) {
            return;
        }
        int leases = 0;
        int addresses = 0;
        for (SimHost host : cluster.hosts) {
            NodeLife life = host.life().orElse(null);
            if (life != null) {
                leases += life.snapshot().leaseRemaining().isPresent() ? 1 : 0;
            } else if (cluster.leftAddresses.holdsLease(host)) {
                leases++;
            }
            addresses += answers(host) ? 1 : 0;
        }
        // Snapshots are from each node's last step; a lease may have ended since.
        if (leases > 1 && hosts(this::holdsLease).size() > 1) {
            throw Violation.safety(
                    "the lease: " + hosts(this::holdsLease) + " hold it at once: " + leases());
        }
        if (addresses > 1 && !cluster.agreedOverlap.permits(hosts(this::answers))) {
            throw Violation.safety("the address: " + hosts(this::answers) + " hold it at once");
        }
    }

    /// Each lease that is held, to compare with the promises of the other nodes.
    private String leases() {
        return cluster.hosts.stream()
                .filter(host -> host.life().isPresent() && holdsLease(host))
                .map(host -> {
                    ClusterSnapshot seen = host.life().orElseThrow().snapshot();
                    return "n%d in term %d for %d ms more"
                            .formatted(
                                    host.id(),
                                    seen.term(),
                                    seen.leaseRemaining().map(Duration::toMillis).orElse(0L));
                })
                .collect(Collectors.joining(", "));
    }

    private boolean isSound() {
        return sound && cluster.configFiles.fixedMembership();
    }

    private boolean holdsLease(SimHost host) {
        return host.life()
                .map(NodeLife::holdsLease)
                .orElseGet(() -> cluster.leftAddresses.holdsLease(host));
    }

    /// The address on a host whose process is dead counts if no guard drops it.
    private boolean answers(SimHost host) {
        return (cluster.guardsDieToo
                        || host.life().isPresent()
                        || cluster.leftAddresses.isUnguarded(host))
                && cluster.segment.holds(host);
    }

    private List<SimHost> hosts(Predicate<SimHost> which) {
        return cluster.hosts.stream().filter(which).toList();
    }

    /// Checks that the elected leader, whose snapshot is `after`, steps down when it hears of a leader with a higher
    /// term.
    private void requireGivingWay(SimHost host, Event event, ClusterSnapshot after) {
        if (!(event instanceof Event.MessageReceived(var from, _, var message))) {
            return;
        }
        boolean known =
                after.node(from.value())
                        .map(node -> node.state() == WatchdogState.LEADER)
                        .orElse(false);
        long term = electedTerm(message);
        if (known && after.term() < term) {
            throw Violation.safety(
                    "n%d stays the leader of term %d though n%s leads in term %d"
                            .formatted(host.id(), after.term(), from, term));
        }
    }

    private static long electedTerm(PeerMessage message) {
        Optional<PeerExtension> extension =
                switch (message) {
                    case PeerMessage.IAmLeader beacon -> beacon.extension();
                    case PeerMessage.NodeInformation(var info)
                            when info.state() == WatchdogState.LEADER ->
                            info.extension();
                    default -> Optional.empty();
                };
        return extension
                .flatMap(PeerExtension::lease)
                .filter(LeaseStanding::elected)
                .map(LeaseStanding::claim)
                .orElse(0L);
    }

    /// Handles one step of a node.
    void stepped(SimHost host, Event event, ClusterSnapshot after) {
        boolean leads = after.leader().filter(after.local()::equals).isPresent();
        if (!isSound() || cluster.maySplit || !leads || after.term() == 0) {
            return;
        }
        requireGivingWay(host, event, after);
        int id = host.id();
        Integer other = elected.putIfAbsent(after.term(), id);
        if (other != null && other != id && !cluster.votesWereLost()) {
            throw Violation.safety(
                    "n%d and n%d are both elected in term %d".formatted(other, id, after.term()));
        }
        if (after.term() < lastTerm[id] && !cluster.votesWereLost()) {
            throw Violation.safety(
                    "n%d leads in term %d after %d".formatted(id, after.term(), lastTerm[id]));
        }
        lastTerm[id] = after.term();
        if (elected.size() > SimVoteStore.VOTES_KEPT) {
            elected.pollFirstEntry();
        }
    }
}
