package org.pgwatchdog.vip.drift;

import java.util.List;

/// The check result that a monitor of the virtual IP returns for one check.
///
/// @param sightings the monitor's observations; empty if it cannot check yet
/// @param notReady what would prevent this node from assigning the address; filled by thorough checks only
public record VipLook(List<Sighting> sightings, List<Finding> notReady) {
    /// A check without observations.
    public static final VipLook NOTHING = new VipLook(List.of(), List.of());

    public VipLook {
        sightings = List.copyOf(sightings);
        notReady = List.copyOf(notReady);
    }
}
