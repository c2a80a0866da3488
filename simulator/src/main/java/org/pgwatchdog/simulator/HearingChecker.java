package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.TreeMap;
import org.pgwatchdog.core.model.NodeId;

/// Checks one process's life check while wall clocks are set. No peer may be declared dead if its heartbeats arrived
/// without a gap for a whole deadtime, however old their time stamps are. Time before a failed answer to a direct
/// question does not count.
final class HearingChecker {
    private final SimHost host;
    private final VirtualScheduler timeline;
    private final long gapMax;
    private final long deadtime;
    private final TreeMap<NodeId, Row> rows = new TreeMap<>();

    /// The uninterrupted series of heartbeats from one peer.
    private static final class Row {
        private long first;
        private long last;
        private long mute = Long.MIN_VALUE / 2;
    }

    HearingChecker(SimHost host, VirtualScheduler timeline, NodeSettings settings) {
        this.host = host;
        this.timeline = timeline;
        this.gapMax = settings.keepalive().multipliedBy(5).dividedBy(4).toNanos();
        // A margin, because the node's clock may be slow.
        this.deadtime = settings.deadtime().plus(Duration.ofMillis(500)).toNanos();
    }

    void arrived(NodeId peer) {
        long now = timeline.now();
        Row row = rows.computeIfAbsent(peer, _ -> new Row());
        row.first = now - row.last > gapMax ? now : row.first;
        row.last = now;
    }

    /// The peer was asked directly and did not answer.
    void wasMute(NodeId peer) {
        rows.computeIfAbsent(peer, _ -> new Row()).mute = timeline.now();
    }

    /// The life check declares the peer dead.
    void dead(NodeId peer) {
        long now = timeline.now();
        Row row = rows.get(peer);
        boolean comes =
                row != null
                        && now - row.last <= gapMax
                        && row.last - Math.max(row.first, row.mute) >= deadtime;
        if (comes) {
            throw Violation.safety(
                    "n%d takes n%s for dead though its heartbeats come".formatted(host.id(), peer));
        }
    }
}
