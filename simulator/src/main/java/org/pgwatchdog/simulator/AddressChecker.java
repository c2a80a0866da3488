package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.Arrays;

/// Checks at every moment which hosts hold the virtual IP.
///
/// The native election is not a consensus protocol: two nodes may hold the address, but not for longer than
/// [AddressBounds] allows. Some holders are not counted: hosts whose process is dead or frozen (it cannot release the
/// address; the kernel lease and the guard are tested elsewhere), and hosts whose release is in progress or has just
/// failed. In a paused cluster a leader may keep the address without a majority; natives do not know of the pause and
/// may raise it too.
final class AddressChecker {
    private static final long NOT = -1;

    private final SimCluster cluster;
    private final boolean besideNatives;
    private final long[] aloneSince;
    private final long[] aloneAndWatchingSince;
    private final long[] notLeadingSince;
    private long twoSince = NOT;
    private long longestOverlap;

    AddressChecker(SimCluster cluster) {
        this.cluster = cluster;
        this.besideNatives = cluster.plan.hasNatives();
        this.aloneSince = new long[cluster.plan.nodes()];
        this.aloneAndWatchingSince = new long[cluster.plan.nodes()];
        this.notLeadingSince = new long[cluster.plan.nodes()];
        Arrays.fill(aloneSince, NOT);
        Arrays.fill(aloneAndWatchingSince, NOT);
        Arrays.fill(notLeadingSince, NOT);
    }

    void check() {
        AddressBounds bounds = cluster.configFiles.bounds();
        int holders = 0;
        for (SimHost host : cluster.hosts) {
            int id = host.id();
            NodeLife life = host.running() ? host.life().orElse(null) : null;
            if (life == null || !cluster.segment.holds(host) || life.escalation.releasing()) {
                aloneSince[id] = NOT;
                aloneAndWatchingSince[id] = NOT;
                notLeadingSince[id] = NOT;
                continue;
            }
            boolean paused = life.snapshot().paused();
            holders += paused && besideNatives ? 0 : 1;
            checkAlone(life, !paused && isAlone(host), bounds);
            boolean unasked =
                    !host.leads()
                            && !cluster.agreedOverlap.isHandingOver(host)
                            && !cluster.leftAddresses.isUnguarded(host);
            notLeadingSince[id] = since(notLeadingSince[id], unasked);
            if (isTooLong(notLeadingSince[id], bounds.notLeading())) {
                throw tooLong("n" + id + " holds it, not leading", bounds.notLeading());
            }
        }
        twoSince = since(twoSince, holders > 1);
        if (twoSince != NOT) {
            longestOverlap = Math.max(longestOverlap, cluster.timeline.now() - twoSince);
        }
        if (cluster.configFiles.fixedMembership() && isTooLong(twoSince, bounds.splitBrain())) {
            throw tooLong(holders + " nodes hold it", bounds.splitBrain());
        }
    }

    /// Checks a leader without a majority. The shorter limit applies only from the moment when its life check watches
    /// all nodes, which begins with each node's first heartbeat. Until then the longer limit of the beacons applies.
    private void checkAlone(NodeLife life, boolean alone, AddressBounds bounds) {
        int id = life.host.id();
        aloneSince[id] = since(aloneSince[id], alone);
        aloneAndWatchingSince[id] =
                since(aloneAndWatchingSince[id], alone && life.heartbeats.watchesAll());
        boolean watched = isTooLong(aloneAndWatchingSince[id], bounds.alone());
        if (watched || isTooLong(aloneSince[id], bounds.aloneUnwatched())) {
            throw tooLong(
                    "n" + id + " holds it without a majority",
                    watched ? bounds.alone() : bounds.aloneUnwatched());
        }
    }

    /// The longest time for which two live processes held the address.
    Duration longestOverlap() {
        return Duration.ofNanos(longestOverlap);
    }

    private long since(long old, boolean holds) {
        if (!holds) {
            return NOT;
        }
        return old == NOT ? cluster.timeline.now() : old;
    }

    private boolean isTooLong(long since, Duration most) {
        return since != NOT && cluster.timeline.now() - since > most.toNanos();
    }

    private static Violation tooLong(String what, Duration most) {
        return Violation.safety(
                "the address: %s for more than %s"
                        .formatted(what, most.toMillis() / 1000.0 + " s"));
    }

    private boolean isAlone(SimHost host) {
        if (!cluster.configFiles.fixedMembership()) {
            return false;
        }
        int store = cluster.witnessStore.isReachedBy(host) ? 1 : 0;
        int needed =
                cluster.storedVoters > 0 ? cluster.storedVoters / 2 : cluster.plan.standbysNeeded();
        return cluster.peersOf(host) + store < needed;
    }
}
