package org.pgwatchdog.simulator;

import java.time.Duration;

/// Checks that a new cluster raises the address soon after a majority of its nodes runs. Its nodes have never voted,
/// but cannot know that for sure.
final class FirstAddress {
    /// Maximum delay between the starts of the nodes; long enough for the first one to lead alone for a while.
    static final Duration START_SPREAD = Duration.ofSeconds(40);

    /// Time limit after a majority runs. Natives take one second.
    private static final Duration WITHIN = Duration.ofSeconds(2);

    private final SimCluster cluster;
    private boolean awaited;
    private long majoritySince = -1;

    FirstAddress(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Deletes all votes and starts to wait for the address. Not for a cluster of one node, which waits for others as
    /// natives do; that takes 14 s.
    void begin() {
        awaited = cluster.hosts.size() > 1;
        cluster.vipConduct(VipConduct.QUICK);
        cluster.hosts.forEach(host -> cluster.votes(host).forget());
    }

    void check() {
        if (!awaited) {
            return;
        }
        long now = cluster.timeline.now();
        if (!cluster.segment.holders().isEmpty()) {
            awaited = false;
            cluster.trace.note(
                    "", "first address after " + (now - majoritySince) / 1_000_000 + " ms");
            return;
        }
        long running = cluster.hosts.stream().filter(SimHost::running).count();
        if (majoritySince < 0 && running > cluster.plan.standbysNeeded()) {
            majoritySince = now;
        }
        if (majoritySince >= 0 && now - majoritySince > WITHIN.toNanos()) {
            throw Violation.liveness(
                    "a majority of new nodes runs for "
                            + WITHIN.toSeconds()
                            + " s, and none holds the address: "
                            + FinalChecker.states(cluster));
        }
    }
}
