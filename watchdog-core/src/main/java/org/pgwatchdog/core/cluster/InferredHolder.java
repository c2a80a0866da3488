package org.pgwatchdog.core.cluster;

import static org.pgwatchdog.core.cluster.PrimaryPermits.NONE;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;

/// Infers the holder from the backend status and from the timeline IDs that the nodes report. This rule applies wherever no cluster
/// record is available: with failover scripts, built-in watchdogs or asynchronous replication, and before the first record.
final class InferredHolder implements HolderRule {
    /// How long the cluster must be without a primary before the last primary is resumed. For example, A is held back
    /// and B has just been promoted, but the host of B has not reported that yet. Resuming A immediately would create a
    /// second primary.
    private static final Duration VACANCY_MIN = Duration.ofSeconds(3);

    /// How long a resumed backend may take to become the primary again.
    private static final Duration RESUME_MAX = Duration.ofSeconds(60);

    /// The deadline for a resumed backend to become the primary again.
    private MonotonicTime resumesUntil = MonotonicTime.ZERO;

    /// The time since which no node has reported a primary.
    private MonotonicTime vacantSince = MonotonicTime.NEVER;

    private final ClusterState cluster;
    private final PrimaryPermits permits;
    private final ReportedPrimaries reports;

    InferredHolder(ClusterState cluster, PrimaryPermits permits) {
        this.cluster = cluster;
        this.permits = permits;
        this.reports = new ReportedPrimaries(cluster);
    }

    void elected() {
        resumesUntil = MonotonicTime.ZERO;
        vacantSince = MonotonicTime.NEVER;
    }

    @Override
    public void chooseHolder(boolean asked) {
        boolean resuming = permits.replaced() == NONE && cluster.now().isBefore(resumesUntil);
        if (permits.isWithdrawing()
                || (permits.holder() != NONE
                        && (resuming
                                || (permits.holder() != permits.replaced()
                                        && mayWrite(permits.holder()))))) {
            return;
        }
        int primary = permits.primary();
        boolean named =
                permits.isCertain() && permits.replaced() == NONE && reports.runsAsPrimary(primary);
        PrimaryRole latest = reports.latestRunningBesides(permits.replaced());
        if (named && !reports.isOutdated(primary)) {
            if (permits.holder() == primary
                    || (permits.holder() == NONE
                            ? !permits.mayHaveRival(primary)
                            : permits.isOver(permits.holder()))) {
                permits.setHolder(primary);
            }
        } else if (asked
                && latest != null
                && mayTakeOver(latest)
                && permits.isNobodyPermittedBut(latest.backend())) {
            permits.setHolder(latest.backend());
        } else if (permits.holder() != NONE && permits.isOver(permits.holder())) {
            permits.setHolder(NONE);
        }
        if (asked && latest != null && isInTheWayOf(latest)) {
            permits.withdraw();
        }
    }

    /// Whether the holder prevents this running primary from writing, although the holder neither runs as a primary nor
    /// is the cluster's primary.
    ///
    /// For example, an operator has turned the holder A into an ordinary standby and promoted B, without a failover.
    /// The host of A does not report A as held back, so the leader has to withdraw the permit for A before it can
    /// permit B. The same applies if a failover has demoted a server that was promoted by mistake and had become the holder.
    private boolean isInTheWayOf(PrimaryRole role) {
        return permits.isLimited()
                && permits.holder() != NONE
                && permits.holder() != permits.replaced()
                && permits.holder() != permits.primary()
                && !reports.runsAsPrimary(permits.holder())
                && mayTakeOver(role);
    }

    /// Whether this backend is the holder and remains the holder. It does not remain the holder if the cluster's
    /// primary is another backend that was promoted later. For example, the holder A on timeline 1 loses its permit
    /// when the cluster's primary is B on timeline 2.
    private boolean staysHolder(int backend) {
        PrimaryRole latest = reports.latest();
        boolean superseded =
                permits.isCertain()
                        && latest != null
                        && latest.backend() == permits.primary()
                        && reports.isOutdated(backend);
        return backend == permits.holder() && !superseded;
    }

    /// Whether a running primary may become the holder although the cluster does not regard it as the primary yet. A
    /// detached backend may do so only if the cluster knows no primary or the backend status may be wrong.
    ///
    /// For example, B has replaced A, and the detached A reappears as a running primary. A does not become the holder,
    /// because it lacks the commits of B.
    private boolean mayTakeOver(PrimaryRole role) {
        boolean open =
                permits.replaced() == NONE && (!permits.isCertain() || permits.primary() == NONE);
        return !reports.isOutdated(role.backend())
                && !reports.isBehindAbsent(role)
                && (isAttached(role.backend()) || open);
    }

    @Override
    public boolean isDecidedFor(List<Integer> guarded) {
        return !permits.isLimited()
                || permits.holder() != NONE
                || permits.replaced() != NONE
                || (permits.isCertain() && permits.primary() != NONE);
    }

    /// Normally only the holder is allowed. While there is no holder, it is the backend that the cluster regards as the primary.
    ///
    /// During a failover it is every other attached backend that does not run as a primary yet, because the successor
    /// needs its permit before it is promoted. For example, while A is being replaced, both B and C are permitted, but
    /// only after A can no longer accept writes.
    @Override
    public boolean isAllowed(int backend) {
        if (!permits.isLimited()) {
            return backend != permits.replaced() || permits.isStopping();
        }
        if (backend == permits.replaced()) {
            return permits.isStopping();
        }
        if (permits.holder() != NONE && permits.holder() != permits.replaced()) {
            return staysHolder(backend);
        }
        if (permits.replaced() != NONE) {
            return permits.isReplaceable()
                    && isAttached(backend)
                    && !reports.runsAsPrimary(backend);
        }
        return permits.isCertain()
                && backend == permits.primary()
                && !reports.runsAsPrimary(backend);
    }

    /// Outdated or detached backends that run as a primary in addition to the holder are stopped.
    ///
    /// For example, A is the holder, and an operator has just promoted the attached standby B by hand. B gets no
    /// permit, but it is not stopped either. It is left to the health check, because a script may have promoted it.
    ///
    /// With `manage_replication`, the host of B reports the timeline from before such a promotion. B is then stopped if A is the
    /// cluster's primary, because B would become the holder if A failed first.
    @Override
    public boolean mustStop(int backend) {
        boolean sure = permits.holder() != NONE && reports.runsAsPrimary(permits.holder());
        boolean isUnwanted =
                !isAttached(backend)
                        || (cluster.config().failover().reviewsVotes()
                                && permits.holder() == permits.primary()
                                && !reports.isOutdated(permits.holder()));
        return permits.replaced() == NONE
                && !staysHolder(backend)
                && (reports.isOutdated(backend) || (sure && isUnwanted));
    }

    /// Returns the backend of a node that is to be resumed, that is, made the primary again. This is the last primary,
    /// if no backend has taken its place. The cluster must regard that backend as the primary or know of no primary.
    ///
    /// Every node must be present to report which backends it holds back. For example, after a power failure the hosts
    /// of A and C are back, but the host of B is not. A is not resumed, because B may have replaced it and may have
    /// later commits. The same applies while the host of B is frozen, because its last report may be outdated.
    ///
    /// With a cluster record, only managed replication promotes a backend. Otherwise this method could resume A while
    /// managed replication is promoting B. A would then get the permit, although the record names B.
    List<Integer> resumingOf(Optional<GuardedDatabases> said) {
        if (said.isEmpty()
                || said.get().held().isEmpty()
                || cluster.config().failover().promotesByRecord()) {
            return List.of();
        }
        boolean vacant =
                permits.replaced() == NONE
                        && cluster.lease().permits()
                        && reports.current().stream()
                                .flatMap(each -> each.primaries().stream())
                                .allMatch(role -> reports.isOutdated(role.backend()))
                        && permits.areAllAnswering();
        vacantSince = vacant ? vacantSince.earlierOf(cluster.now()) : MonotonicTime.NEVER;
        PrimaryRole last = reports.latest();
        if (last == null
                || !vacant
                || cluster.now().since(vacantSince).compareTo(VACANCY_MIN) < 0
                || !said.get().held().contains(last)) {
            return List.of();
        }
        int backend = last.backend();
        if (!isAttached(backend)
                || (permits.primary() != backend && permits.primary() != NONE)
                || !permits.isNobodyPermittedBut(backend)) {
            return List.of();
        }
        permits.setHolder(backend);
        resumesUntil = cluster.now().plus(RESUME_MAX);
        return List.of(backend);
    }

    private boolean isAttached(int backend) {
        return cluster.backends()
                .map(BackendStatuses::states)
                .filter(states -> backend < states.size())
                .filter(states -> states.get(backend) != BackendState.DOWN)
                .isPresent();
    }

    /// Whether the database accepts writes, or may do so.
    private boolean mayWrite(int backend) {
        return reports.runsAsPrimary(backend)
                || (reports.isUnguarded(backend) && !permits.isOver(backend));
    }
}
