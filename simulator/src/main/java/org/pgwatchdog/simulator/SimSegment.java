package org.pgwatchdog.simulator;

import java.util.List;

/// The network segment of the virtual IP. It knows which hosts would answer for the address. A kernel drops the address
/// when its time is over. The class does not know which host should have the address.
///
/// @param <H> the hosts
final class SimSegment<H extends SimulatedHost<?>> {
    private final VirtualScheduler timeline;
    private final List<H> hosts;
    private final boolean[] raised;
    private final long[] expires;

    SimSegment(VirtualScheduler timeline, List<H> hosts) {
        this.timeline = timeline;
        this.hosts = hosts;
        this.raised = new boolean[hosts.size()];
        this.expires = new long[hosts.size()];
    }

    /// Adds the address to a host whose kernel keeps it until `expiry`, in virtual time.
    void raise(H host, long expiry) {
        if (timeline.now() < expiry) {
            raised[host.id()] = true;
            expires[host.id()] = expiry;
        }
    }

    /// Changes the time until which the kernel keeps the address, if it is there.
    void renew(H host, long expiry) {
        if (holds(host)) {
            expires[host.id()] = expiry;
        }
    }

    /// The same, but an address whose time is over comes back, unless it was dropped.
    void renewOrRevive(H host, long expiry) {
        expires[host.id()] = expiry;
    }

    /// Delays the moment at which the kernel drops the address.
    void linger(H host, long nanos) {
        if (holds(host)) {
            expires[host.id()] += nanos;
        }
    }

    void drop(H host) {
        raised[host.id()] = false;
    }

    boolean holds(H host) {
        return raised[host.id()] && timeline.now() < expires[host.id()];
    }

    /// The hosts that hold the address, including those whose process is dead.
    List<H> holders() {
        return hosts.stream().filter(this::holds).toList();
    }
}
