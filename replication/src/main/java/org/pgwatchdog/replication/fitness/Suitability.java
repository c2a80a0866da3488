package org.pgwatchdog.replication.fitness;

/// What a finding means for one role, from the best to the worst.
public enum Suitability {
    /// It has no effect on the role.
    FIT,
    /// The host can have the role, but an otherwise equal host is preferred.
    LESS_SUITABLE,
    /// The host cannot serve in the role. It gets the role only if no other host can.
    UNFIT
}
