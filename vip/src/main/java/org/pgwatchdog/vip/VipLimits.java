package org.pgwatchdog.vip;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.vip.linux.RouteNetlink;

/// The limits of this module, and what happens at each.
public final class VipLimits {
    private VipLimits() {}

    /// Most words in a command line; a longer one is a configuration error (native `wd_if.c` cuts it off silently: its
    /// argument array has 24 places, the last one null).
    public static final int COMMAND_WORDS_MAX = 23;

    /// Number of unanswered pings after which a raised address that is not on this host counts as absent (native
    /// `wd_if.c WD_TRY_PING_AT_IPUP`).
    public static final int PING_TRIES_MAX = 3;

    /// Most bytes of a netlink answer; more addresses than fit are an error.
    public static final int NETLINK_DUMP_BYTES_MAX = RouteNetlink.LIST_BYTES_MAX;

    /// Times after the first announcement of a raised address at which it is repeated. The first repetition makes up
    /// for a lost packet. The second one comes when the former holder has dropped the address after a hand-over: who
    /// asked before may have heard that one. The next one comes after the neighbours' lock time: old kernels ignore a
    /// change within 1 s of the previous one (`net.ipv4.neigh.*.locktime`). The last one reaches switches that have just
    /// converged.
    public static final List<Duration> ANNOUNCE_AGAIN_AFTER =
            List.of(
                    Duration.ofMillis(50),
                    Duration.ofMillis(250),
                    Duration.ofMillis(1100),
                    Duration.ofSeconds(3));

    /// Longest delay with which the kernel removes an expired address (`net/ipv4/devinet.c check_lifetime`: the timer
    /// is rounded up by a quarter of a second at most).
    public static final Duration KERNEL_EXPIRY_LATE = Duration.ofMillis(250);

    /// Interval between reads of the interfaces while the kernel's notifications are unavailable.
    public static final Duration INTERFACE_POLL_INTERVAL = Duration.ofMillis(200);

    /// Interval between reads of the interfaces when there is no notification. The kernel reports if it had to drop
    /// one, so nothing depends on this.
    public static final Duration INTERFACE_RECHECK_INTERVAL = Duration.ofSeconds(30);
}
