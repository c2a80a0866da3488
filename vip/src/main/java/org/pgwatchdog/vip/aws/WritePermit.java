package org.pgwatchdog.vip.aws;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.vip.VipLease;

/// The permission to make AWS lead to this node. It lasts from an acquire until the lease ends, the node releases the
/// address, or a later acquire replaces it.
///
/// It is checked at the last moment before each change is sent, so that a node that was paused, or whose name lookup
/// hung, sends nothing as a former leader. AWS has no conditional writes for routes, so only the new leader can repair
/// a change that is already on its way. Thread-safe.
public final class WritePermit implements BooleanSupplier {
    /// More than a renewal needs from the other nodes to this object.
    private static final Duration RENEWAL_MARGIN = Duration.ofSeconds(1);

    private final Pace pace;
    private final boolean limited;
    private final long term;
    private volatile long end;

    /// The longest rest of a lease that was seen: its length, but for the way of the renewal to this object.
    private volatile long length;

    private volatile boolean revoked;

    private WritePermit(Pace pace, boolean limited, long end, long term) {
        this.pace = pace;
        this.limited = limited;
        this.end = end;
        this.length = limited ? end - pace.nanos() : 0;
        this.term = term;
    }

    /// A permit that lasts as long as the lease.
    public static WritePermit of(VipLease lease, Pace pace) {
        return switch (lease) {
            case VipLease.Unlimited _ -> new WritePermit(pace, false, 0, 0);
            case VipLease.Remaining(var remaining, _, var term) ->
                    new WritePermit(pace, true, pace.nanos() + remaining.toNanos(), term);
        };
    }

    /// Extends the permit to the newer lease. A revoked permit stays revoked, and one without an end stays so.
    public void renew(VipLease lease) {
        if (lease instanceof VipLease.Remaining(var remaining, _, _)) {
            length = Math.max(length, remaining.toNanos());
            end = pace.nanos() + remaining.toNanos();
        }
    }

    /// Whether the other nodes have renewed the lease after a moment, in the time of [Pace#nanos]. True for a permit
    /// without an end. False if that is too close to call.
    boolean isRenewedSince(long moment) {
        return !limited || (getAsBoolean() && end - length - moment > RENEWAL_MARGIN.toNanos());
    }

    /// The term of leadership in which it was given; 0 if unknown.
    long term() {
        return term;
    }

    /// Ends the permit now.
    public void revoke() {
        revoked = true;
    }

    /// Whether a change may be sent now.
    @Override
    public boolean getAsBoolean() {
        return !revoked && (!limited || end - pace.nanos() > 0);
    }

    /// The shorter of a limit and what is left of the lease; zero if the permit has ended.
    Duration atMost(Duration limit) {
        if (!getAsBoolean()) {
            return Duration.ZERO;
        }
        return limited ? Deadline.shorter(Duration.ofNanos(end - pace.nanos()), limit) : limit;
    }
}
