package org.pgwatchdog.daemon.peer;

import java.util.Optional;
import org.pgwatchdog.core.message.PeerAside;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.NodeId;

/// What goes along with the messages of the cluster, in both directions, and never reaches the core.
/// Called on the mesh's event loop; must not block.
public interface PacketMetadata {
    /// What to say beside the next packet.
    PeerAside next();

    /// What a peer has said beside a message.
    void heard(NodeId peer, PeerMessage message, PeerAside aside);

    /// Whether this node's own pgpool runs; empty if that is not known.
    default Optional<Boolean> pgpoolUp() {
        return Optional.empty();
    }

    /// What a peer has said of its own pgpool in a node information; empty if nothing.
    default void heardOfPgpool(NodeId peer, Optional<Boolean> up) {}
}
