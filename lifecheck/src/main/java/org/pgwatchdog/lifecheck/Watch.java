package org.pgwatchdog.lifecheck;

import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

/// One part of the life check that runs at certain times. Runs on the life check's thread only and never blocks.
interface Watch extends AutoCloseable {
    /// The latest time for the next call of [#run].
    MonotonicTime deadline();

    void run(MonotonicTime now);

    /// Takes over the settings that a reload can change.
    default void use(QuerySettings query, TrustedServerSettings trusted) {}

    /// Adds a peer.
    default void add(NodeAddress node) {}

    /// Discards what is known of a node.
    default void forget(NodeId node) {}

    /// Handles a packet that a node sent on its watchdog connection at `at`.
    default void heardOnLink(NodeId node, MonotonicTime at) {}

    @Override
    default void close() {}
}
