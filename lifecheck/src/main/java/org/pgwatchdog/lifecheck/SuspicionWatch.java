package org.pgwatchdog.lifecheck;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.detect.AccrualDetector;
import org.pgwatchdog.lifecheck.detect.Suspicion;

/// Warns early about silent peers. It passes heartbeats to the accrual detector and reports its suspicions. They have
/// no influence on whether a node counts as dead.
final class SuspicionWatch implements Watch {
    private final Duration keepalive;
    private final AccrualDetector detector;
    private final Verdicts verdicts;
    private MonotonicTime pausedUntil;
    private volatile List<Suspicion> latest = List.of();

    SuspicionWatch(LifecheckSettings settings, Verdicts verdicts, MonotonicTime now) {
        this.keepalive = settings.heartbeat().keepalive();
        this.detector =
                new AccrualDetector(
                        keepalive,
                        settings.heartbeat().deadtime(),
                        settings.peers().stream().map(NodeAddress::id).toList(),
                        now);
        this.verdicts = verdicts;
        this.pausedUntil = now;
    }

    @Override
    public void add(NodeAddress node) {
        detector.add(node.id());
    }

    @Override
    public void forget(NodeId node) {
        detector.forget(node);
    }

    /// Handles one authentic heartbeat.
    void received(NodeId peer, MonotonicTime receivedAt) {
        detector.observe(receivedAt, peer);
    }

    /// The result of the last check, at most half a keepalive old. Thread-safe.
    List<Suspicion> latest() {
        return latest;
    }

    @Override
    public MonotonicTime deadline() {
        return detector.deadline().laterOf(pausedUntil);
    }

    /// Suspects no peer while nodes must not be judged. The detector treats that time like a pause of this process.
    @Override
    public void run(MonotonicTime now) {
        if (!verdicts.mayJudgeNodes()) {
            pausedUntil = now.plus(keepalive);
            return;
        }
        verdicts.suspicions(detector.check(now));
        latest = detector.suspicions(now);
    }
}
