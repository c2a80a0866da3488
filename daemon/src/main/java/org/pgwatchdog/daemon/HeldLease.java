package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.vip.VipLease;

/// The lease that permits this node to hold the virtual IP, as last renewed by the core (safety rule S1). Without
/// leases, the permission is unlimited. Thread-safe.
final class HeldLease implements Supplier<Optional<VipLease>> {
    private final Optional<WatchdogConfig.Lease> terms;
    private final Supplier<MonotonicTime> clock;
    private volatile @Nullable Hold hold;

    private record Hold(MonotonicTime until, long term) {}

    /// @param terms the configured lease; empty without leases
    /// @param clock the core's clock
    HeldLease(Optional<WatchdogConfig.Lease> terms, Supplier<MonotonicTime> clock) {
        this.terms = terms;
        this.clock = clock;
    }

    void renew(MonotonicTime until, long term) {
        hold = new Hold(until, term);
    }

    /// The remaining lease; empty if it has ended or was never granted.
    @Override
    public Optional<VipLease> get() {
        if (terms.isEmpty()) {
            return Optional.of(VipLease.UNLIMITED);
        }
        Hold mine = hold;
        MonotonicTime now = clock.get();
        if (mine == null || now.hasReached(mine.until())) {
            return Optional.empty();
        }
        return Optional.of(
                new VipLease.Remaining(
                        Duration.ofNanos(mine.until().nanos() - now.nanos()),
                        terms.get().shortest().grace(),
                        mine.term()));
    }
}
