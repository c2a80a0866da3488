package org.pgwatchdog.daemon.drift;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.vip.VipOutcome;
import org.pgwatchdog.vip.VirtualIp;
import org.pgwatchdog.vip.drift.DriftRules;
import org.pgwatchdog.vip.drift.Stand;

/// What the monitors need from the node. Thread-safe.
public interface MonitoredNode {
    /// The current virtual IP.
    VirtualIp vip();

    /// This node's role for the virtual IP. Empty while the address is being raised or dropped, when monitors must not
    /// check it.
    Optional<Stand> stand();

    /// Whether the core confirms that this node leads, may hold the address, and moves are not paused. Blocks for a few
    /// seconds at most; no answer counts as no.
    boolean surelyLeads();

    /// Raises the address again on this host, if this node holds it and no other change is in progress. Blocks.
    ///
    /// @return empty if it was not tried
    Optional<VipOutcome> repairAddress();

    /// Called when [DriftWatch#lastingProblems] may have changed. Must not block.
    default void readinessChanged() {}

    /// The current rules.
    DriftRules rules();

    /// How long a leader may be silent before another node may lead (`vip_lease`).
    Duration lease();

    /// The time limit for a repair or a thorough check.
    Duration limit();
}
