package org.pgwatchdog.core;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerAside;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.WatchdogState;

/// The peer reports of one remote node: what that node has reported about itself, in the order in which it sent the
/// reports.
///
/// There are two connections to each peer, so a packet on one connection can overtake an earlier packet on the other. A
/// standby node could then receive an outdated report of an election and leave the leader that it has just joined, and
/// the virtual IP would be unavailable for a moment. To prevent this, the content of an overtaken packet is replaced by
/// the newer content that has already arrived. The packet itself is still processed, because it may be the reply to a
/// request.
///
/// Not thread-safe.
public final class PeerNews {
    private @Nullable Latest latest;

    /// What the peer has said of itself, and the place of the packet that said the last of it.
    private record Latest(PeerAside.Place place, NodeInfo info) {
        /// A beacon asks for a promise, so it remains one as long as the peer leads.
        PeerMessage beacon() {
            return info.state() == WatchdogState.LEADER && info.standing().isPresent()
                    ? new PeerMessage.IAmLeader(
                            info.state(), info.standing().get(), info.extension())
                    : new PeerMessage.NodeInformation(info);
        }
    }

    /// Numbers what one process reports about itself, to all peers. Not thread-safe.
    public static final class Places {
        private final long process;
        private long sent;

        /// @param process a random number
        public Places(long process) {
            this.process = process;
        }

        /// The place of the next packet; empty if its message has no room for one.
        public Optional<PeerAside.Place> next(PeerMessage message) {
            return isNews(message)
                    ? Optional.of(new PeerAside.Place(process, ++sent))
                    : Optional.empty();
        }
    }

    /// Whether a message reports about its sender and has room for its place.
    private static boolean isNews(PeerMessage message) {
        return switch (message) {
            case PeerMessage.AddNode(var info) -> info.extension().isPresent();
            case PeerMessage.NodeInformation(var info) -> info.extension().isPresent();
            case PeerMessage.IAmLeader beacon -> beacon.extension().isPresent();
            default -> false;
        };
    }

    /// Whether the peer has said something of itself since it sent the packet with this place, and that is known here.
    public boolean isOvertaken(Optional<PeerAside.Place> place) {
        return latest != null && place.filter(latest.place()::isAfter).isPresent();
    }

    /// What an ADD NODE reports, as this node should take it; as [#inOrder(PeerMessage, Optional)].
    public NodeInfo inOrder(NodeInfo info, Optional<PeerAside.Place> place) {
        return inOrder(new PeerMessage.AddNode(info), place) instanceof PeerMessage.AddNode(var now)
                ? now
                : info;
    }

    /// The message as this node should take it.
    ///
    /// @param place where it belongs; empty from native nodes and earlier releases, whose messages stay as they are
    public PeerMessage inOrder(PeerMessage message, Optional<PeerAside.Place> place) {
        if (place.isEmpty() || !isNews(message)) {
            return message;
        }
        if (latest != null && isOvertaken(place)) {
            return switch (message) {
                case PeerMessage.AddNode _ -> new PeerMessage.AddNode(latest.info());
                case PeerMessage.IAmLeader _ -> latest.beacon();
                default -> new PeerMessage.NodeInformation(latest.info());
            };
        }
        NodeInfo info =
                switch (message) {
                    case PeerMessage.AddNode add -> add.info();
                    case PeerMessage.NodeInformation information -> information.info();
                    case PeerMessage.IAmLeader beacon when latest != null ->
                            latest.info().leading(beacon);
                    default -> null;
                };
        latest = info == null ? null : new Latest(place.get(), info);
        return message;
    }
}
