package org.pgwatchdog.vip;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.vip.linux.AddressText;
import org.pgwatchdog.vip.linux.InterfaceTable;
import org.pgwatchdog.vip.linux.LocalAddress;
import org.pgwatchdog.vip.linux.RouteNetlink;
import org.pgwatchdog.vip.linux.SystemCallException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the kernel remove the address when its lease is no longer renewed (safety rule S2). So the address outlives
/// the lease by no more than the kernel's precision of one second, even if this process is frozen, killed or stuck.
///
/// The kernel counts whole seconds. A remaining time of 1.96 s becomes 2 s if the lease's grace allows that, so that a
/// late renewal does not cost the address; otherwise it becomes 1 s, which is also the minimum. Without the privilege
/// to change addresses (a command may raise the address with sudo) the kernel cannot limit it, which is logged once.
///
/// An address that a command raises is limited from the moment it appears: call [#begin] before the command and
/// [#arrived] after it; renewals limit what they find in between.
///
/// Thread-safe. Each call takes one or a few system calls. [#end] waits for a running renewal, so that no renewal
/// restores an address that is dropped afterwards.
final class KernelLease {
    private static final Logger LOG = LoggerFactory.getLogger(KernelLease.class);

    /// By then a majority has elected another leader, or there is none.
    private static final Duration TAKEN_OVER_AFTER = Duration.ofSeconds(3);

    private final LocalVip local;
    private List<LocalAddress> held = List.of();
    private boolean on;
    private Duration grace = Duration.ZERO;
    private boolean complained;
    private long endsNanos;
    private long lengthNanos;
    private long longestNanos;
    private boolean keepsConnections;

    /// How a lease stood when its address was to be dropped.
    enum Ending {
        /// It was renewed until then, or there was none.
        IN_ORDER,
        /// Three quarters of it had passed since its last renewal, which does not happen before an orderly release.
        /// Or the address is expected to come back ([#keepConnections]).
        RUN_OUT,
        /// It had been over for so long that another node has the address, if any can: this host was frozen.
        TAKEN_OVER
    }

    KernelLease(LocalVip local) {
        this.local = local;
    }

    /// Starts to limit the address, which is on this host now or about to appear.
    synchronized void begin(VipLease lease) {
        on = true;
        held = List.of();
        lengthNanos = 0;
        longestNanos = 0;
        keepsConnections = false;
        local.stranded().stop();
        renew(lease);
    }

    /// Limits the address to a renewed lease, between [#begin] and [#end].
    synchronized void renew(VipLease lease) {
        if (!on || !(lease instanceof VipLease.Remaining rest)) {
            return;
        }
        endsNanos = System.nanoTime() + rest.remaining().toNanos();
        lengthNanos = rest.remaining().toNanos();
        longestNanos = Math.max(longestNanos, lengthNanos);
        grace = rest.grace();
        limitTo(rest);
    }

    /// Limits an address that has appeared since [#begin] to the rest of the lease.
    synchronized void arrived() {
        held = List.of();
        if (on && lengthNanos > 0) {
            limitTo(rest());
        }
    }

    /// Moves the address behind the host's own addresses if it comes before them ([OwnAddresses]).
    synchronized void yieldToOwnAddresses() {
        if (on) {
            local.ownAddresses().putFirst(lengthNanos > 0 ? seconds(rest()) : RouteNetlink.FOREVER);
        }
    }

    private VipLease.Remaining rest() {
        long left = endsNanos - System.nanoTime();
        return new VipLease.Remaining(Duration.ofNanos(Math.max(1, left)), grace);
    }

    private void limitTo(VipLease.Remaining rest) {
        try {
            limit(seconds(rest));
            if (System.nanoTime() - endsNanos >= 0) {
                // This process was paused, and the lease has ended. If the kernel had removed the
                // address already, the call above has restored it.
                local.removeEverywhere();
            }
        } catch (IOException e) {
            complain(e);
        }
    }

    /// Limits the address to the rest of its lease, because this process ends and leaves it to the next one.
    ///
    /// @throws IOException if the address is not here, or the kernel would keep it
    synchronized void leave(VipLease.Remaining rest) throws IOException {
        renew(rest);
        List<LocalAddress> present = local.table().holding(local.address());
        if (present.isEmpty()) {
            throw new IOException(AddressText.of(local.address()) + " is not on this host");
        }
        if (present.stream().anyMatch(LocalAddress::permanent)) {
            throw new IOException(
                    "the kernel does not limit the lifetime of " + AddressText.of(local.address()));
        }
    }

    /// Ends the renewals, because the address is about to be dropped. The kernel then removes it after a second even if
    /// the drop hangs; otherwise the lease of a paused cluster might keep it for minutes.
    synchronized Ending end() {
        long left = endsNanos - System.nanoTime();
        if (on && lengthNanos > 0 && outlivesDrop(left)) {
            try {
                limit(1);
            } catch (IOException e) {
                complain(e);
            }
        }
        on = false;
        held = List.of();
        if (keepsConnections) {
            return Ending.RUN_OUT;
        }
        if (lengthNanos == 0 || left >= lengthNanos / 4) {
            return Ending.IN_ORDER;
        }
        return -left > TAKEN_OVER_AFTER.toNanos() ? Ending.TAKEN_OVER : Ending.RUN_OUT;
    }

    /// See [VirtualIp#keepConnections].
    synchronized void keepConnections() {
        keepsConnections = true;
    }

    /// Deals with the connections that are still open after the address was dropped. A change of the leader takes about as
    /// long as a lease, and the address may come back after it.
    synchronized void dropped() {
        long patience = Math.max(StrandedConnections.PATIENCE_MIN.toNanos(), 2 * longestNanos);
        local.stranded().watch(Duration.ofNanos(patience));
    }

    /// Whether the remaining time is long enough to be cut to one second. The kernel may take two seconds for that, and
    /// dropping the address must never lengthen its lease.
    static boolean outlivesDrop(long restNanos) {
        return restNanos > Duration.ofSeconds(2).toNanos();
    }

    private void limit(int seconds) throws IOException {
        if (!held.isEmpty()) {
            try {
                limitAll(seconds);
                return;
            } catch (SystemCallException e) {
                if (e.lacksPrivilege()) {
                    throw e;
                }
                LOG.debug("the interface of the virtual IP has changed", e);
            }
        }
        InterfaceTable table = local.table();
        List<LocalAddress> present =
                table.holding(local.address()).stream()
                        .map(one -> OwnAddresses.besideOthers(one, table))
                        .toList();
        for (LocalAddress one : present) {
            if (one.managesSharedRoute() && one.permanent()) {
                // Some kernels (6.18) remove the route at once when its address gets its first
                // lifetime.
                RouteNetlink.limit(one.managingRoute(false), seconds);
            }
            RouteNetlink.limit(one, seconds);
        }
        // Other addresses of its network may change who manages the route, so such an address is
        // looked up each time.
        held = present.stream().anyMatch(LocalAddress::managesSharedRoute) ? List.of() : present;
    }

    private void limitAll(int seconds) throws IOException {
        for (LocalAddress one : held) {
            RouteNetlink.limit(one, seconds);
        }
    }

    private void complain(IOException e) {
        if (!complained) {
            complained = true;
            LOG.warn(
                    "the kernel cannot limit the lifetime of the virtual IP to the lease; a"
                            + " frozen host would keep the address: error={}",
                    e.getMessage());
        }
    }

    /// The lifetime for the kernel, in seconds, for this remaining time of a lease.
    static int seconds(VipLease.Remaining rest) {
        long floor = Math.max(1, rest.remaining().toSeconds());
        Duration next = Duration.ofSeconds(floor + 1);
        boolean exact = rest.remaining().equals(Duration.ofSeconds(floor));
        boolean allowed =
                next.plus(VipLimits.KERNEL_EXPIRY_LATE)
                                .compareTo(rest.remaining().plus(rest.grace()))
                        <= 0;
        return Math.toIntExact(!exact && allowed ? floor + 1 : floor);
    }
}
