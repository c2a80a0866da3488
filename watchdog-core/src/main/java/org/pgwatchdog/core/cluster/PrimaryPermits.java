package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.PrimaryPermit;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// The leader's side of primary fencing (docs/failover/safety.md, "Fencing of the primary"). A *permit* is a time-limited permission to
/// accept writes. A [HolderRule] decides which backend gets one. This class tracks when each permit expires, and determines
/// when another backend may be promoted.
///
/// At most one backend is the *holder*, and only the holder may accept writes. Another backend takes its place only
/// after the holder's permit has expired or the holder's host has stopped it. A permit never outlasts the lease of the
/// leader that grants it, so a new leader knows when the permits of earlier leaders expire without asking any node.
///
/// For example, A is the holder, and a network partition separates its host from the hosts of B and C. The leader
/// cannot tell that host to stop A, so it waits until the last permit for A has expired. By then the host has suspended
/// A, and B can be promoted without both servers accepting writes.
///
/// A former primary is *held back* if its host prevents it from starting as a primary again.
public final class PrimaryPermits {
    /// How long the old primary may take to shut down cleanly in a switchover, counted from its last known progress.
    private static final Duration ORDERLY_MAX = Duration.ofSeconds(60);

    /// How long a node may take to terminate a failed primary before the failover continues without its confirmation.
    /// This is longer than any lease among pgwatchdog nodes, so the permit has also expired by then.
    private static final Duration END_MAX = Duration.ofSeconds(5);

    static final int NONE = -1;

    private final ClusterState cluster;
    private final ReportedPrimaries reports;
    private final InheritedPermits inherited;
    private final RecordedHolder recorded;
    private final InferredHolder inferred;

    /// When the last beacon that each node has answered was sent.
    private final TreeMap<NodeId, MonotonicTime> answeredBeacons = new TreeMap<>();

    /// For each backend, the last permit of this leader that included it.
    private final TreeMap<Integer, Issued> issued = new TreeMap<>();

    private final TreeMap<NodeId, Grant> grants = new TreeMap<>();

    /// The time by which all permits of earlier leaders have expired.
    private MonotonicTime earlierEnd = MonotonicTime.ZERO;

    private int holder = NONE;

    /// The primary that a failover is about to replace.
    private int replaced = NONE;

    /// Whether this leader has the cluster's current backend status and no failover was left unfinished. In that case
    /// no failover can have promoted a backend that the status does not name as the primary.
    private boolean certain;

    private MonotonicTime replacedUntil = MonotonicTime.NEVER;
    private boolean orderly;

    /// Whether the primary that is being replaced was already held back when the failover began. Such a report does not
    /// prove that it accepts no writes.
    ///
    /// For example, A was reported as held back, then received a permit and was promoted again, and the report of that
    /// promotion was lost. B may therefore be promoted only after the permit for A has expired.
    private boolean heldBefore;

    /// Whether the standbys have been told that one of them may become the primary.
    private boolean successorsTold;

    private MonotonicTime since = MonotonicTime.ZERO;

    /// The time after [#since] at which the clean shutdown last made progress.
    private long progressMillis;

    /// The latest expiry of a former holder's permit that is no longer renewed.
    private MonotonicTime withdrawnUntil = MonotonicTime.ZERO;

    PrimaryPermits(ClusterState cluster) {
        this.cluster = cluster;
        this.reports = new ReportedPrimaries(cluster);
        this.inherited = new InheritedPermits(cluster);
        this.recorded = new RecordedHolder(cluster, this);
        this.inferred = new InferredHolder(cluster, this);
    }

    public RecordedHolder recorded() {
        return recorded;
    }

    private HolderRule rule() {
        return recorded.applies() ? recorded : inferred;
    }

    InheritedPermits inherited() {
        return inherited;
    }

    /// What the leader knows about the permit of one node.
    ///
    /// @param answered the last beacon that the node has answered
    /// @param at when the answer arrived
    /// @param until the latest time at which the node's last permit expires
    private record Grant(int answered, MonotonicTime at, MonotonicTime until) {}

    private record Issued(MonotonicTime at, MonotonicTime until) {}

    // Leadership.

    /// Starts granting permits after this node has won an election. The election may have taken place before the
    /// previous leader's lease expired, because that leader's process died or the leader stepped down. Its permits are
    /// still valid.
    ///
    /// For example, the previous leader renewed the permit for A just before it crashed. If the host of A is
    /// unreachable, the new leader must wait for that permit to expire before it permits B.
    public void begin() {
        replaced = NONE;
        elected();
    }

    /// Resets the permits after a majority has voted for this leader while it had no lease. A failover that this leader
    /// is carrying out continues.
    ///
    /// The leader may have been isolated or frozen for a long time. For example, A was the holder when this leader
    /// froze, and another leader has permitted B since. This leader must not simply renew the permit for A, not even
    /// for the clean shutdown of a switchover.
    void elected() {
        orderly = false;
        grants.clear();
        holder = NONE;
        certain = false;
        issued.clear();
        recorded.forget();
        inferred.elected();
        earlierEnd = inherited.elected();
        if (replaced != NONE) {
            noteReplaced();
        }
    }

    /// Records a node's answer to a beacon.
    void answered(RemoteNode from, int id, MonotonicTime sent) {
        if (cluster.now().isBefore(earlierEnd)) {
            earlierEnd = earlierEnd.earlierOf(inherited.answered(from));
        }
        if (from.databases().isEmpty()) {
            return;
        }
        answeredBeacons.put(from.id(), sent);
        Grant known = grants.get(from.id());
        grants.put(
                from.id(),
                new Grant(id, cluster.now(), known == null ? MonotonicTime.ZERO : known.until()));
        if (known == null) {
            // Its first permit comes with the next beacon.
            cluster.lease().askSoon();
        }
    }

    /// Chooses the holder. Called in each step.
    ///
    /// @param asked whether this leader has received the other nodes' view of the backends
    /// @param known whether this leader has the cluster's current backend status and no failover was left unfinished
    public void tick(boolean asked, boolean known) {
        // Without a lease, another leader may be making these decisions.
        boolean decides = cluster.leadsLocally() && (!isLimited() || cluster.lease().permits());
        if (!decides || cluster.witness().holdsBack()) {
            recorded.restartWait();
            return;
        }
        if (reports.current().isEmpty()) {
            // This is so in maintenance mode, in which an operator may choose another primary.
            recorded.forget();
            return;
        }
        certain = known;
        int before = holder;
        recorded.askIfNecessary();
        // A server without a permit is suspended, and cannot shut down cleanly.
        orderly &= !(recorded.excludes(replaced) && reports.runsAsPrimary(replaced));
        rule().chooseHolder(asked);
        if (holder != before) {
            cluster.lease().askSoon();
        }
    }

    int holder() {
        return holder;
    }

    void setHolder(int backend) {
        holder = backend;
    }

    int replaced() {
        return replaced;
    }

    boolean isCertain() {
        return certain;
    }

    /// Stops renewing the holder's permit. No other backend gets one until it has expired.
    void withdraw() {
        holder = NONE;
        withdrawnUntil = cluster.lease().endOfPermitFrom(cluster.now());
    }

    boolean isWithdrawing() {
        return !withdrawnUntil.equals(MonotonicTime.ZERO)
                && !cluster.rules().isPermitOver(cluster.now(), withdrawnUntil);
    }

    /// Whether another backend was last known to run as a primary and may still have a permit from an earlier leader.
    ///
    /// For example, the backend status names A as the primary, but the last report from the host of B shows B as a
    /// primary too. A new leader does not choose A on the basis of that status until the earlier leader's permits have
    /// expired.
    boolean mayHaveRival(int backend) {
        return !cluster.rules().isPermitOver(cluster.now(), earlierEnd)
                && reports.showAnotherPrimary(backend);
    }

    // Granting.

    /// Whether permits expire. The built-in watchdog grants no permits. If one is a member of the cluster, it may
    /// become the next leader, so a primary must not depend on renewals.
    boolean isLimited() {
        return cluster.lease().isOn() && cluster.isAmongPgwatchdogs();
    }

    /// The permit for a node, to be sent now; empty if it guards no database.
    Optional<PrimaryPermit> grantTo(RemoteNode node) {
        GuardedDatabases said = node.databases().orElse(null);
        if (said == null) {
            return Optional.empty();
        }
        // This comes first, because it may change the holder that the permit must name.
        List<Integer> resuming = resumingOf(node.databases());
        List<Integer> allowed = allowedOf(said.guarded());
        Grant known = grants.get(node.id());
        Duration rest = isLimited() ? Duration.ZERO : PrimaryPermit.UNLIMITED;
        if (isLimited()
                && known != null
                && hasAnsweredRecently(node)
                && isDecidedFor(said.guarded())
                && cluster.lease().permits()) {
            MonotonicTime ends = cluster.lease().endOfPermitFrom(known.at());
            rest = known.at().isBefore(ends) ? ends.since(known.at()) : Duration.ZERO;
            // A node that misses a shorter permit keeps the longer one.
            MonotonicTime until = known.until().laterOf(ends);
            grants.put(node.id(), new Grant(known.answered(), known.at(), until));
            noteIssued(allowed, until);
            if (!allowed.isEmpty()) {
                node.permitExpiry().supportUntil(ends);
            }
        }
        return Optional.of(
                new PrimaryPermit(
                        known == null ? 0 : known.answered(),
                        // In whole milliseconds, as in the packet.
                        Duration.ofMillis(rest.toMillis()),
                        allowed,
                        endingOf(node.databases()),
                        orderly,
                        resuming));
    }

    /// Records a permit for these backends.
    void noteIssued(List<Integer> backends, MonotonicTime ends) {
        inherited.granted(ends);
        backends.forEach(id -> issued.put(id, new Issued(cluster.now(), ends)));
    }

    /// See [HolderRule#isDecidedFor].
    boolean isDecidedFor(List<Integer> guarded) {
        return rule().isDecidedFor(guarded);
    }

    /// Returns the backends of a node that may run as the primary.
    List<Integer> allowedOf(List<Integer> guarded) {
        return guarded.stream().filter(rule()::isAllowed).toList();
    }

    /// Returns the backends that a node must stop.
    List<Integer> endingOf(Optional<GuardedDatabases> said) {
        return said.map(node ->
                        node.guarded().stream()
                                .filter(id ->
                                        id == replaced
                                                || (node.hasPrimary(id) && rule().mustStop(id)))
                                .toList())
                .orElse(List.of());
    }

    /// See [InferredHolder#resumingOf].
    List<Integer> resumingOf(Optional<GuardedDatabases> said) {
        return inferred.resumingOf(said);
    }

    boolean isOrderly() {
        return orderly;
    }

    // What is known of the databases.

    int primary() {
        return Math.max(cluster.primary(), NONE);
    }

    // Replacing the primary.

    /// Returns the primary that this request replaces; -1 if none.
    private int replacedBy(FailoverRequest request) {
        int primary = primary();
        if (primary == NONE) {
            return NONE;
        }
        boolean named = request.backendIds().contains(primary);
        boolean goes =
                switch (request.kind()) {
                    case DEGENERATE -> request.has(FailoverRequest.PROMOTE) != named;
                    case PROMOTE -> !named;
                    case FAILBACK -> false;
                };
        return goes ? primary : NONE;
    }

    /// Whether this request replaces the primary with another backend.
    public boolean replaces(FailoverRequest request) {
        return replacedBy(request) != NONE;
    }

    /// Whether this request would terminate a primary that is running and has a permit, so that it may still be serving clients.
    boolean endsRunningPrimary(FailoverRequest request) {
        int old = replacedBy(request);
        if (old == NONE || old != holder || replaced != NONE || !isLimited()) {
            return false;
        }
        return cluster.guard().report().filter(said -> said.hasPrimary(old)).isPresent()
                || cluster.remotes().stream()
                        .filter(node -> reports.isPresent(node) && hasAnsweredRecently(node))
                        .flatMap(node -> node.databases().stream())
                        .anyMatch(said -> said.hasPrimary(old));
    }

    /// Whether all nodes are present, and the reports of those that guard a database are recent. The life check takes much longer to
    /// report a host that has stopped responding.
    boolean areAllAnswering() {
        return cluster.remotes().stream()
                .allMatch(node ->
                        reports.isPresent(node)
                                && (!isLimited()
                                        || node.databases().isEmpty()
                                        || hasAnsweredRecently(node)));
    }

    private boolean hasAnsweredRecently(RemoteNode node) {
        Grant known = grants.get(node.id());
        Lease lease = cluster.lease();
        Duration recent = cluster.pause().paused() ? lease.times().length() : lease.asks();
        return known != null && cluster.now().since(known.at()).compareTo(recent) < 0;
    }

    /// Whether a failover may be carried out. This is the case if it replaces no primary, or if the old primary can no
    /// longer accept writes. Otherwise the fencing of the old primary begins, and the caller must ask again later.
    ///
    /// For example, a request to detach the standby C may proceed immediately. A request to detach the primary A waits
    /// until the host of A reports that it has stopped A, or until the permit for A has expired.
    public boolean mayReplace(FailoverRequest request) {
        int old = replacedBy(request);
        if (old == NONE) {
            return true;
        }
        if (replaced != old) {
            replaced = old;
            noteReplaced();
            since = cluster.now();
            progressMillis = 0;
            orderly = request.has(FailoverRequest.CONFIRMED) && mayShutDownCleanly(old);
            cluster.lease().askSoon();
        }
        orderly &= !hasLostHostOf(old);
        boolean replaceable = isReplaceable();
        if (replaceable && !successorsTold) {
            // A standby that is promoted before it has its permit is suspended until the next
            // beacon.
            successorsTold = true;
            cluster.lease().askSoon();
        }
        return replaceable;
    }

    /// A clean shutdown needs a permit. A new leader that resumes a switchover grants none if the successor already runs.
    private boolean mayShutDownCleanly(int backend) {
        return reports.runsAsPrimary(backend)
                && (!isLimited()
                        || holder == backend
                        || reports.latestRunningBesides(backend) == null);
    }

    /// Whether the node of this backend has been without a permit for several seconds. The server is then suspended or gone, so its
    /// shutdown cannot finish. The life check would take much longer to report the loss of that node.
    private boolean hasLostHostOf(int backend) {
        return isLimited()
                && cluster.now().hasReached(permittedUntil(backend).laterOf(since).plus(END_MAX));
    }

    /// Gives the old primary of a switchover more time for its shutdown. A report that arrives too late has no effect, because
    /// the successor may have a permit by then.
    public void shutdownProgressed(int backend) {
        if (backend == replaced && isStopping()) {
            progressMillis = cluster.now().since(since).toMillis();
        }
    }

    private void noteReplaced() {
        replacedUntil = permittedUntil(replaced);
        successorsTold = false;
        heldBefore =
                isLimited() && reports.current().stream().anyMatch(each -> each.holds(replaced));
    }

    boolean isReplaceable() {
        return isOver(replaced)
                && (!isLimited() || reports.current().isEmpty() || isNobodyPermittedBut(holder));
    }

    /// The failover has ended.
    public void settled() {
        if (replaced != NONE) {
            holder = holder == replaced ? NONE : holder;
            replaced = NONE;
            orderly = false;
            cluster.lease().askSoon();
        }
    }

    /// Whether a backend can no longer accept writes, regardless of which messages its host has received.
    ///
    /// For example, if the host of A is present, its report that it holds A back is normally the proof. If the host is
    /// absent, A may still be accepting writes, and only the expiry of its permit is proof.
    boolean isOver(int backend) {
        for (GuardedDatabases each : reports.current()) {
            if (each.guarded().contains(backend)) {
                return backend == replaced
                        ? (each.holds(backend) && !heldBefore) || (!isStopping() && hasLapsed())
                        : each.holds(backend);
            }
        }
        return !isLimited()
                || cluster.remotes().stream()
                        .filter(node -> !reports.isPresent(node))
                        .filter(node -> isGuardOf(node, backend))
                        .allMatch(node -> isPermitOver(node.id()));
    }

    /// Whether a node guards the backend according to its last report. The node may be absent now.
    private static boolean isGuardOf(RemoteNode node, int backend) {
        return guards(node.databases(), backend);
    }

    /// Whether no node can have a permit for any other backend. An absent node may have received one from an earlier
    /// leader.
    ///
    /// For example, a new leader wants to permit B while the host of C is absent. The previous leader may have
    /// permitted C, so B has to wait until such a permit would have expired.
    boolean isNobodyPermittedBut(int backend) {
        boolean awaited =
                cluster.remotes().stream()
                        .anyMatch(node ->
                                !reports.isPresent(node)
                                        && !isPermitOver(node.id())
                                        && !isGuardOf(node, backend));
        boolean another = holder != NONE && holder != backend && !isOver(holder);
        boolean stopping = replaced != backend && isStopping() && !isOver(replaced);
        return !awaited && !another && !stopping && !isWithdrawing();
    }

    /// Whether every permit that this leader has granted for another backend has ended.
    boolean areOwnPermitsOverBut(int backend) {
        return issued.entrySet().stream()
                .allMatch(last ->
                        last.getKey() == backend || hasEnded(last.getKey(), last.getValue()));
    }

    private boolean hasEnded(int backend, Issued last) {
        return cluster.rules().isPermitOver(cluster.now(), last.until())
                || (backend == replaced && isOver(backend))
                || (!reports.runsAsPrimary(backend) && hasLaterPermit(backend, last.at()));
    }

    /// Whether the node of this backend has received a permit that was granted after that time.
    private boolean hasLaterPermit(int backend, MonotonicTime time) {
        for (RemoteNode node : cluster.remotes()) {
            if (isGuardOf(node, backend)) {
                return reports.isPresent(node)
                        && time.isBefore(
                                answeredBeacons.getOrDefault(node.id(), MonotonicTime.ZERO));
            }
        }
        return guards(cluster.guard().report(), backend) && !cluster.guard().allows(backend);
    }

    /// The latest time until which the host of a backend may let it accept writes. Later permits do not extend this
    /// time, because they exclude a backend that is being replaced.
    private MonotonicTime permittedUntil(int backend) {
        if (!isLimited()) {
            return MonotonicTime.NEVER;
        }
        MonotonicTime latest = earlierEnd;
        if (guards(cluster.guard().report(), backend)) {
            latest = latest.laterOf(cluster.guard().until());
        }
        for (RemoteNode node : cluster.remotes()) {
            Grant grant = grants.get(node.id());
            if (grant != null && isGuardOf(node, backend)) {
                latest = latest.laterOf(grant.until());
            }
        }
        return latest;
    }

    private static boolean guards(Optional<GuardedDatabases> said, int backend) {
        return said.filter(it -> it.guarded().contains(backend)).isPresent();
    }

    /// Whether the permit of the primary that is being replaced has expired. An unlimited permit counts as expired when
    /// the host has had enough time to stop the primary.
    private boolean hasLapsed() {
        return replacedUntil.isNever()
                ? isLate()
                : cluster.rules().isPermitOver(cluster.now(), replacedUntil);
    }

    /// Whether the time has passed within which a node should have stopped the old primary.
    private boolean isLate() {
        return replaced != NONE && cluster.now().hasReached(since.plus(END_MAX));
    }

    /// Whether the old primary of a switchover still has time to shut down cleanly.
    boolean isStopping() {
        return orderly
                && cluster.now().since(since).compareTo(ORDERLY_MAX.plusMillis(progressMillis)) < 0;
    }

    private boolean isPermitOver(NodeId node) {
        Grant grant = grants.get(node);
        MonotonicTime until = grant == null ? MonotonicTime.ZERO : grant.until();
        return cluster.rules().isPermitOver(cluster.now(), until.laterOf(earlierEnd));
    }

    /// The next time at which to check whether the primary may be replaced.
    public MonotonicTime deadline() {
        if (!cluster.leadsLocally() || (replaced == NONE && holder != NONE)) {
            return MonotonicTime.NEVER;
        }
        MonotonicTime next = earlierEnd.ifAfter(cluster.now());
        if (replaced != NONE && !isLate()) {
            next =
                    next.earlierOf(since.plus(END_MAX))
                            .earlierOf(replacedUntil.ifAfter(cluster.now()));
        }
        for (Grant grant : grants.values()) {
            next = next.earlierOf(grant.until().ifAfter(cluster.now()));
        }
        return next;
    }
}
