package org.pgwatchdog.core.cluster;

import static org.pgwatchdog.core.cluster.PrimaryPermits.NONE;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Permits only the primary of the cluster record (docs/development/invariants.md). The core does not store that record, so it asks its
/// driver after each election, whenever another server runs as a primary, and until it knows the result of a failover's write.
public final class RecordedHolder implements HolderRule {
    /// The pause before an open question is repeated.
    private static final Duration RETRY = Duration.ofMillis(250);

    /// How often the leader asks while the cluster has no usable record, or the result of a write is unknown.
    private static final Duration POLL = Duration.ofSeconds(2);

    /// How long a version justifies a permit while a write may have replaced it: the pause between two reads, and the time limit of one.
    private static final Duration UNSETTLED_MAX = Duration.ofSeconds(4);

    /// How long a new leader grants no permit while the record cannot be read. No failover could provide another primary in that state.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ClusterState cluster;
    private final PrimaryPermits permits;
    private final ReportedPrimaries reports;

    /// The running primaries that the record has not accepted.
    private final TreeSet<Integer> rejected = new TreeSet<>();

    /// Whether the driver can read the record at all.
    private boolean readable;

    /// Whether the driver has answered since the election.
    private boolean read;

    /// Whether the leader has lost its lease since the last answer. A write that failed meanwhile can still take effect.
    private boolean outdated;

    private long version = -1;
    private int primary = NONE;
    private MonotonicTime awaitedUntil = MonotonicTime.NEVER;
    private MonotonicTime askFrom = MonotonicTime.ZERO;

    /// When [#version] was last seen after a failover had begun to replace it. That write can take effect at any time, until a later version exists.
    private MonotonicTime unsettledAt = MonotonicTime.NEVER;

    RecordedHolder(ClusterState cluster, PrimaryPermits permits) {
        this.cluster = cluster;
        this.permits = permits;
        this.reports = new ReportedPrimaries(cluster);
    }

    /// Forgets the record, because another leader or an operator may have changed it.
    void forget() {
        rejected.clear();
        read = false;
        version = -1;
        primary = NONE;
        awaitedUntil = MonotonicTime.NEVER;
        askFrom = MonotonicTime.ZERO;
        unsettledAt = MonotonicTime.NEVER;
    }

    /// A leader without a majority cannot read the record, so that time does not count toward its patience.
    void restartWait() {
        outdated = true;
        if (!read) {
            awaitedUntil = MonotonicTime.NEVER;
        }
    }

    private boolean isExpected() {
        return readable && cluster.config().failover().promotesByRecord() && permits.isLimited();
    }

    /// Whether the record decides, or is still awaited. A cluster that stores its members always has one, so it never stops waiting.
    boolean applies() {
        return isExpected()
                && (read
                        ? primary != NONE
                        : cluster.electorate().isStored() || cluster.now().isBefore(awaitedUntil));
    }

    /// Asks the driver if a question is open. Called in each step.
    void askIfNecessary() {
        if (!isExpected()) {
            forget();
            return;
        }
        List<Integer> running = reports.running();
        rejected.retainAll(running);
        boolean isOpen =
                !read
                        || outdated
                        || primary == NONE
                        || isUnsettledFor(POLL)
                        || running.stream().anyMatch(id -> id != primary && !rejected.contains(id));
        if (isOpen && cluster.now().hasReached(askFrom)) {
            awaitedUntil = awaitedUntil.earlierOf(cluster.now().plus(PATIENCE));
            askFrom = cluster.now().plus(applies() ? RETRY : POLL);
            cluster.out().add(new Effect.ReadRecord(cluster.lease().electedTerm(), !read, running));
        }
    }

    private boolean isUnsettledFor(Duration time) {
        return cluster.now().hasReached(unsettledAt.plus(time));
    }

    /// Handles what the driver has read or written.
    public void learned(Event.PrimaryRecorded news) {
        boolean isAnswer = news.term() == cluster.lease().electedTerm() && !awaitedUntil.isNever();
        readable = true;
        read |= isAnswer;
        outdated &= !isAnswer;
        if (news.version() >= version) {
            boolean isUnsettled =
                    news.primary() == Event.PrimaryRecorded.CHANGING
                            || (news.version() == version && !unsettledAt.isNever());
            unsettledAt = isUnsettled ? cluster.now() : MonotonicTime.NEVER;
            version = news.version();
            primary = news.primary();
            rejected.addAll(isAnswer ? news.rejected() : List.of());
            rejected.remove(primary);
        }
        if (!rejected.isEmpty()) {
            cluster.lease().askSoon();
        }
    }

    /// The record can name a successor while its predecessor still has a permit. That permit must end first.
    @Override
    public void chooseHolder(boolean asked) {
        if (!read || permits.holder() == primary) {
            return;
        }
        permits.setHolder(NONE);
        // The status names a primary only after an earlier leader has permitted it, so no other
        // permit of that leader can be left.
        boolean continues = permits.isCertain() && permits.primary() == primary;
        if (asked
                && primary != Event.PrimaryRecorded.CHANGING
                && hasVote(primary)
                && permits.areOwnPermitsOverBut(primary)
                && !permits.mayHaveRival(primary)
                && (continues || permits.isNobodyPermittedBut(primary))) {
            permits.setHolder(primary);
        }
    }

    /// After a forced change, the record names the primary of the lost hosts until a survivor has been chosen. Those hosts may have replaced
    /// that server, and its successor can still have a permit.
    private boolean hasVote(int backend) {
        return !cluster.electorate().isStored()
                || (backend >= 0 && cluster.electorate().votes(new NodeId(backend)));
    }

    @Override
    public boolean isDecidedFor(List<Integer> guarded) {
        return read && (permits.holder() == primary || !guarded.contains(primary));
    }

    @Override
    public boolean isAllowed(int backend) {
        return backend == primary
                && backend == permits.holder()
                && !isUnsettledFor(UNSETTLED_MAX)
                && (backend != permits.replaced() || permits.isStopping());
    }

    @Override
    public boolean mustStop(int backend) {
        return rejected.contains(backend);
    }

    /// Whether the record names another primary than this one.
    boolean excludes(int backend) {
        return read && applies() && backend != primary;
    }
}
