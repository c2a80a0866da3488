package org.pgwatchdog.lifecheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.detect.HeartbeatDetector;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;
import org.pgwatchdog.lifecheck.probe.HeartbeatCounters;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;
import org.pgwatchdog.lifecheck.probe.RejectReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the heartbeat method. It passes heartbeats to the detector, contacts nodes with outdated or missing heartbeats
/// directly, and reports changes.
final class HeartbeatWatch implements Watch {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatWatch.class);

    private final LifecheckSettings settings;
    private final List<NodeAddress> peers;
    private final HeartbeatDetector detector;
    private final HeartbeatCounters counters;
    private final Verdicts verdicts;
    private final ProbeExecutor probeExecutor;
    private final Duration proofLimit;
    private final UnheardWatch unheard;
    private MonotonicTime pausedUntil;

    HeartbeatWatch(
            LifecheckSettings settings,
            HeartbeatCounters counters,
            Verdicts verdicts,
            ProbeExecutor probeExecutor,
            MonotonicTime now) {
        this.settings = settings;
        this.peers = new ArrayList<>(settings.peers());
        HeartbeatSettings heartbeat = settings.heartbeat();
        this.detector =
                new HeartbeatDetector(
                        heartbeat.keepalive(),
                        heartbeat.deadtime(),
                        settings.peers().stream().map(NodeAddress::id).toList(),
                        now);
        this.counters = counters;
        this.verdicts = verdicts;
        this.probeExecutor = probeExecutor;
        this.proofLimit = Durations.part(heartbeat.deadtime(), 1, 4);
        this.unheard = new UnheardWatch(detector, verdicts, probeExecutor, proofLimit);
        this.pausedUntil = now;
    }

    @Override
    public void add(NodeAddress node) {
        peers.add(node);
        detector.add(node.id());
    }

    @Override
    public void forget(NodeId node) {
        detector.forget(node);
    }

    /// Handles one heartbeat.
    void received(NodeId peer, long sendMicros, MonotonicTime receivedAt) {
        switch (detector.observe(receivedAt, peer, sendMicros)) {
            case COUNTED -> counters.countReceived();
            case COPY -> {
                // It shows nothing new.
            }
            case STALE -> {
                counters.countRejected(RejectReason.STALE);
                if (detector.wantsProof(receivedAt, peer)) {
                    prove(peer, receivedAt);
                }
            }
            case UNKNOWN_NODE -> counters.countRejected(RejectReason.UNKNOWN_SENDER);
        }
    }

    private void prove(NodeId peer, MonotonicTime began) {
        for (NodeAddress node : peers) {
            if (node.id().equals(peer)) {
                boolean sent =
                        probeExecutor.send(
                                "proof-" + peer,
                                Durations.times(proofLimit, 2),
                                () -> new GreetingProbe(proofLimit).ask(node),
                                outcome -> proved(node, began, outcome));
                LOG.debug(
                        "stale heartbeats, probing the node directly node={} asked={}", peer, sent);
            }
        }
    }

    private void proved(NodeAddress node, MonotonicTime began, ProbeOutcome outcome) {
        switch (outcome) {
            case ProbeOutcome.Answered _ -> {
                LOG.debug("node with stale heartbeats answers node={}", node.id());
                detector.vouch(began, node.id());
            }
            case ProbeOutcome.Failed(String reason, _) ->
                    LOG.info(
                            "heartbeats have old send times, and the node does not"
                                    + " answer: its clock was set back, or the heartbeats are"
                                    + " replayed node={} why=\"{}\"",
                            node.id(),
                            reason);
        }
    }

    /// Handles a packet on the peer's watchdog connection. Like a direct contact, it counts if the peer's heartbeats
    /// are outdated or have not arrived yet.
    @Override
    public void heardOnLink(NodeId peer, MonotonicTime at) {
        detector.spoke(at, peer);
    }

    Optional<MonotonicTime> lastHeard(NodeId peer) {
        return detector.lastHeard(peer);
    }

    @Override
    public MonotonicTime deadline() {
        return detector.deadline().laterOf(pausedUntil);
    }

    /// Does not call the detector while nodes must not be judged. The next call is then later than the detector
    /// expects, so it grants all nodes additional time.
    @Override
    public void run(MonotonicTime now) {
        if (verdicts.mayJudgeNodes()) {
            verdicts.report(detector.check(now));
            unheard.run(now, peers);
        } else {
            pausedUntil = now.plus(settings.heartbeat().keepalive());
        }
    }
}
