package org.pgwatchdog.vip.drift;

/// An observation of the virtual IP that a monitor made from this node. Whether the observed state is the correct one
/// depends on which node is the leader.
public sealed interface Sighting {
    MonitorId monitor();

    /// The monitored item leads to this node.
    ///
    /// @param detail an explanation for operators
    record Here(MonitorId monitor, String detail) implements Sighting {}

    /// The monitored item does not lead to this node.
    ///
    /// @param target where it leads, to recognize the same target again; for a network interface its id
    /// @param dead whether it leads nowhere: missing, a black hole, or not associated
    /// @param finding the problem that this would be for a leader
    /// @param who what is known about the target already, for operators; may be empty
    record Away(MonitorId monitor, String target, boolean dead, Finding finding, String who)
            implements Sighting {}

    /// The check failed. A monitor without a target stands for its whole kind.
    record Unclear(MonitorId monitor, Finding finding) implements Sighting {}
}
