package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.PrimaryPermit;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// The leader's side of the permits for primaries (docs/safety.md, "The primary"): which database may accept writes, until
/// when each node has been told so, and when another one may be promoted.
///
/// At most one database is the *holder*, the only one that may write. Another takes its place only when the permit of the
/// last one is over, or when its host has ended it. A permit never outlasts the lease of the leader that grants it, so a
/// new leader knows without asking when those of earlier leaders are over.
public final class PrimaryPermits {
    /// How long a primary that is replaced on purpose may take to shut down.
    private static final Duration ORDERLY_MAX = Duration.ofSeconds(60);

    /// How long a node may take to end a primary that has failed, before the failover goes on without its word. Longer than
    /// any lease among pgwatchdogs, so that the permit is over by then, too.
    private static final Duration END_MAX = Duration.ofSeconds(5);

    /// How long nobody must be a primary before the last one is to be it again. A new one may have been promoted, and its host
    /// has not said so yet.
    private static final Duration VACANCY_MIN = Duration.ofSeconds(3);

    /// How long a database may take to be the primary again.
    private static final Duration RESUME_MAX = Duration.ofSeconds(60);

    private static final int NONE = -1;

    private final Cluster cluster;
    private final TreeMap<NodeId, Grant> grants = new TreeMap<>();

    /// When all permits of earlier leaders are over.
    private MonotonicTime earlierEnd = MonotonicTime.ZERO;

    private int holder = NONE;

    /// The primary that a failover is about to replace.
    private int replaced = NONE;

    /// Whether the backend status is that of the cluster, and no failover was left unfinished: then nobody can have been
    /// promoted that it does not name.
    private boolean certain;

    private MonotonicTime replacedUntil = MonotonicTime.NEVER;
    private boolean orderly;

    /// Whether the primary that is being replaced was held back already. That proves nothing: with its permit it may have been
    /// promoted since, and the report of that be lost.
    private boolean heldBefore;

    /// Whether the standbys have been told that one of them may become the primary.
    private boolean successorsTold;

    private MonotonicTime since = MonotonicTime.ZERO;

    /// Until when a database that is to be the primary again may take to become it.
    private MonotonicTime resumesUntil = MonotonicTime.ZERO;

    /// Until when a former holder may still have a permit that is no longer renewed.
    private MonotonicTime withdrawnUntil = MonotonicTime.ZERO;

    /// Since when no node reports a primary.
    private MonotonicTime vacantSince = MonotonicTime.NEVER;

    PrimaryPermits(Cluster cluster) {
        this.cluster = cluster;
    }

    /// What the leader knows about the permit of one node.
    ///
    /// @param answered the last beacon that the node has answered
    /// @param at when the answer came
    /// @param until when the node's last permit is over at the latest
    private record Grant(int answered, MonotonicTime at, MonotonicTime until) {}

    // Leadership.

    /// This node has won an election. It may have been held before the last leader's lease was over, because that
    /// leader's process was dead or has stepped down: its permits are still valid.
    public void begin() {
        replaced = NONE;
        elected();
    }

    /// A majority has voted for this leader, which had no lease. It may have led alone for long, or have been frozen: others
    /// may have permitted another primary meanwhile. A failover that it carries out goes on.
    void elected() {
        grants.clear();
        holder = NONE;
        certain = false;
        resumesUntil = MonotonicTime.ZERO;
        vacantSince = MonotonicTime.NEVER;
        Duration longest =
                Durations.longer(cluster.lease().asks(), cluster.voter().record().promise());
        for (RemoteNode node : cluster.remotes()) {
            Duration promise =
                    node.lease().map(said -> said.record().promise()).orElse(Duration.ZERO);
            longest = Durations.longer(longest, promise);
        }
        earlierEnd = cluster.now().plus(cluster.rules().inheritedPermit(longest));
        if (replaced != NONE) {
            noteReplaced();
        }
    }

    /// Counts a node's answer to a beacon.
    void answered(RemoteNode from, int id) {
        if (from.databases().isEmpty()) {
            return;
        }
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
    /// @param asked whether this leader has heard what the other nodes know of the backends
    /// @param known whether the backend status is that of the cluster and no failover was left unfinished
    public void tick(boolean asked, boolean known) {
        // Without a lease, others may be deciding.
        boolean decides = cluster.leadsLocally() && (!isLimited() || cluster.lease().permits());
        if (!decides || everywhere().isEmpty() || cluster.witness().holdsBack()) {
            return;
        }
        certain = known;
        int before = holder;
        chooseHolder(asked);
        if (holder != before) {
            cluster.lease().askSoon();
        }
    }

    private void chooseHolder(boolean asked) {
        boolean resuming = replaced == NONE && cluster.now().isBefore(resumesUntil);
        if (isWithdrawing()
                || (holder != NONE && (resuming || (holder != replaced && mayWrite(holder))))) {
            return;
        }
        int primary = primary();
        boolean named = certain && replaced == NONE && isPrimarySomewhere(primary);
        PrimaryRole latest = latest(true);
        if (named && !isOutdated(primary)) {
            if (holder == primary || (holder == NONE ? !mayHaveRival(primary) : isOver(holder))) {
                holder = primary;
            }
        } else if (asked
                && latest != null
                && mayTakeOver(latest)
                && isNobodyPermittedBut(latest.backend())) {
            holder = latest.backend();
        } else if (holder != NONE && isOver(holder)) {
            holder = NONE;
        }
        if (asked && latest != null && isInTheWayOf(latest)) {
            holder = NONE;
            withdrawnUntil = cluster.lease().ends();
        }
    }

    /// Whether the holder keeps this running primary from writing, although it is neither running as a primary itself nor the
    /// cluster's primary. Its host does not report it as held back if it has become an ordinary standby without a failover.
    private boolean isInTheWayOf(PrimaryRole role) {
        return isLimited()
                && replaced == NONE
                && holder != NONE
                && holder != primary()
                && !isPrimarySomewhere(holder)
                && mayTakeOver(role);
    }

    private boolean isWithdrawing() {
        return !withdrawnUntil.equals(MonotonicTime.ZERO)
                && !cluster.rules().isPermitOver(cluster.now(), withdrawnUntil);
    }

    /// Whether another database was last known to run as a primary, and may have a permit of an earlier leader.
    private boolean mayHaveRival(int backend) {
        return !cluster.rules().isPermitOver(cluster.now(), earlierEnd)
                && Stream.concat(
                                cluster.guard().report().stream(),
                                cluster.remotes().stream()
                                        .flatMap(node -> node.databases().stream()))
                        .flatMap(said -> said.primaries().stream())
                        .anyMatch(role -> role.backend() != backend);
    }

    /// Whether this one is the holder and stays it. Not if the cluster takes another one for the primary that was promoted later.
    private boolean staysHolder(int backend) {
        PrimaryRole latest = latest(false);
        boolean superseded =
                certain && latest != null && latest.backend() == primary() && isOutdated(backend);
        return backend == holder && !superseded;
    }

    /// Whether a running primary may be the holder though the cluster does not take it for the primary yet. Not one that the
    /// cluster has detached, unless it knows no other or the backend status may be wrong.
    private boolean mayTakeOver(PrimaryRole role) {
        boolean open = replaced == NONE && (!certain || primary() == NONE);
        return !isOutdated(role.backend())
                && !isBehindAbsent(role)
                && (isAttached(role.backend()) || open);
    }

    /// Whether a node that is absent now has told of a later primary. All that was written there would be lost.
    private boolean isBehindAbsent(PrimaryRole role) {
        return cluster.remotes().stream()
                .filter(node -> !isPresent(node))
                .flatMap(node -> node.databases().stream())
                .flatMap(said -> Stream.concat(said.primaries().stream(), said.held().stream()))
                .anyMatch(other -> other.timeline() > role.timeline());
    }

    /// The database that was promoted last of those that run as a primary, without the one that is being replaced.
    ///
    /// @param running false to take into account those that their hosts hold back, too
    private @Nullable PrimaryRole latest(boolean running) {
        PrimaryRole latest = null;
        for (GuardedDatabases each : everywhere()) {
            List<PrimaryRole> roles = new ArrayList<>(each.primaries());
            if (!running) {
                roles.addAll(each.held());
            }
            for (PrimaryRole role : roles) {
                boolean counts = !running || role.backend() != replaced;
                if (counts && (latest == null || latest.timeline() < role.timeline())) {
                    latest = role;
                }
            }
        }
        return latest;
    }

    /// Whether another database was promoted after this one, though it may not run now. Not if its own timeline is unknown: a
    /// new leader hears from some nodes before they have joined it.
    private boolean isOutdated(int backend) {
        PrimaryRole latest = latest(false);
        int own = 0;
        for (GuardedDatabases each : everywhere()) {
            for (PrimaryRole role : each.primaries()) {
                own = role.backend() == backend ? role.timeline() : own;
            }
        }
        return own > 0 && latest != null && own < latest.timeline();
    }

    // Granting.

    /// Whether permits end. Natives grant none, so where one takes part and may lead next, none may be needed.
    boolean isLimited() {
        return cluster.lease().isOn() && cluster.isAmongPgwatchdogs();
    }

    /// The permit for a node, to be sent now; empty if it guards no database.
    Optional<PrimaryPermit> grantTo(RemoteNode node) {
        GuardedDatabases said = node.databases().orElse(null);
        if (said == null) {
            return Optional.empty();
        }
        // First, because the permit must include it.
        List<Integer> resuming = resumingOf(node.databases());
        Grant known = grants.get(node.id());
        Duration rest = isLimited() ? Duration.ZERO : PrimaryPermit.UNLIMITED;
        if (isLimited()
                && known != null
                && cluster.now().since(known.at()).compareTo(cluster.lease().asks()) < 0
                && isDecided()
                && cluster.lease().permits()) {
            MonotonicTime ends = cluster.lease().ends();
            rest = known.at().isBefore(ends) ? ends.since(known.at()) : Duration.ZERO;
            grants.put(node.id(), new Grant(known.answered(), known.at(), ends));
        }
        return Optional.of(
                new PrimaryPermit(
                        known == null ? 0 : known.answered(),
                        // In whole milliseconds, as in the packet.
                        Duration.ofMillis(rest.toMillis()),
                        allowedOf(said.guarded()),
                        endingOf(node.databases()),
                        orderly,
                        resuming));
    }

    /// Whether this leader knows which database may write. Until then the permits of the last leader count, and those that a
    /// database has at the first start.
    boolean isDecided() {
        return !isLimited() || holder != NONE || replaced != NONE || (certain && primary() != NONE);
    }

    /// Which of a node's databases may be the primary: the holder. While there is none, the one that the cluster takes for the
    /// primary; while one is being replaced, any other attached one, because the new one must be permitted before it is
    /// promoted.
    List<Integer> allowedOf(List<Integer> guarded) {
        return guarded.stream().filter(this::isAllowed).toList();
    }

    private boolean isAllowed(int backend) {
        if (!isLimited()) {
            return backend != replaced || isStopping();
        }
        if (backend == replaced) {
            return isStopping();
        }
        if (holder != NONE && holder != replaced) {
            return staysHolder(backend);
        }
        if (replaced != NONE) {
            return isReplaceable() && isAttached(backend) && !isPrimarySomewhere(backend);
        }
        return certain && backend == primary() && !isPrimarySomewhere(backend);
    }

    /// Which of a node's databases to end: the primary that is being replaced, and others that run as one beside the holder.
    /// One that is attached may have been promoted by hand a moment ago: it may not write, but is left to the health check.
    List<Integer> endingOf(Optional<GuardedDatabases> said) {
        if (said.isEmpty()) {
            return List.of();
        }
        if (replaced != NONE) {
            return said.get().guarded().stream().filter(id -> id == replaced).toList();
        }
        boolean sure = holder != NONE && isPrimarySomewhere(holder);
        return said.get().primaries().stream()
                .map(PrimaryRole::backend)
                .filter(id -> !staysHolder(id) && (isOutdated(id) || (sure && !isAttached(id))))
                .toList();
    }

    /// Which of a node's databases is to be the primary again: the one that was the last, if nobody at all is a primary. The
    /// cluster must take it for the primary or know of none, and every node must be there to tell what it holds.
    ///
    /// With a cluster record, only managed replication promotes. Otherwise A could be resumed here while B is being promoted
    /// there: A would get the permit, and the record would name B.
    List<Integer> resumingOf(Optional<GuardedDatabases> said) {
        if (said.isEmpty()
                || said.get().held().isEmpty()
                || cluster.config().failover().promotesByRecord()) {
            return List.of();
        }
        boolean vacant =
                replaced == NONE
                        && cluster.lease().permits()
                        && everywhere().stream()
                                .flatMap(each -> each.primaries().stream())
                                .allMatch(role -> isOutdated(role.backend()))
                        && areAllThere();
        vacantSince = vacant ? vacantSince.earlierOf(cluster.now()) : MonotonicTime.NEVER;
        PrimaryRole last = latest(false);
        if (last == null
                || !vacant
                || cluster.now().since(vacantSince).compareTo(VACANCY_MIN) < 0
                || !said.get().held().contains(last)) {
            return List.of();
        }
        int backend = last.backend();
        if (!isAttached(backend)
                || (primary() != backend && primary() != NONE)
                || !isNobodyPermittedBut(backend)) {
            return List.of();
        }
        holder = backend;
        resumesUntil = cluster.now().plus(RESUME_MAX);
        return List.of(backend);
    }

    boolean isOrderly() {
        return orderly;
    }

    // What is known of the databases.

    private List<GuardedDatabases> everywhere() {
        List<GuardedDatabases> all = new ArrayList<>();
        cluster.guard().report().ifPresent(all::add);
        for (RemoteNode node : cluster.remotes()) {
            if (isPresent(node)) {
                node.databases().ifPresent(all::add);
            }
        }
        return all;
    }

    private boolean areAllThere() {
        return cluster.remotes().stream().allMatch(this::isPresent);
    }

    private boolean isPresent(RemoteNode node) {
        return node.isReachable()
                && node.state() == WatchdogState.STANDBY
                && cluster.standbys().contains(node.id());
    }

    private int primary() {
        return Math.max(cluster.primary(), NONE);
    }

    private boolean isAttached(int backend) {
        return cluster.backends()
                .map(BackendStatuses::states)
                .filter(states -> backend < states.size())
                .filter(states -> states.get(backend) != BackendState.DOWN)
                .isPresent();
    }

    private boolean isPrimarySomewhere(int backend) {
        return everywhere().stream().anyMatch(each -> each.hasPrimary(backend));
    }

    /// Whether the database accepts writes, or may do so.
    private boolean mayWrite(int backend) {
        return isPrimarySomewhere(backend) || (isAway(backend) && !isOver(backend));
    }

    /// Whether no node that is present guards the database.
    private boolean isAway(int backend) {
        return everywhere().stream().noneMatch(each -> each.guarded().contains(backend));
    }

    // Replacing the primary.

    /// The primary that this request puts another one in place of; -1 if none.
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

    /// Whether this request puts another database in place of the primary.
    public boolean replaces(FailoverRequest request) {
        return replacedBy(request) != NONE;
    }

    /// Whether a failover may be carried out: it replaces no primary, or the one that it replaces accepts no writes any
    /// more. Otherwise has that one ended, and is to be asked again.
    public boolean mayReplace(FailoverRequest request) {
        int old = replacedBy(request);
        if (old == NONE) {
            return true;
        }
        if (replaced != old) {
            replaced = old;
            noteReplaced();
            since = cluster.now();
            orderly = request.has(FailoverRequest.CONFIRMED) && isPrimarySomewhere(old);
            cluster.lease().askSoon();
        }
        boolean replaceable = isReplaceable();
        if (replaceable && !successorsTold) {
            // One that is promoted before it has its permit is suspended until the next beacon.
            successorsTold = true;
            cluster.lease().askSoon();
        }
        return replaceable;
    }

    private void noteReplaced() {
        replacedUntil = permittedUntil(replaced);
        successorsTold = false;
        heldBefore = isLimited() && everywhere().stream().anyMatch(each -> each.holds(replaced));
    }

    private boolean isReplaceable() {
        return isOver(replaced)
                && (!isLimited() || everywhere().isEmpty() || isNobodyPermittedBut(holder));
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

    /// Whether a database accepts no writes any more, whatever its host has last heard.
    private boolean isOver(int backend) {
        for (GuardedDatabases each : everywhere()) {
            if (each.guarded().contains(backend)) {
                return backend == replaced
                        ? (each.holds(backend) && !heldBefore) || (!isStopping() && hasLapsed())
                        : each.holds(backend);
            }
        }
        return !isLimited()
                || cluster.remotes().stream()
                        .filter(node -> !isPresent(node))
                        .filter(node -> isGuardOf(node, backend))
                        .allMatch(node -> isPermitOver(node.id()));
    }

    /// Whether an absent node guards the database, as far as it has ever said.
    private static boolean isGuardOf(RemoteNode node, int backend) {
        return guards(node.databases(), backend);
    }

    /// Whether no node can have a permit for another database: absent ones may have got one from an earlier leader.
    private boolean isNobodyPermittedBut(int backend) {
        boolean awaited =
                cluster.remotes().stream()
                        .anyMatch(node ->
                                !isPresent(node)
                                        && !isPermitOver(node.id())
                                        && !isGuardOf(node, backend));
        boolean another = holder != NONE && holder != backend && !isOver(holder);
        return !awaited && !another && !isWithdrawing();
    }

    /// Until when the host of a database has been permitted to let it write, at the latest. No later permit includes one that is
    /// being replaced.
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

    /// Whether the permit of the primary that is being replaced is over. One without an end is over when its host has had time to
    /// end it.
    private boolean hasLapsed() {
        return replacedUntil.isNever()
                ? isLate()
                : cluster.rules().isPermitOver(cluster.now(), replacedUntil);
    }

    /// Whether a node that was told to end the primary has not done so in all the time that it should take.
    private boolean isLate() {
        return replaced != NONE && cluster.now().hasReached(since.plus(END_MAX));
    }

    /// Whether a primary that is replaced on purpose still has time to shut down.
    private boolean isStopping() {
        return orderly && cluster.now().since(since).compareTo(ORDERLY_MAX) < 0;
    }

    private boolean isPermitOver(NodeId node) {
        Grant grant = grants.get(node);
        MonotonicTime until = grant == null ? MonotonicTime.ZERO : grant.until();
        return cluster.rules().isPermitOver(cluster.now(), until.laterOf(earlierEnd));
    }

    /// When to look again whether the primary may be replaced.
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
