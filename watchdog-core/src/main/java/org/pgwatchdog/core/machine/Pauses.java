package org.pgwatchdog.core.machine;

import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.PauseMark;
import org.pgwatchdog.core.model.WatchdogState;

/// The pause of the whole cluster for maintenance. While it lasts no node stands for leader, and the VIP moves only
/// by an operator's order, not because of anything a node detects. The lease still applies: the leader asks for
/// longer promises, and holds the VIP only as long as a majority has given them.
final class Pauses {
    private final ClusterState cluster;
    private final Signal.Queue signals;
    private final List<Signal> heldBack = new ArrayList<>();

    Pauses(ClusterState cluster, Signal.Queue signals) {
        this.cluster = cluster;
        this.signals = signals;
    }

    /// Takes over what a peer reports about the pause, if that is newer.
    void heard(PauseMark mark, RemoteNode from) {
        if (cluster.lease().isOn() && mark.isNewerThan(cluster.pause())) {
            set(mark, from.quotedName());
        }
    }

    void set(PauseMark mark, String who) {
        boolean changed = mark.paused() != cluster.pause().paused();
        cluster.pause(mark);
        if (changed) {
            cluster.out()
                    .warn(NoticeCode.PAUSED, (mark.paused() ? "paused by " : "resumed by ") + who);
        }
        if (cluster.local().state() == WatchdogState.LEADER) {
            if (mark.paused()) {
                cluster.lease().askSoon();
            } else {
                cluster.lease().shorten();
            }
        }
        cluster.sender().announceToVoters();
        if (!mark.paused()) {
            heldBack.forEach(signals::add);
            heldBack.clear();
            signals.add(new Signal.QuorumChanged());
        }
    }

    /// Holds back a signal that would cost the VIP, if this node leads a paused cluster.
    ///
    /// @return true if the signal waits for the end of the pause
    boolean holdsBack(Signal signal) {
        boolean waits = cluster.pause().paused() && cluster.local().state() == WatchdogState.LEADER;
        if (waits) {
            heldBack.removeIf(other -> other.getClass() == signal.getClass());
            heldBack.add(signal);
        }
        return waits;
    }

    /// Forgets held-back signals of this kind, because their cause has passed.
    void forget(Class<? extends Signal> kind) {
        heldBack.removeIf(kind::isInstance);
    }
}
