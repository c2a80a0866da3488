package org.pgwatchdog.daemon.ending;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;

/// Decides what a node does when its host is about to end. The virtual IP is more important than moving it early: if no
/// other node can lead, this one keeps it until the end. Pure.
final class HostTerminationPolicy {
    /// The interval after which an unsuccessful switchover is ordered again. A switchover waits until the address is
    /// released, which may take a command.
    static final Duration ASK_AGAIN = Duration.ofSeconds(10);

    /// The time without any leader after which this node may lead despite the notice.
    static final Duration LEADERLESS_MAX = Duration.ofSeconds(10);

    private final boolean canStandAside;
    private @Nullable Duration askedAt;
    private @Nullable Duration leaderSeenAt;
    private String asked = "";
    private String handedOver = "";

    /// This node's role in the cluster.
    enum Place {
        /// This node leads, and another could take over.
        LEADS,
        /// This node leads, and no other could take over.
        LEADS_ALONE,
        /// This node leads a paused cluster.
        LEADS_PAUSED,
        /// Another node leads.
        FOLLOWS,
        /// No node leads.
        LEADERLESS;

        static Place of(ClusterSnapshot cluster) {
            if (cluster.localNode().state() != WatchdogState.LEADER) {
                return cluster.leader().filter(id -> !id.equals(cluster.local())).isPresent()
                        ? FOLLOWS
                        : LEADERLESS;
            }
            if (cluster.paused()) {
                return LEADS_PAUSED;
            }
            return cluster.nodes().stream().anyMatch(Place::canLead) ? LEADS : LEADS_ALONE;
        }

        /// Whether the node could lead. A node that stands aside announces a negative priority.
        private static boolean canLead(NodeSnapshot node) {
            return node.joined() && node.priority() >= 0;
        }
    }

    /// The decision.
    ///
    /// @param handOver whether to order a switchover now
    /// @param standAside whether this node must not stand for election
    record Step(boolean handOver, boolean standAside) {}

    /// @param canStandAside whether the protocol lets a node stand aside. If not, the node hands over only once per
    /// notice, so that two such nodes do not hand over to each other forever.
    HostTerminationPolicy(boolean canStandAside) {
        this.canStandAside = canStandAside;
    }

    /// @param now the time since any fixed moment
    Step next(Duration now, HostNotice notice, Place place) {
        boolean leads = place != Place.FOLLOWS && place != Place.LEADERLESS;
        if (place == Place.FOLLOWS) {
            leaderSeenAt = now;
        }
        if (!leads && asked.equals(notice.id())) {
            handedOver = notice.id();
        }
        return switch (notice.grade()) {
            case LATER -> new Step(false, false);
            case MAY_END -> new Step(place == Place.LEADS && mayAsk(now, notice, true), false);
            case ENDS ->
                    new Step(
                            place == Place.LEADS && mayAsk(now, notice, !canStandAside),
                            canStandAside && !leads && isRecent(leaderSeenAt, now, LEADERLESS_MAX));
        };
    }

    private boolean mayAsk(Duration now, HostNotice notice, boolean once) {
        if (isRecent(askedAt, now, ASK_AGAIN) || (once && handedOver.equals(notice.id()))) {
            return false;
        }
        askedAt = now;
        asked = notice.id();
        return true;
    }

    private static boolean isRecent(@Nullable Duration then, Duration now, Duration limit) {
        return then != null && now.minus(then).compareTo(limit) < 0;
    }
}
