package org.pgwatchdog.vip;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.drift.VipMonitor;

/// The virtual IP of the cluster, as this node can raise and drop it.
///
/// Both operations are idempotent: acquiring a held address and releasing an absent one succeed. Calls block for about
/// their limit at most and are made from worker threads; concurrent calls of one object run one after the other.
/// Failures outside this process are returned as [VipOutcome], never thrown. An interrupt ends the call early as a
/// failure and stays set.
public interface VirtualIp extends AutoCloseable {
    /// Raises the address, announces it and verifies it.
    ///
    /// @param limit the most time the whole call may take
    /// @param lease how long the address may stay unless acquired again
    /// @return [VipOutcome.Held], [VipOutcome.Failed] or [VipOutcome.TimedOut]
    VipOutcome acquire(Duration limit, VipLease lease);

    /// Raises the address until it is released.
    default VipOutcome acquire(Duration limit) {
        return acquire(limit, VipLease.UNLIMITED);
    }

    /// Drops the address and verifies that it is gone.
    ///
    /// @return [VipOutcome.Released], [VipOutcome.Failed] or [VipOutcome.TimedOut]
    VipOutcome release(Duration limit);

    /// Whether this node holds the address now, read from the system where that is possible.
    boolean isHeld();

    /// Removes the address if an earlier run of this node left it behind. Called once, before joining the cluster.
    LeftOvers cleanUp(Duration limit);

    /// Prepares what raising the address will need: connections, names, credentials and facts about this host. Called
    /// repeatedly while this node runs, but not during a takeover; blocks for about the limit at most.
    ///
    /// @return what is missing for the address to work, one line each
    default List<String> prepare(Duration limit) {
        return List.of();
    }

    /// Restores what has vanished from this host while this node holds the address. Changes nothing outside this host,
    /// even if the method otherwise does.
    default VipOutcome reassert(Duration limit, VipLease lease) {
        return acquire(limit, lease);
    }

    /// Replaces the lease given to [#acquire(Duration, VipLease)] by a new one. Does nothing while the address is not
    /// up. Takes a few system calls at most, does not wait for other calls of this object, and never restores an
    /// address that was released.
    default void renew(VipLease lease) {}

    /// Stops telling the network that the address is here, because another host takes it over before this one releases
    /// it. Does not block.
    default void stopAnnouncing() {}

    /// Makes the next release leave the connections to the address open, because the address may come back soon. They end
    /// if another host takes the address, or if it stays away. Does not block.
    default void keepConnections() {}

    /// Whether [#leave] may work: the address is on an interface of this host and outlives this process.
    default boolean mayBeLeft() {
        return false;
    }

    /// Leaves the address on this host for the next process of this node. The kernel removes it when the lease ends,
    /// unless that process acquires it.
    ///
    /// @throws IOException if the kernel cannot do that; the address is then held as before
    default void leave(VipLease.Remaining lease) throws IOException {
        throw new IOException("this address is removed when the process exits");
    }

    /// The monitors of the address. Each may be used on its own thread, concurrently with the calls of this object.
    default List<VipMonitor> monitors() {
        return List.of();
    }

    /// Statistics of the calls to remote services, by action.
    default List<CallFigure> calls() {
        return List.of();
    }

    /// The AWS region in which the address is managed, once that is known; empty if it needs none.
    default Optional<Region> region() {
        return Optional.empty();
    }

    /// Sets who is told when an acquire finds out that the service which leads the address cannot be reached from this
    /// host. The acquire goes on all the same. The listener must not block.
    default void whenOutOfReach(Runnable listener) {}

    /// Closes connections. No method is called after it.
    @Override
    default void close() {}

    /// Whether an address is removed by itself when the lease given to [#acquire(Duration, VipLease)] ends.
    default boolean enforcesLease() {
        return false;
    }
}
