package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.event.Event;

/// The counterpart of the daemon's EscalationRunner for one process, with the same rules. One operation runs at a time,
/// with a random duration and result. The newest order counts; an order that has not begun when the next one comes ends
/// as superseded. An order to release the address interrupts a raise in progress; a release is never interrupted. Each
/// ticket gets exactly one answer.
final class SimEscalation {
    /// The timeout of each command (`vip_command_timeout`).
    static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

    /// The time needed to prepare a raise.
    private static final Duration PREPARE_MAX = Duration.ofMillis(80);

    /// The time from an interruption until the command and its children have ended.
    private static final Duration INTERRUPT_MAX = Duration.ofMillis(200);

    /// A kernel that must keep the address for one more second may need up to two.
    private static final Duration KERNEL_DROP = Duration.ofSeconds(2);

    private final SimHost host;
    private final SimSegment<SimHost> segment;
    private final VirtualScheduler timeline;
    private final Prng prng;
    private final RouteKeeper routes;
    private final NodeLife life;
    private final SimCluster cluster;
    private @Nullable Order current;
    private @Nullable Order next;
    private boolean releaseFailed;
    private long repairs;
    private long expiry = Long.MAX_VALUE;

    SimEscalation(NodeLife life, SimCluster cluster) {
        this.life = life;
        this.cluster = cluster;
        this.host = life.host;
        this.segment = cluster.segment;
        this.timeline = cluster.timeline;
        this.prng = life.prng;
        this.routes = life.routes;
    }

    void raise(long ticket) {
        submit(
                new Order(
                        ticket,
                        true,
                        (succeeded, detail) ->
                                tell(new Event.EscalationEnded(ticket, succeeded, detail))));
    }

    void drop(long ticket) {
        routes.revoke();
        submit(
                new Order(
                        ticket,
                        false,
                        (succeeded, detail) ->
                                tell(new Event.DeescalationEnded(ticket, succeeded, detail))));
    }

    /// Sets the time until which the kernel may keep the address, in virtual time.
    void renew(long until) {
        expiry = until;
        routes.renew(until);
        segment.renew(host, until);
    }

    /// Raises the address again, if no operation is in progress. An order to release it interrupts the repair. The core
    /// did not order the repair and gets no event.
    ///
    /// @param failed runs if the repair fails
    void repair(Runnable failed) {
        if (current == null) {
            submit(
                    new Order(
                            --repairs,
                            true,
                            (succeeded, _) -> {
                                if (!succeeded) {
                                    failed.run();
                                }
                            }));
        }
    }

    /// Prepares the next raise without raising the address.
    void prepare(long ticket) {
        timeline.after(
                prng.between(Duration.ofMillis(1), PREPARE_MAX),
                () -> tell(new Event.VipPrepared(ticket, true, "simulated")));
    }

    /// Handles the death of the process; its commands die with it.
    void abandon() {
        current = null;
        next = null;
    }

    boolean isBusy() {
        return current != null;
    }

    /// Whether a release is in progress, or the last operation was a failed release. The address is still there then,
    /// but not because of a mistake of the core.
    boolean releasing() {
        return releaseFailed
                || (current != null && !current.raise())
                || (next != null && !next.raise());
    }

    private void submit(Order order) {
        Order superseded = next;
        next = order;
        if (superseded != null) {
            superseded.ended().accept(false, "superseded before it began");
        }
        Order running = current;
        if (running == null) {
            beginNext();
        } else if (running.raise() && !order.raise()) {
            interrupt(running);
        }
    }

    /// Kills the running command. Changes that it made before remain.
    private void interrupt(Order running) {
        boolean raised = prng.chance(Ratio.percent(30));
        timeline.after(
                prng.between(Duration.ZERO, INTERRUPT_MAX),
                () -> {
                    if (running.equals(current) && raised) {
                        segment.raise(host, expiry);
                    }
                    end(running, false, "interrupted");
                });
    }

    private void beginNext() {
        Order order = next;
        current = order;
        next = null;
        if (order == null) {
            return;
        }
        if (order.raise()) {
            routes.permit(expiry);
        } else if (expiry != Long.MAX_VALUE) {
            segment.renew(host, Math.min(expiry, timeline.now() + KERNEL_DROP.toNanos()));
        }
        VipConduct how = cluster.vipConduct();
        if (prng.chance(how.hangs())) {
            timeline.after(COMMAND_TIMEOUT, () -> end(order, false, "timed out"));
            return;
        }
        boolean succeeds = !prng.chance(how.fails());
        Duration effect = prng.between(how.fastest(), how.slowest());
        if (succeeds && order.raise() && cluster.routes.isOn()) {
            timeline.after(effect, () -> lead(order));
            return;
        }
        timeline.after(effect, () -> end(order, succeeds, succeeds ? "done" : "exit status 1"));
    }

    /// Leads the route tables to this host after the address was raised on it.
    private void lead(Order order) {
        if (order.equals(current)) {
            segment.raise(host, expiry);
            routes.point(
                    COMMAND_TIMEOUT.toNanos(),
                    reached -> end(order, reached, reached ? "done" : "no table leads here"));
        }
    }

    private void end(Order order, boolean succeeded, String detail) {
        if (!order.equals(current)) {
            return;
        }
        releaseFailed = !succeeded && !order.raise();
        if (succeeded && order.raise()) {
            segment.raise(host, expiry);
        } else if (succeeded) {
            segment.drop(host);
        }
        if (succeeded) {
            cluster.leftAddresses.taken(host);
        }
        beginNext();
        order.ended().accept(succeeded, detail);
    }

    private void tell(Event event) {
        host.receive(() -> life.offer(event));
    }

    /// @param ended receives the success and the details
    private record Order(long ticket, boolean raise, BiConsumer<Boolean, String> ended) {}
}
