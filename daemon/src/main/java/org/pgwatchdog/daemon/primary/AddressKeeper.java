package org.pgwatchdog.daemon.primary;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.daemon.failover.ServerRole;
import org.pgwatchdog.daemon.failover.WritePermission;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.replication.rules.Report;

/// Decides when this host has the primary address (docs/primary-address.md).
///
/// The address is assigned when [ServerRole#isPrimary] holds and the [Claim] finds no obstacle. Its lease is the server's
/// permit to accept writes, so the kernel removes it even if this process hangs. If the permit does not expire, and in
/// maintenance mode, this class renews a lease of the usual length itself.
///
/// A server that is too busy to answer a query keeps the address. Only fencing, or an answer that names another role, takes
/// it away.
///
/// Thread-safe. [#review] never waits for a server, a peer or a disk. [#inquire] does, and needs a thread of its own.
public final class AddressKeeper {
    /// The first pause after a failed attempt. It doubles with each further failure of an assignment.
    private static final Duration RETRY = Duration.ofSeconds(1);

    private static final Duration RETRY_MAX = Duration.ofSeconds(30);

    /// The shortest lifetime that the kernel supports.
    private static final Duration LAST_LEASE = Duration.ofSeconds(1);

    /// How long a wait for other nodes lasts before it is reported. An ordinary switchover needs less.
    private static final Duration QUIET_WAIT = Duration.ofSeconds(1);

    private final String title;
    private final Node node;
    private final AddressDriver driver;
    private AddressState state = AddressState.ABSENT;

    /// Counts the changes of the state and the orders to the driver, so that late results are ignored.
    private long ticket;

    private MonotonicTime leaseEnds = MonotonicTime.ZERO;
    private MonotonicTime waitingSince = MonotonicTime.ZERO;
    private MonotonicTime retryAt = MonotonicTime.NEVER;
    private Duration retryPause = RETRY;
    private boolean assignmentRuns;
    private long timeline;

    /// In maintenance mode: whether the last conclusive answer of the server was that it is the primary.
    private boolean primaryInMaintenance;

    private String problem = "";
    private String releaseCause = "";
    private boolean keepConnections;

    /// What the keeper needs of its node.
    ///
    /// @param permission what fencing says about the server of this host; does not block
    /// @param role the role of that server; empty if there is none. Blocks
    /// @param claim tells all other nodes that this one wants the address, and returns their answers. Blocks
    public record Node(
            Supplier<MonotonicTime> clock,
            WatchdogConfig.Lease lease,
            Supplier<WritePermission> permission,
            Supplier<Optional<ServerRole>> role,
            Supplier<List<NodeAnswer>> claim,
            HolderMarker marker,
            NoticeLog notices) {}

    /// @param address how messages name the address
    public AddressKeeper(String address, Node node, AddressDriver driver) {
        this.title = "the primary address " + address;
        this.node = node;
        this.driver = driver;
    }

    /// What this node tells the others.
    public synchronized AddressState state() {
        boolean harmless =
                state == AddressState.RELEASING && !assignmentRuns && driver.isReleasedLocally();
        return harmless ? AddressState.ABSENT : state;
    }

    /// Why the address is not here although it should be, or the reverse; empty if there is no such problem.
    public synchronized Optional<String> problem() {
        return Optional.of(problem).filter(text -> !text.isEmpty());
    }

    /// Answers a node that wants the address. If that node may take it, this host is no longer the last holder.
    AddressState claimed() {
        if (state().isFree()) {
            node.marker().clear();
        }
        return state();
    }

    /// Renews the lease, or begins to release the address. Call it whenever fencing has news, and regularly.
    ///
    /// When this returns after the server has ended, the kernel keeps the address for one more second at most. The leader
    /// may be told only then, because it does not wait for the rest of the permit.
    public synchronized void review() {
        MonotonicTime now = node.clock().get();
        WritePermission permission = node.permission().get();
        if (isWanted() && now.hasReached(leaseEnds)) {
            giveUp(now, "its lease has expired", true);
        }
        switch (permission.kind()) {
            case PERMITTED -> {
                primaryInMaintenance = true;
                want(now, permission.expires() ? permission.until() : ownLease(now));
            }
            case MAINTENANCE -> {
                if (primaryInMaintenance) {
                    want(now, ownLease(now));
                } else {
                    giveUp(now, "the server on this host is no longer the primary", false);
                }
            }
            case SUSPENDED -> giveUp(now, "the server on this host may not accept writes", true);
            case NO_PRIMARY -> {
                primaryInMaintenance = false;
                giveUp(now, "the server on this host is no longer the primary", false);
            }
            case UNDECIDED -> {} // Maintenance mode has just ended; the current lease runs on.
        }
        if (now.hasReached(retryAt)) {
            order();
        }
    }

    /// The time until [#review] is due at the latest.
    public synchronized Duration patience() {
        Duration regular = node.lease().shortest().beaconInterval();
        return isWanted()
                ? Durations.shorter(regular, leaseEnds.since(node.clock().get()))
                : regular;
    }

    private boolean isWanted() {
        return state != AddressState.ABSENT && state != AddressState.RELEASING;
    }

    private MonotonicTime ownLease(MonotonicTime now) {
        return now.plus(node.lease().shortest().length());
    }

    private void want(MonotonicTime now, MonotonicTime until) {
        if (state == AddressState.ABSENT) {
            enter(AddressState.WAITING);
            waitingSince = now;
        }
        if (!until.equals(leaseEnds) && isWanted()) {
            leaseEnds = until;
            if (state != AddressState.WAITING) {
                driver.renew(until, timeline);
            }
        }
    }

    private void giveUp(MonotonicTime now, String cause, boolean mayReturn) {
        if (state == AddressState.WAITING) {
            enter(AddressState.ABSENT);
        } else if (isWanted()) {
            if (now.isBefore(leaseEnds)) {
                driver.renew(now.plus(LAST_LEASE), timeline);
            }
            releaseCause = cause;
            keepConnections = mayReturn;
            enter(AddressState.RELEASING);
            order();
        }
    }

    private void enter(AddressState next) {
        state = next;
        ticket++;
        problem = "";
        retryAt = MonotonicTime.NEVER;
        retryPause = RETRY;
    }

    private void order() {
        retryAt = MonotonicTime.NEVER;
        if (state == AddressState.ASSIGNING) {
            assignmentRuns = true;
            driver.assign(++ticket);
        } else {
            driver.release(++ticket, keepConnections);
        }
    }

    /// Asks the server for its role and the other nodes for the address, as far as that is needed now. Blocks.
    public void inquire() {
        boolean inMaintenance = node.permission().get().kind() == WritePermission.Kind.MAINTENANCE;
        if (!inMaintenance && state() != AddressState.WAITING) {
            return;
        }
        Optional<ServerRole> role = node.role().get();
        if (inMaintenance) {
            role.ifPresent(this::observe);
        }
        role.filter(ServerRole::isPrimary)
                .ifPresent(primary -> claim(primary.report().position().timeline()));
    }

    private synchronized void observe(ServerRole role) {
        int known = role.view().primary();
        boolean replaced = known >= 0 && known != role.report().backend();
        boolean mayBePrimary =
                role.report().is(Report.State.PRIMARY) || role.report().is(Report.State.UNKNOWN);
        primaryInMaintenance =
                role.isPrimary() || (primaryInMaintenance && mayBePrimary && !replaced);
        review();
    }

    private void claim(long current) {
        long asked;
        synchronized (this) {
            if (state != AddressState.WAITING) {
                return;
            }
            asked = ticket;
        }
        boolean wasLastHolder = node.marker().isSetFor(current);
        if (decide(asked, node.claim().get(), wasLastHolder, current)) {
            node.marker().set(current);
        }
    }

    /// @return whether the assignment has begun
    private synchronized boolean decide(
            long asked, List<NodeAnswer> answers, boolean wasLastHolder, long current) {
        review();
        if (ticket != asked) {
            return false;
        }
        Duration waited = node.clock().get().since(waitingSince);
        boolean expires = node.permission().get().expires();
        Optional<String> obstacle =
                new Claim(answers, wasLastHolder, expires, waited, node.lease().shortest().linger())
                        .obstacle();
        if (obstacle.isEmpty()) {
            timeline = current;
            enter(AddressState.ASSIGNING);
            driver.renew(leaseEnds, timeline);
            order();
        } else if (waited.compareTo(QUIET_WAIT) >= 0 && !obstacle.get().equals(problem)) {
            problem = obstacle.get();
            node.notices()
                    .tell(
                            "PRIMARY_IP_WAITING",
                            NoticeLevel.WARN,
                            title + " is not assigned yet: " + problem);
        }
        return obstacle.isEmpty();
    }

    /// Takes the result of [AddressDriver#assign].
    public synchronized void assigned(long ended, boolean succeeded, String detail) {
        assignmentRuns = false;
        if (ended != ticket) {
            return;
        }
        if (succeeded) {
            enter(AddressState.HELD);
            node.notices()
                    .tell(
                            "PRIMARY_IP_ASSIGNED",
                            NoticeLevel.INFO,
                            title + " is assigned to this host: " + detail);
        } else {
            failed("assigned", detail);
            retryPause = Durations.shorter(Durations.times(retryPause, 2), RETRY_MAX);
        }
    }

    /// Takes the result of [AddressDriver#release].
    public synchronized void released(long ended, boolean succeeded, String detail) {
        if (ended != ticket) {
            return;
        }
        if (succeeded) {
            enter(AddressState.ABSENT);
            node.notices()
                    .tell(
                            "PRIMARY_IP_RELEASED",
                            NoticeLevel.INFO,
                            title + " is released, because " + releaseCause);
        } else {
            failed("released", detail);
        }
    }

    private void failed(String action, String detail) {
        problem = "it could not be " + action + ": " + detail;
        retryAt = node.clock().get().plus(retryPause);
        node.notices()
                .tell(
                        "PRIMARY_IP_FAILED",
                        NoticeLevel.ERROR,
                        title
                                + " could not be "
                                + action
                                + ", and this node tries again: "
                                + detail);
    }
}
