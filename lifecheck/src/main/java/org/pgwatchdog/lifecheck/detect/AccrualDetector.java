package org.pgwatchdog.lifecheck.detect;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Suspects peers whose heartbeats are missing for longer than usual, long before the deadtime. It is a phi accrual
/// failure detector (Hayashibara and others, 2004). A suspicion is only a hint; [HeartbeatDetector] alone decides which
/// nodes are dead. Not thread-safe; the caller provides the time.
///
/// **Every authentic heartbeat counts**, whatever its send time, because a peer whose clock was set back still sends. A
/// recorded and repeated datagram can therefore hide a silence, but that only costs the early warning.
///
/// **Several networks.** Heartbeats that arrive within half a keepalive count as one.
///
/// **Hysteresis.** A suspicion ends when the peer's heartbeats have been regular for [#CALM_MIN] or for [#CALM_BEATS]
/// keepalives, whichever is longer. A peer therefore causes at most one pair of changes in that time.
///
/// **Pauses of this process.** A call of [#check] later than [#deadline] shows that this process was not running. That
/// time does not count as silence.
public final class AccrualDetector {
    /// The value of phi from which on a peer is suspected.
    public static final double PHI_SUSPECTED = 8;

    /// The value of phi from which on a peer's heartbeats count as irregular.
    public static final double PHI_CALM = 4;

    /// The maximum reported phi.
    public static final double PHI_MAX = 100;

    /// The minimum time of regular heartbeats that ends a suspicion.
    public static final Duration CALM_MIN = Duration.ofSeconds(10);

    /// The same minimum as a number of keepalives.
    public static final int CALM_BEATS = 5;

    private final Duration keepalive;
    private final Duration deadtime;
    private final Duration half;
    private final Duration calm;
    private final Map<NodeId, Pulse> pulses = new TreeMap<>();

    /// The time of the next check.
    private MonotonicTime due;

    /// @param keepalive the interval between two heartbeats of a live node
    /// @param deadtime the silence after which a peer is always suspected, however irregular its heartbeats were
    public AccrualDetector(
            Duration keepalive, Duration deadtime, List<NodeId> peers, MonotonicTime now) {
        this.keepalive = keepalive;
        this.deadtime = deadtime;
        this.half = Durations.half(keepalive);
        this.calm = Durations.longer(Durations.times(keepalive, CALM_BEATS), CALM_MIN);
        this.due = now.plus(half);
        peers.forEach(this::add);
    }

    /// Adds a peer.
    public void add(NodeId peer) {
        pulses.putIfAbsent(peer, new Pulse());
    }

    /// Discards the learnt intervals of a peer. A suspicion remains and ends by the usual rule.
    public void forget(NodeId peer) {
        Pulse pulse = pulses.get(peer);
        if (pulse != null) {
            pulse.rhythm = new HeartbeatIntervalStats(keepalive);
            pulse.following = false;
            pulse.calmSince = MonotonicTime.NEVER;
        }
    }

    /// Handles an authentic heartbeat that was read from the socket at `at`.
    public void observe(MonotonicTime at, NodeId peer) {
        if (at.since(due).compareTo(half) > 0) {
            excuse(at);
            due = at.plus(half);
        }
        Pulse pulse = pulses.get(peer);
        if (pulse != null) {
            pulse.hear(at);
        }
    }

    /// Checks all peers. Returns those whose suspicion began or ended since the last check, ordered by node id.
    public List<Suspicion> check(MonotonicTime now) {
        excuse(now);
        due = now.plus(half);
        List<Suspicion> changes = new ArrayList<>();
        pulses.forEach((peer, pulse) -> {
            if (pulse.judge(now)) {
                changes.add(pulse.suspicion(peer, now));
            }
        });
        return List.copyOf(changes);
    }

    /// The state of all peers that have sent a heartbeat, ordered by node id.
    public List<Suspicion> suspicions(MonotonicTime now) {
        List<Suspicion> all = new ArrayList<>();
        pulses.forEach((peer, pulse) -> {
            if (pulse.heard) {
                all.add(pulse.suspicion(peer, now));
            }
        });
        return List.copyOf(all);
    }

    /// The latest time for the next call of [#check]. It changes with every heartbeat.
    public MonotonicTime deadline() {
        MonotonicTime earliest = due;
        for (Pulse pulse : pulses.values()) {
            earliest = earliest.earlierOf(pulse.nextChange());
        }
        return earliest;
    }

    /// Excludes the time since the scheduled check from all silences.
    private void excuse(MonotonicTime now) {
        if (now.hasReached(due)) {
            pulses.values().forEach(pulse -> pulse.excuse(now));
        }
    }

    /// The state of one peer.
    private final class Pulse {
        private HeartbeatIntervalStats rhythm = new HeartbeatIntervalStats(keepalive);
        private boolean heard;

        /// Whether the interval since the last heartbeat may be learnt.
        private boolean following;

        private boolean suspected;
        private MonotonicTime last = MonotonicTime.ZERO;

        /// The time since the last heartbeat in which this process did not run.
        private Duration excused = Duration.ZERO;

        /// Since when the heartbeats of a suspected peer have been regular.
        private MonotonicTime calmSince = MonotonicTime.NEVER;

        void hear(MonotonicTime at) {
            Duration interval = at.since(last);
            if (heard && interval.compareTo(half) < 0) {
                return;
            }
            if (calmSince.isNever() || silence(at).compareTo(limit(PHI_CALM)) >= 0) {
                calmSince = at;
            }
            // Intervals of a whole deadtime mean that the peer was away, and intervals with a pause
            // of this process are wrong. Neither is learnt.
            if (following && interval.compareTo(deadtime) < 0 && excused.compareTo(half) <= 0) {
                rhythm.add(interval);
            }
            heard = true;
            following = true;
            last = at;
            excused = Duration.ZERO;
        }

        void excuse(MonotonicTime now) {
            Duration late = now.since(last.laterOf(due));
            if (late.isPositive()) {
                excused = excused.plus(late);
            }
        }

        /// Updates the suspicion and returns whether it changed.
        boolean judge(MonotonicTime now) {
            if (!now.hasReached(nextChange())) {
                return false;
            }
            boolean outOfRhythm = silence(now).compareTo(limit(PHI_CALM)) >= 0;
            boolean changes = !suspected || !outOfRhythm;
            suspected ^= changes;
            calmSince = MonotonicTime.NEVER;
            return changes;
        }

        MonotonicTime nextChange() {
            if (suspected) {
                return calmSince.plus(calm);
            }
            return heard && rhythm.isKnown()
                    ? last.plus(excused).plus(limit(PHI_SUSPECTED))
                    : MonotonicTime.NEVER;
        }

        private Duration silence(MonotonicTime now) {
            return now.since(last).minus(excused);
        }

        private Duration limit(double phi) {
            return rhythm.isKnown() ? Durations.shorter(rhythm.silence(phi), deadtime) : deadtime;
        }

        Suspicion suspicion(NodeId peer, MonotonicTime now) {
            Duration silence = silence(now);
            double phi = rhythm.isKnown() ? Math.min(PHI_MAX, rhythm.phi(silence)) : 0;
            return new Suspicion(peer, phi, suspected, silence);
        }
    }
}
