package org.pgwatchdog.daemon.key;

/// The steps of a change of the key, in their order. Every node completes a step before any node begins the next one. Each
/// step can be repeated, and the cluster can run indefinitely between any two. The names are part of the protocol.
enum KeyStep {
    /// Checks that the node can take part. Changes no key.
    INSPECT,
    /// Accepts the new key beside the old one.
    ACCEPT,
    /// Uses the new key, and still accepts the old one.
    SWITCH,
    /// On the primary's host, sets the database password that belongs to the new key.
    SET_PASSWORD,
    /// Stores the new password, and waits until every attached backend accepts it.
    CONFIRM_PASSWORD,
    /// Forgets the old key.
    FINISH
}
