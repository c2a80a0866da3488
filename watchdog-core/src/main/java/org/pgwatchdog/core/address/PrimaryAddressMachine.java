package org.pgwatchdog.core.address;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.WatchdogConfig;

/// Decides when this host has the primary address (docs/connect/primary-address.md).
///
/// The address is assigned when the server is the writable primary and the [Claim] finds no obstacle. Its lease is the server's
/// permit to accept writes, so the kernel removes it even if this process hangs. If the permit does not expire, and in
/// maintenance mode, this class renews a lease of the usual length itself.
///
/// A server that is too busy to answer a query keeps the address. Only fencing, or an answer that names another role, takes
/// it away.
///
/// Not thread-safe. No method blocks.
public final class PrimaryAddressMachine {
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

    /// What the machine needs of its node.
    ///
    /// @param permission what fencing says about the server of this host; does not block
    public record Node(
            Supplier<MonotonicTime> clock,
            WatchdogConfig.Lease lease,
            Supplier<WritePermission> permission,
            Notices notices) {}

    /// Receives the events for the log and the history.
    public interface Notices {
        void tell(String code, NoticeLevel level, String text);
    }

    /// @param address how messages name the address
    public PrimaryAddressMachine(String address, Node node, AddressDriver driver) {
        this.title = "the primary address " + address;
        this.node = node;
        this.driver = driver;
    }

    /// What this node tells the others.
    public AddressState state() {
        boolean harmless =
                state == AddressState.RELEASING && !assignmentRuns && driver.isReleasedLocally();
        return harmless ? AddressState.ABSENT : state;
    }

    /// Why the address is not here although it should be, or the reverse; empty if there is no such problem.
    public Optional<String> problem() {
        return Optional.of(problem).filter(text -> !text.isEmpty());
    }

    /// Renews the lease, or begins to release the address. Call it whenever fencing has news, and regularly.
    ///
    /// When this returns after the server has ended, the kernel keeps the address for one more second at most. The leader
    /// may be told only then, because it does not wait for the rest of the permit.
    public void review() {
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
    public Duration patience() {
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
                driver.renew(now.plus(LAST_LEASE).earlierOf(leaseEnds), timeline);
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

    /// Takes the role of the server in maintenance mode, where fencing does not report it.
    ///
    /// @param mayBePrimary false if the server has another role, or has been replaced
    public void observe(boolean isPrimary, boolean mayBePrimary) {
        primaryInMaintenance = isPrimary || (primaryInMaintenance && mayBePrimary);
        review();
    }

    /// The ticket for [#decide], which must be taken before the other nodes are asked; empty unless this node is waiting.
    public OptionalLong beginClaim() {
        return state == AddressState.WAITING ? OptionalLong.of(ticket) : OptionalLong.empty();
    }

    /// Begins to assign the address if the answers of the other nodes allow it.
    ///
    /// @param current the timeline of the server, which has been found to be the primary
    /// @return whether the assignment has begun
    public boolean decide(
            long asked,
            List<NodeAnswer> answers,
            Expiries own,
            boolean wasLastHolder,
            long current) {
        review();
        if (ticket != asked) {
            return false;
        }
        Duration waited = node.clock().get().since(waitingSince);
        boolean expires = node.permission().get().expires();
        Optional<String> obstacle =
                new Claim(
                                answers,
                                own,
                                wasLastHolder,
                                expires,
                                waited,
                                node.lease().shortest().linger())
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
    public void assigned(long ended, boolean succeeded, String detail) {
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
    public void released(long ended, boolean succeeded, String detail) {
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
