package org.pgwatchdog.replication;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Succession;

/// Runs the leader's failovers in turn, whether a vote, an operator or the [VacancyWatch] has begun them, and remembers how the last one
/// has ended. Thread-safe. Blocks, with a limit.
final class Failovers {
    /// How long the cluster's failover waits for a standby that is safe to promote. Afterwards the cluster has no primary, and
    /// the leader goes on trying.
    private static final Duration FAILOVER = Duration.ofSeconds(25);

    private final ClusterServers databases;
    private final Cluster cluster;
    private final SlowServers slowServers;
    private final FailoverTurns turns = new FailoverTurns();
    private volatile int lost = -1;
    private volatile String obstacle = "";

    /// The last failover, if it was the cluster's own and has found no successor.
    private volatile @Nullable Failover unsuccessful;

    /// The primary that this leader has last seen running, until a failover promotes a server.
    private volatile @Nullable Sighting sighting;

    /// @param term the term in which this node held the lease before it asked the server
    private record Sighting(int backend, long term) {}

    Failovers(ClusterServers databases, Cluster cluster, SlowServers slowServers) {
        this.databases = databases;
        this.cluster = cluster;
        this.slowServers = slowServers;
    }

    boolean isRunning() {
        return turns.isTaken();
    }

    /// The primary for which this leader has found no successor yet; negative if there is none.
    int lost() {
        return lost;
    }

    /// Why the last failover has promoted no standby; empty if it has.
    String obstacle() {
        return obstacle;
    }

    /// Forgets the last failover, because there is a primary or another node leads.
    void forget() {
        lost = -1;
        obstacle = "";
    }

    /// Notes that the cluster's primary is running.
    ///
    /// @param term see [Cluster#leaseTerm]
    void primaryRuns(int backend, long term) {
        forget();
        sighting = term > 0 ? new Sighting(backend, term) : null;
    }

    /// Notes that an operator may choose another primary.
    void maintenanceIsOn() {
        sighting = null;
    }

    /// Only the leader promotes, so the primary that it has seen remains the last one for as long as its term lasts.
    private boolean isUnreplaced(int backend) {
        return new Sighting(backend, cluster.leaseTerm()).equals(sighting);
    }

    /// Notes that the lost server is back. Another leader may have promoted it since.
    void lostServerIsBack() {
        lost = -1;
    }

    /// The cluster's own failover, which precedes the change of the backend status.
    Reply afterVote(int old, int successor, boolean planned) {
        Failover failover = create(old, successor, false, false);
        Reply reply = run(planned ? failover.planned() : failover.inAHurry(), old, FAILOVER);
        unsuccessful = reply.succeeded() ? null : failover;
        return reply;
    }

    /// An operator's failover, which lasts while it makes progress. Another request can take its turn between two attempts.
    Reply replace(Request.ReplacePrimary request) {
        int old = request.primary() < 0 ? beingReplaced() : request.primary();
        Failover failover = create(old, request.successor(), request.acceptsLoss(), true);
        if (request.keepsWalOfVoters()) {
            failover.keepsWalOfVoters();
        }
        Reply reply;
        do {
            reply = run(failover, old, FAILOVER);
        } while (failover.onlyNeedsTime() && !Thread.currentThread().isInterrupted());
        return reply;
    }

    /// The primary that the cluster is replacing, or has found no successor for; negative if there is none. Until the cluster's own failover
    /// has ended, that server would be terminated if it were promoted again.
    private int beingReplaced() {
        return cluster.isReplacingPrimary() ? cluster.view().primary() : lost;
    }

    /// Creates a failover for a cluster without a primary. It takes over the findings of the cluster's own one.
    Failover forVacancy(int preferred) {
        Failover failover = create(lost, preferred, false, true);
        failover.knowsLastPrimary(backend -> backend == preferred && isUnreplaced(backend));
        Failover earlier = unsuccessful;
        if (lost >= 0 && earlier != null) {
            failover.continueAfter(earlier);
        }
        return failover;
    }

    private Failover create(int old, int successor, boolean forced, boolean mayAttach) {
        Succession.Wish wish = new Succession.Wish(old, successor, forced, databases.lastPrimary());
        return new Failover(databases, cluster, turns, wish, mayAttach);
    }

    /// Makes one attempt when it is this failover's turn.
    Reply run(Failover failover, int old, Duration limit) {
        return turns.take(failover.mayAttach(), () -> runInTurn(failover, old, limit));
    }

    private Reply runInTurn(Failover failover, int old, Duration limit) {
        Report former = databases.lastPrimary();
        unsuccessful = null;
        Reply reply = failover.run(limit);
        if (failover.hasPromoted()) {
            sighting = null;
        }
        if (failover.isOvertaken()) {
            return reply;
        }
        lost = reply.succeeded() ? -1 : old;
        obstacle = reply.failure().toString();
        if (reply.succeeded()) {
            cluster.promoted(reply.report().backend());
            slowServers.replaced(old);
            if (!former.details().logicalSlots().isEmpty()) {
                LogicalSlots.lost(databases.look(reply.report().backend()), former)
                        .ifPresent(text -> cluster.tell(true, text));
            }
        }
        return reply;
    }
}
