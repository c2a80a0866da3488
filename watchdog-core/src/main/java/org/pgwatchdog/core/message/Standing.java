package org.pgwatchdog.core.message;

import org.pgwatchdog.core.model.QuorumStatus;

/// The node status in node info and beacon messages: the sender's uptime, its time in the current state and, on a
/// leader, the quorum (protocol v4, 7.2 keys 12 to 16 and 7.3). The name does not refer to standing for election.
///
/// @param secondsSinceStartup whole seconds since the sender's watchdog started
/// @param secondsSinceCurrentState whole seconds in its current state
/// @param quorum the last value the sender computed; outdated unless it leads
/// @param standbyCount `AliveNodeCount`: standbys joined to the sender, itself not counted
/// @param escalated whether the sender has started to assign the virtual IP
public record Standing(
        int secondsSinceStartup,
        int secondsSinceCurrentState,
        QuorumStatus quorum,
        int standbyCount,
        boolean escalated) {}
