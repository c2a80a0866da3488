package org.pgwatchdog.replication;

/// The codes of the events that a failover or switchover records. The names are stable (docs/reference/events.md).
public enum PromotionEvent {
    /// The failover or switchover has begun. The text gives its cause.
    PROMOTION_STARTED,
    /// A step begins, or the failover has to wait.
    PROMOTION_STEP,
    /// The state and LSN of one server when the servers were compared.
    PROMOTION_CANDIDATE,
    /// How much WAL the promotion loses, or that this is unknown.
    PROMOTION_LOSS,
    /// The standby that is about to be promoted, and why.
    PROMOTION_CHOICE,
    /// The chosen standby runs as the primary.
    PRIMARY_CHANGED
}
