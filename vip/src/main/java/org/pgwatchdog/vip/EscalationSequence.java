package org.pgwatchdog.vip;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Waits;

/// The steps of a takeover and of a step-down: the operator's command, then the virtual IP (protocol v4, 11.3; native
/// `wd_escalation.c`).
///
/// As natively, the virtual IP follows however the command ended, and it alone decides the result: a failed command is
/// a warning. But `wd_escalation_command` holds the address up for [#HEAD_START] at most, and then runs beside it: Pgpool-II's
/// own example asks each other host by ssh and waits five seconds for one that is down. A step-down ends such a
/// command. `wd_de_escalation_command` may take `vip_command_timeout`, but at most half of the whole limit, so that
/// the rest is left for the virtual IP. The native first step, clearing the query cache, is left to the caller. Thread-safe if
/// its parts are; blocks.
public final class EscalationSequence {
    /// Longer than the same script needs if all hosts are up.
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    private static final VipOutcome LEASE_OVER =
            new VipOutcome.Failed("not assigned: this node's lease or leadership has ended");

    private final EscalationCommand onUp;
    private final EscalationCommand onDown;
    private final VirtualIp vip;
    private final Optional<InetAddress> address;
    private final Duration commandTimeout;

    /// The latest `wd_escalation_command`. A step-down and the next takeover end it, because it may drop the address from
    /// other hosts.
    private final BackgroundCommand escalation = new BackgroundCommand("escalation");

    /// @param onUp `wd_escalation_command`
    /// @param onDown `wd_de_escalation_command`
    /// @param vip the virtual IP
    /// @param address `delegate_ip`, for the commands' environment
    /// @param commandTimeout `vip_command_timeout`
    public EscalationSequence(
            EscalationCommand onUp,
            EscalationCommand onDown,
            VirtualIp vip,
            Optional<InetAddress> address,
            Duration commandTimeout) {
        this.onUp = onUp;
        this.onDown = onDown;
        this.vip = vip;
        this.address = address;
        this.commandTimeout = commandTimeout;
    }

    public EscalationCommand onUp() {
        return onUp;
    }

    public EscalationCommand onDown() {
        return onDown;
    }

    public VirtualIp vip() {
        return vip;
    }

    public Optional<InetAddress> address() {
        return address;
    }

    public Duration commandTimeout() {
        return commandTimeout;
    }

    /// Takes over: runs `wd_escalation_command`, then raises the virtual IP.
    ///
    /// @param lease called when the command has ended or its head start is over; empty if the lease has ended
    /// @return [VipOutcome.Held] if the address is up
    public VipOutcome up(Duration limit, Supplier<Optional<VipLease>> lease) {
        var budget = new TimeBudget(limit);
        String note = begin(limit);
        VipOutcome outcome =
                lease.get().map(rest -> vip.acquire(budget.remaining(), rest)).orElse(LEASE_OVER);
        return note.isEmpty() ? outcome : outcome.noting(onUp.key() + note);
    }

    /// Runs `wd_escalation_command` until its end or the end of its head start.
    ///
    /// @return what to say of it; empty if it succeeded
    private String begin(Duration limit) {
        if (onUp.isEmpty()) {
            return "";
        }
        var succeeded = new CompletableFuture<Boolean>();
        escalation.start(() -> {
            try {
                boolean done = onUp.run(address, commandTimeout).isEmpty();
                succeeded.complete(done);
            } finally {
                succeeded.complete(false);
            }
        });
        Duration headStart = atMostHalf(HEAD_START, limit);
        try {
            return Waits.answer(succeeded, headStart)
                    .map(done -> done ? "" : " failed")
                    .orElse(" is still running");
        } catch (ExecutionException broken) {
            throw new IllegalStateException(broken);
        }
    }

    /// Steps down: runs `wd_de_escalation_command`, then drops the virtual IP.
    ///
    /// @return [VipOutcome.Released] if the address is gone
    public VipOutcome down(Duration limit) {
        return down(limit, this);
    }

    /// The same with the command and its time limit from a later configuration. The former command stays if it may be needed to undo
    /// what the former `wd_escalation_command` has done.
    public VipOutcome down(Duration limit, EscalationSequence later) {
        boolean undoes =
                !onDown.isEmpty()
                        && (later.onDown.isEmpty() || !later.onUp.text().equals(onUp.text()));
        EscalationCommand command = undoes ? onDown : later.onDown;
        var budget = new TimeBudget(limit);
        escalation.stop();
        boolean done = command.run(address, atMostHalf(later.commandTimeout, limit)).isEmpty();
        VipOutcome outcome = vip.release(budget.remaining());
        return done ? outcome : outcome.noting(onDown.key() + " failed");
    }

    /// Restores the virtual IP after it may have vanished while this node holds it. `wd_escalation_command` runs only if nothing
    /// else moves an address, and the `wd_de_escalation_command` of a former leader may have undone it.
    ///
    /// @param lease empty if the lease has ended
    public VipOutcome reassert(Duration limit, Supplier<Optional<VipLease>> lease) {
        if (vip instanceof NoVirtualIp && !onDown.isEmpty()) {
            return up(limit, lease);
        }
        return lease.get().map(rest -> vip.reassert(limit, rest)).orElse(LEASE_OVER);
    }

    private static Duration atMostHalf(Duration wanted, Duration limit) {
        // Not dividedBy: its first use takes some 50 ms, here those of a takeover.
        Duration half = Duration.ofNanos(limit.toNanos() / 2);
        return half.compareTo(wanted) < 0 ? half : wanted;
    }
}
