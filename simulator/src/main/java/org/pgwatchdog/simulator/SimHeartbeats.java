package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.detect.HeartbeatDetector;
import org.pgwatchdog.lifecheck.detect.LifecheckVerdict;
import org.pgwatchdog.lifecheck.detect.SendTimes;
import org.pgwatchdog.wire.heartbeat.Heartbeat;
import org.pgwatchdog.wire.heartbeat.HeartbeatCodec;
import org.pgwatchdog.wire.heartbeat.HeartbeatLayout;

/// The life check of one process: sends heartbeats to all other nodes and evaluates those it receives. Only the first
/// heartbeat goes through the real codec, because the others differ only in their time.
final class SimHeartbeats {
    /// The maximum delay with which a sleeping thread wakes up.
    private static final Duration WAKE_LATE_MAX = Duration.ofMillis(20);

    private final NodeLife life;
    private final SimCluster cluster;
    private final HeartbeatCodec codec;
    private final HeartbeatDetector detector;
    private final List<NodeAddress> remotes;
    private final TreeSet<NodeId> dead = new TreeSet<>();

    /// The nodes in `dead` that the core has marked as lost since.
    private final TreeSet<NodeId> lost = new TreeSet<>();

    private final SendTimes times;
    private final HeartbeatHabits habits;
    private final HearingChecker checker;
    private boolean begun;

    SimHeartbeats(NodeLife life, SimCluster cluster) {
        this.life = life;
        this.cluster = cluster;
        this.codec = cluster.heartbeatCodec;
        this.remotes = life.config.remotes();
        this.detector =
                new HeartbeatDetector(
                        life.settings.keepalive(),
                        life.settings.deadtime(),
                        remotes.stream().map(NodeAddress::id).toList(),
                        life.now());
        this.times = new SendTimes(life.now(), cluster.wallClocks.micros(life.host));
        this.habits = cluster.wallClocks.habits(life.host);
        this.checker = new HearingChecker(life.host, cluster.timeline, life.settings);
    }

    void begin() {
        cluster.timeline.after(wakeLateNanos(), this::sendAll);
        sleep();
    }

    /// Schedules an action of the process. A frozen process therefore neither sends nor evaluates.
    private void repeat(Duration period, Runnable action) {
        life.at(cluster.timeline.now() + period.toNanos() + wakeLateNanos(), action);
    }

    private void sendAll() {
        if (!life.isCurrent()) {
            return;
        }
        long wall = sendMicros();
        Heartbeat heartbeat =
                new Heartbeat(
                        life.host.address(),
                        life.config.localAddress().pgpoolPort(),
                        wall / 1_000_000,
                        (int) (wall % 1_000_000));
        Heartbeat heard =
                begun ? heartbeat : codec.decode(codec.encode(heartbeat, HeartbeatLayout.HOST_254));
        begun = true;
        for (NodeAddress remote : remotes) {
            SimHost to = cluster.host(remote.id().value());
            cluster.network.datagram(
                    life.host,
                    to,
                    () -> to.life().ifPresent(other -> other.heartbeats.hear(heard)));
        }
        repeat(life.settings.keepalive(), this::sendAll);
    }

    private void hear(Heartbeat heartbeat) {
        MonotonicTime now = life.now();
        for (NodeAddress remote : remotes) {
            if (remote.pgpoolPort() == heartbeat.pgpoolPort()
                    && remote.host().equals(heartbeat.from())) {
                long sent = heartbeat.seconds() * 1_000_000 + heartbeat.micros();
                observe(remote.id(), sent);
            }
        }
        if (now.hasReached(detector.deadline())) {
            judge();
        }
    }

    /// Evaluates a heartbeat. An old time stamp means a replayed packet, or a node whose clock was set back; the node
    /// is then asked directly.
    private void observe(NodeId peer, long sent) {
        MonotonicTime now = life.now();
        checker.arrived(peer);
        boolean stale = detector.observe(now, peer, sent) == HeartbeatDetector.Reception.STALE;
        if (stale && asksBack() && detector.wantsProof(now, peer)) {
            SimHost asked = cluster.host(peer.value());
            cluster.wallClocks.speak(life.host, asked, answers -> answered(peer, now, answers));
        }
    }

    private void answered(NodeId peer, MonotonicTime asked, boolean answers) {
        if (!life.isCurrent()) {
            return;
        }
        if (answers) {
            detector.vouch(asked, peer);
        } else {
            checker.wasMute(peer);
        }
    }

    private boolean asksBack() {
        return habits.asksBack() && cluster.wallClocks.areSet();
    }

    /// Records a packet from a peer on its connection, which also proves that the peer is alive.
    void heardOnLink(NodeId peer) {
        if (asksBack()) {
            detector.spoke(life.now(), peer);
        }
    }

    /// Discards what is known of a peer that has started again.
    void forget(NodeId peer) {
        detector.forget(peer);
        dead.remove(peer);
        lost.remove(peer);
    }

    /// Records which dead nodes the core has marked as lost.
    void coreKnows(ClusterSnapshot snapshot) {
        for (NodeId node : dead) {
            if (!isActive(snapshot, node)) {
                lost.add(node);
            }
        }
    }

    private static boolean isActive(ClusterSnapshot snapshot, NodeId id) {
        return snapshot.node(id.value()).map(node -> node.state().isActive()).orElse(false);
    }

    /// Whether the life check would notice the silence of every node that the core counts as alive. It would not for a
    /// node without a first heartbeat, nor for a node that came back by a connection while the life check still counts
    /// it as dead, because it is not reported dead a second time (protocol v4, 15.8).
    boolean watchesAll() {
        for (NodeAddress remote : remotes) {
            boolean watched =
                    detector.lastHeard(remote.id()).isPresent() && !lost.contains(remote.id());
            if (!watched && isActive(life.snapshot(), remote.id())) {
                return false;
            }
        }
        return true;
    }

    /// Sleeps until the detector's deadline, which may have moved by then.
    private void sleep() {
        Duration rest = detector.deadline().since(life.now());
        repeat(rest.isNegative() ? Duration.ZERO : rest, this::wake);
    }

    private void wake() {
        if (life.now().hasReached(detector.deadline())) {
            judge();
        }
        sleep();
    }

    private void judge() {
        for (LifecheckVerdict verdict : detector.check(life.now())) {
            LifecheckStatus status =
                    switch (verdict) {
                        case LifecheckVerdict.Dead(NodeId node, _) -> {
                            requireSilence(node);
                            dead.add(node);
                            yield LifecheckStatus.DEAD;
                        }
                        case LifecheckVerdict.Alive(NodeId node, _) -> {
                            dead.remove(node);
                            lost.remove(node);
                            yield LifecheckStatus.ALIVE;
                        }
                    };
            life.offer(new Event.LifecheckReported(verdict.node(), status, verdict.reason()));
        }
    }

    private void requireSilence(NodeId node) {
        if (cluster.wallClocks.areSet() && !cluster.plan.isNative(life.host.id())) {
            checker.dead(node);
        }
    }

    private long sendMicros() {
        return habits.steadyTimes() ? times.next(life.now()) : cluster.wallClocks.micros(life.host);
    }

    private long wakeLateNanos() {
        return life.prng.nanosBetween(Duration.ZERO, WAKE_LATE_MAX);
    }
}
