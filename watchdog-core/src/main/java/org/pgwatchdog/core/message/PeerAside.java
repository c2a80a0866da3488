package org.pgwatchdog.core.message;

import java.util.Optional;
import org.pgwatchdog.core.model.HybridTime;
import org.pgwatchdog.core.model.VipReach;

/// Packet metadata that pgwatchdog nodes exchange in addition to the message. It is never passed to the core.
///
/// @param stamp when the packet was sent, on the sender's hybrid clock; empty if not given
/// @param vip whether the sender reaches the service through the virtual IP; empty if it cannot tell or does not report
///     it. Sent only together with a [PeerExtension]
/// @param place where the packet belongs among those of its sender; empty if not given. Sent only together with a
///     [PeerExtension]
public record PeerAside(Optional<HybridTime> stamp, Optional<VipReach> vip, Optional<Place> place) {
    /// No metadata.
    public static final PeerAside NONE = new PeerAside(Optional.empty(), Optional.empty());

    /// The place of a packet among those that one process has sent to anybody.
    ///
    /// @param process a random number that the process has chosen
    /// @param number higher than those of earlier packets
    public record Place(long process, long number) {
        /// Whether the same process has sent this packet later than the other.
        public boolean isAfter(Place other) {
            return process == other.process && number > other.number;
        }
    }

    /// Metadata without a place.
    public PeerAside(Optional<HybridTime> stamp, Optional<VipReach> vip) {
        this(stamp, vip, Optional.empty());
    }

    /// Only the time of sending.
    public static PeerAside at(HybridTime stamp) {
        return new PeerAside(Optional.of(stamp), Optional.empty());
    }

    /// The same metadata with a place.
    public PeerAside placed(Place where) {
        return new PeerAside(stamp, vip, Optional.of(where));
    }
}
