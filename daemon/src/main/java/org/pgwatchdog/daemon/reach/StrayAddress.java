package org.pgwatchdog.daemon.reach;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.logging.RepeatLimit;
import org.pgwatchdog.vip.VipOutcome;

/// Drops the virtual IP from this host if somebody else has put it there while another node leads: a person in an
/// outage, or the network configuration of the host. Two hosts would answer for it, and clients would reach now this pool,
/// now that one.
///
/// Acts at the second look in a row, because a hand-over may be under way. Does nothing without a leader that has the
/// quorum, and while the cluster is paused: then a person may have good reason to hold the address by hand. Not
/// thread-safe.
final class StrayAddress {
    private static final int LOOKS = 2;

    /// Whoever puts the address back again and again is named this often.
    private static final Duration TOLD_AGAIN_AFTER = Duration.ofMinutes(5);

    private final WatchedNode node;
    private final RepeatLimit repeats = new RepeatLimit(1, TOLD_AGAIN_AFTER);
    private int seen;

    StrayAddress(WatchedNode node) {
        this.node = node;
    }

    /// @param here whether the address is on this host
    void look(boolean here, ClusterSnapshot cluster) {
        Optional<NodeId> leader = cluster.leader().filter(id -> !id.equals(cluster.local()));
        boolean stray =
                here
                        && leader.isPresent()
                        && cluster.localNode().state() == WatchdogState.STANDBY
                        && cluster.quorum().permitsEscalation()
                        && !cluster.paused();
        seen = stray ? seen + 1 : 0;
        if (seen < LOOKS) {
            return;
        }
        node.dropStray()
                .get()
                .ifPresent(outcome -> {
                    seen = 0;
                    tell(outcome, PeersViews.nameOf(leader.orElseThrow(), cluster));
                });
    }

    private void tell(VipOutcome outcome, String leader) {
        boolean goneMeanwhile = outcome.succeeded() && outcome.detail().isEmpty();
        if (goneMeanwhile || repeats.admit("stray").isEmpty()) {
            return;
        }
        node.notices()
                .tell(
                        "VIP_STRAY",
                        outcome.succeeded() ? NoticeLevel.WARN : NoticeLevel.ERROR,
                        "the virtual IP was on this host, although "
                                + leader
                                + " is the leader: "
                                + outcome.detail()
                                + "; find out what assigned it: an administrator, or the network"
                                + " configuration of this host. To assign it manually, run pgwatchdog"
                                + " pause first");
    }
}
