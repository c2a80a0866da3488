package org.pgwatchdog.vip.drift;

/// The virtual IP ownership of this node: whether the node holds the address during a check.
public sealed interface Stand {
    /// This node holds the address.
    ///
    /// @param hold a number that is different for each takeover
    /// @param mayRepair false while this node is not sure that it still leads, such as after having been frozen
    record Holding(long hold, boolean mayRepair) implements Stand {}

    /// Another node holds the address, or none does.
    record StandingBy() implements Stand {}
}
