package org.pgwatchdog.lifecheck.detect;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Decides by heartbeats which remote nodes are dead (protocol v4, 14.5 and 15.3; native `wd_check_heartbeat`,
/// `check_pgpool_status_by_hb`). Not thread-safe; the caller provides the time.
///
/// **Start.** A peer is judged from its first heartbeat on. Natives judge no node until all have been heard.
///
/// **No first heartbeat.** [UnheardPeers] describes the rule; the deadtime is its limit.
///
/// **Death.** A peer is dead after a silence of the deadtime plus a tenth of a keepalive, and is reported once. The
/// tenth tolerates a small delay of the heartbeat that is due exactly at the deadtime: with one heartbeat per second
/// and a deadtime of 3 s, three must be lost, not two.
///
/// **Pauses of this process.** The caller must call [#check] at [#deadline]. A late call shows that this process was
/// not running (stopped, garbage collection, a frozen machine), so unread heartbeats may wait in a socket. No node is
/// then declared dead for the length of the pause, at most two keepalives, plus the time to read the sockets.
///
/// **Stale send times.** As in natives, a heartbeat counts only if its send time is later than that of the last one
/// that counted. An authentic datagram can be recorded and repeated, and neither its digest nor the times of arrival
/// distinguish it from one of a sender whose clock was set back. (A list of known send times would not help: datagrams
/// to other destinations have other send times and can be recorded as well.) Natives therefore declare a node dead
/// whose clock was set back, until the clock has caught up.
///
/// Here, a stale heartbeat leads to a proof that no recording can give. [#wantsProof] tells the caller to contact the
/// node directly, and [#vouch] counts a successful contact as a heartbeat at the time when the contact *began*. A
/// repeated datagram thus costs a few connections but cannot keep a dead node alive, because a dead node does not
/// answer. A live node with a wrong clock stays alive if its pgpool answers, and is treated as by natives if not. A
/// contact alone never counts: it is ignored if no heartbeat at all arrived for a deadtime, because a node whose
/// datagrams are lost must be reported.
public final class HeartbeatDetector implements UnheardPeers {
    /// How often a heartbeat comes again by other addresses of this node, for names of which four are tried. More are
    /// replays.
    private static final int COPIES_MAX = 3;

    /// Limits of the delay that counts as a pause, which is also the time granted to read the sockets afterwards.
    private static final Duration DRAIN_MIN = Duration.ofMillis(20);

    private static final Duration DRAIN_MAX = Duration.ofMillis(200);

    private final Duration deadtime;

    /// The silence after which a peer is dead.
    private final Duration patience;

    private final Duration beat;
    private final Duration drain;
    private final Duration graceMax;
    private final Duration doubtAfter;
    private final Map<NodeId, Pulse> pulses = new TreeMap<>();
    private MonotonicTime lastCheck;
    private MonotonicTime holdUntil;

    /// No live peer can be declared dead before this time. It is computed only by checks and not for each of the many
    /// heartbeats.
    private MonotonicTime deathsFrom = MonotonicTime.NEVER;

    /// Whether a dead peer may have been heard since the last check.
    private boolean returns;

    /// @param keepalive the interval between two heartbeats of a live node
    /// @param deadtime the silence after which a node is dead
    public HeartbeatDetector(
            Duration keepalive, Duration deadtime, List<NodeId> peers, MonotonicTime now) {
        this.deadtime = deadtime;
        this.patience = deadtime.plus(Durations.part(keepalive, 1, 10));
        this.beat = Durations.shorter(keepalive, Durations.part(deadtime, 1, 4));
        this.drain =
                Durations.shorter(
                        Durations.longer(Durations.part(deadtime, 1, 10), DRAIN_MIN), DRAIN_MAX);
        this.graceMax = Durations.times(keepalive, 2);
        this.doubtAfter =
                Durations.shorter(Durations.part(keepalive, 3, 2), Durations.half(deadtime));
        peers.forEach(this::add);
        this.lastCheck = now;
        this.holdUntil = now;
    }

    /// Adds a peer.
    public void add(NodeId peer) {
        pulses.putIfAbsent(peer, new Pulse());
    }

    /// Discards the state of a peer. It is judged again from its next heartbeat on.
    public void forget(NodeId peer) {
        pulses.replace(peer, new Pulse());
    }

    /// Handles an authentic heartbeat.
    ///
    /// @param receivedAt when it was read from the socket
    /// @param sendMicros its send time in microseconds since 1970
    /// @return whether it counted
    public Reception observe(MonotonicTime receivedAt, NodeId peer, long sendMicros) {
        Pulse pulse = pulses.get(peer);
        if (pulse == null) {
            return Reception.UNKNOWN_NODE;
        }
        boolean again = pulse.heard && sendMicros == pulse.lastSendMicros;
        if (again && pulse.copies < COPIES_MAX) {
            pulse.copies++;
            return Reception.COPY;
        }
        if (pulse.heard && sendMicros <= pulse.lastSendMicros) {
            pulse.staleSeen = true;
            pulse.lastStale = receivedAt;
            return Reception.STALE;
        }
        pulse.lastSendMicros = sendMicros;
        pulse.copies = 0;
        hear(pulse, receivedAt);
        return Reception.COUNTED;
    }

    /// Whether the caller should now contact `peer` because of a stale heartbeat. That is the case if no heartbeat has
    /// counted for one and a half keepalives, and the last attempt was at least a quarter of the deadtime ago.
    public boolean wantsProof(MonotonicTime now, NodeId peer) {
        Pulse pulse = pulses.get(peer);
        if (pulse == null || !pulse.staleSeen) {
            return false;
        }
        boolean silent = now.since(pulse.lastHeard).compareTo(doubtAfter) >= 0;
        if (!silent || !now.hasReached(pulse.nextProof)) {
            return false;
        }
        pulse.nextProof = now.plus(Durations.part(deadtime, 1, 4));
        return true;
    }

    /// Handles a successful contact with `peer` that began at `began`. Ignored unless a stale heartbeat of the peer
    /// arrived within the deadtime.
    public void vouch(MonotonicTime began, NodeId peer) {
        Pulse pulse = pulses.get(peer);
        if (pulse != null
                && pulse.staleSeen
                && began.since(pulse.lastStale).compareTo(deadtime) <= 0
                && pulse.lastHeard.isBefore(began)) {
            hear(pulse, began);
        }
    }

    private void hear(Pulse pulse, MonotonicTime at) {
        pulse.hear(at);
        returns |= pulse.dead;
        deathsFrom = deathsFrom.earlierOf(deathOf(pulse));
    }

    /// Also counts like a direct contact ([#vouch]).
    @Override
    public void spoke(MonotonicTime at, NodeId peer) {
        Pulse pulse = pulses.get(peer);
        if (pulse != null && !pulse.beats()) {
            pulse.expectation.speak(at);
        }
        vouch(at, peer);
    }

    @Override
    public List<NodeId> unheard(MonotonicTime now) {
        List<NodeId> silent = new ArrayList<>();
        pulses.forEach((peer, pulse) -> {
            if (!pulse.beats() && pulse.expectation.isSilent(now, deadtime)) {
                silent.add(peer);
            }
        });
        return List.copyOf(silent);
    }

    @Override
    public Optional<LifecheckVerdict> unanswered(MonotonicTime began, NodeId peer) {
        Pulse pulse = pulses.get(peer);
        if (pulse == null || pulse.beats() || !pulse.expectation.fail(began)) {
            return Optional.empty();
        }
        pulse.die();
        return Optional.of(
                new LifecheckVerdict.Dead(
                        peer,
                        "No heartbeat signal from node so far, and its Pgpool-II does not"
                                + " answer"));
    }

    /// Checks all peers and returns the changes, ordered by node id.
    public List<LifecheckVerdict> check(MonotonicTime now) {
        Duration late = now.since(expectedCheck());
        lastCheck = now;
        if (late.compareTo(drain) > 0) {
            holdUntil = now.plus(Durations.shorter(late, graceMax)).plus(drain);
        }
        List<LifecheckVerdict> verdicts = new ArrayList<>();
        pulses.forEach((peer, pulse) -> judge(now, peer, pulse).ifPresent(verdicts::add));
        returns = false;
        deathsFrom = nextDeath();
        return List.copyOf(verdicts);
    }

    private Optional<LifecheckVerdict> judge(MonotonicTime now, NodeId peer, Pulse pulse) {
        if (!pulse.heard) {
            return Optional.empty();
        }
        if (pulse.dead && pulse.heardSinceDeath) {
            pulse.dead = false;
            return Optional.of(new LifecheckVerdict.Alive(peer, "Heartbeat signal found"));
        }
        if (!pulse.dead && now.hasReached(deathOf(pulse))) {
            pulse.die();
            return Optional.of(new LifecheckVerdict.Dead(peer, "No heartbeat signal from node"));
        }
        return Optional.empty();
    }

    /// The latest time for the next call of [#check]. It changes with every heartbeat.
    public MonotonicTime deadline() {
        boolean returned =
                returns
                        && pulses.values().stream()
                                .anyMatch(pulse -> pulse.dead && pulse.heardSinceDeath);
        return returned ? lastCheck : expectedCheck();
    }

    /// The time of the peer's last heartbeat that counted; empty if there was none.
    public Optional<MonotonicTime> lastHeard(NodeId peer) {
        Pulse pulse = pulses.get(peer);
        return pulse == null || !pulse.heard ? Optional.empty() : Optional.of(pulse.lastHeard);
    }

    private MonotonicTime expectedCheck() {
        MonotonicTime next = lastCheck.plus(beat);
        if (deathsFrom.isBefore(next)) {
            deathsFrom = nextDeath();
        }
        return next.earlierOf(deathsFrom);
    }

    private MonotonicTime nextDeath() {
        MonotonicTime earliest = MonotonicTime.NEVER;
        for (Pulse pulse : pulses.values()) {
            if (pulse.heard && !pulse.dead) {
                earliest = earliest.earlierOf(deathOf(pulse));
            }
        }
        return earliest;
    }

    private MonotonicTime deathOf(Pulse pulse) {
        return pulse.lastHeard.plus(patience).laterOf(holdUntil);
    }

    /// The result for one heartbeat.
    public enum Reception {
        /// The heartbeat counted.
        COUNTED,
        /// The last heartbeat that counted came once more, by another address of this node.
        COPY,
        /// The send time is not later than that of the last heartbeat that counted.
        STALE,
        /// The node is not a peer.
        UNKNOWN_NODE
    }

    /// The state of one peer.
    private static final class Pulse {
        private boolean heard;
        private boolean dead;
        private boolean heardSinceDeath;
        private boolean staleSeen;
        private final Expectation expectation = new Expectation();
        private long lastSendMicros;
        private int copies;
        private MonotonicTime lastHeard = MonotonicTime.ZERO;
        private MonotonicTime lastStale = MonotonicTime.ZERO;
        private MonotonicTime nextProof = new MonotonicTime(Long.MIN_VALUE);

        /// Whether the peer is alive according to its heartbeats.
        boolean beats() {
            return heard && (!dead || heardSinceDeath);
        }

        void die() {
            dead = true;
            heardSinceDeath = false;
            expectation.end();
        }

        void hear(MonotonicTime at) {
            lastHeard = heard ? at.laterOf(lastHeard) : at;
            heard = true;
            heardSinceDeath = true;
        }
    }
}
