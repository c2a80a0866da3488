package org.pgwatchdog.daemon;

import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.pgwatchdog.vip.VipLease;
import org.pgwatchdog.vip.VirtualIp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes renewed leases to the virtual IP's driver, while the address may be raised or dropped at the same time. One
/// renewal runs at a time; of several waiting ones, only the newest is carried out. Thread-safe, never blocks.
final class LeaseRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseRenewal.class);

    /// One thread, which ends when this node leads no more. Renewals therefore never overlap.
    private final ThreadPoolExecutor worker =
            new ThreadPoolExecutor(
                    1,
                    1,
                    30,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("lease").factory());

    private final AtomicBoolean waiting = new AtomicBoolean();
    private final Supplier<VirtualIp> vip;
    private final Supplier<Optional<VipLease>> lease;

    /// @param lease returns the remaining lease; called just before each renewal
    LeaseRenewal(Supplier<VirtualIp> vip, Supplier<Optional<VipLease>> lease) {
        this.vip = vip;
        this.lease = lease;
        worker.allowCoreThreadTimeOut(true);
    }

    /// Requests a renewal because the core has extended the lease.
    void request() {
        if (!waiting.getAndSet(true)) {
            worker.execute(this::renew);
        }
    }

    private void renew() {
        waiting.set(false);
        try {
            lease.get().ifPresent(vip.get()::renew);
        } catch (RuntimeException fault) { // The next renewal may succeed.
            LOG.error("could not renew the lease of the virtual IP", fault);
        }
    }
}
