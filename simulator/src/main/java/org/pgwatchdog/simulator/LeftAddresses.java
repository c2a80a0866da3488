package org.pgwatchdog.simulator;

import java.time.Duration;
import org.pgwatchdog.core.model.WatchdogConfig;

/// The address on hosts whose leader's process was restarted: left there for the next process, with nothing to drop it
/// but the kernel until that one has raised it again.
final class LeftAddresses {
    private final SimCluster cluster;
    private final Prng prng;
    private final long[] notes;
    private final boolean[] unguarded;
    private final boolean[] late;

    LeftAddresses(SimCluster cluster, Prng prng) {
        this.cluster = cluster;
        this.prng = prng;
        this.notes = new long[cluster.plan.nodes()];
        this.unguarded = new boolean[cluster.plan.nodes()];
        this.late = new boolean[cluster.plan.nodes()];
    }

    /// A process leaves the address to the next one, until the end of its lease in virtual time.
    void leave(SimHost host, long until) {
        notes[host.id()] = until;
        unguarded[host.id()] = true;
        late[host.id()] = false;
    }

    /// The note that the last process has written is lost.
    void forget(SimHost host) {
        notes[host.id()] = 0;
    }

    /// The process of this host has raised or dropped the address itself.
    void taken(SimHost host) {
        unguarded[host.id()] = false;
    }

    /// Whether the kernel alone drops the address if the process of this host is dead.
    boolean isUnguarded(SimHost host) {
        return unguarded[host.id()];
    }

    /// Whether a dead process of this host has left its lease to the next one, and it still lasts.
    boolean holdsLease(SimHost host) {
        return host.life().isEmpty()
                && unguarded[host.id()]
                && cluster.segment.holds(host)
                && cluster.timeline.now() < notes[host.id()];
    }

    /// The process of this host is dead: the kernel is late when it drops the address, once.
    void abandon(SimHost host) {
        if (!late[host.id()]) {
            late[host.id()] = true;
            cluster.segment.linger(
                    host, prng.nanosBetween(Duration.ZERO, WatchdogConfig.Lease.KERNEL_LATE));
        }
    }

    /// A new process starts and reads the note, once.
    ///
    /// @return how long the address may stay; zero if it was not left here, or is gone
    Duration find(SimHost host) {
        long rest = notes[host.id()] - cluster.timeline.now();
        notes[host.id()] = 0;
        boolean here = unguarded[host.id()] && cluster.segment.holds(host);
        // The clock of a host may be 1 % slow.
        return here && rest > 0 ? Duration.ofNanos(rest - rest / 50) : Duration.ZERO;
    }
}
