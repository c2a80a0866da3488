package org.pgwatchdog.lifecheck.detect;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Synthetic arrivals in milliseconds; checks are made when the detector asks for them.
class AccrualDetectorTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;

    private final Clockwork usual = new Clockwork(2_000, 30_000);

    @ParameterizedTest
    @CsvSource({"2000,30000", "100,500", "1000,3000"})
    void whoBeatsLikeClockworkIsSuspectedAfterTwoLostHeartbeatsAndBeforeTheDeadtime(
            int keepalive, int deadtime) {
        Clockwork clockwork = new Clockwork(keepalive, deadtime);
        long last = clockwork.beats(ONE, 0, 200L * keepalive, keepalive);
        clockwork.runTo(last + 2L * keepalive);
        assertThat(clockwork.changes).isEmpty();
        clockwork.runTo(last + 3L * keepalive - 1);
        assertThat(clockwork.changes).containsExactly("1 suspected");
        assertThat(clockwork.changedAt.getFirst() - last).isBetween(2L * keepalive, deadtime - 1L);
        clockwork.runTo(last + HOUR);
        assertThat(clockwork.changes).containsExactly("1 suspected");
        assertThat(clockwork.of(ONE).phi()).isEqualTo(AccrualDetector.PHI_MAX);
    }

    @Test
    void phiGrowsWithTheSilence() {
        long last = usual.beats(ONE, 0, MINUTE, 2_000);
        double before = 0;
        for (int silence = 0; silence <= 20_000; silence += 500) {
            usual.runTo(last + silence);
            double phi = usual.of(ONE).phi();
            assertThat(phi).isGreaterThan(before).isFinite();
            assertThat(usual.of(ONE).silence()).isEqualTo(Duration.ofMillis(silence));
            before = phi;
        }
    }

    @Test
    void jitterMakesPatient() {
        Random random = new Random(1);
        long last = usual.beats(ONE, 0, HOUR, _ -> 1_000 + random.nextLong(4_000));
        assertThat(usual.changes).isEmpty();
        usual.runTo(last + 6_000);
        assertThat(usual.changes).isEmpty();
        usual.runTo(last + 20_000);
        assertThat(usual.changes).containsExactly("1 suspected");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aFifthLostIsNoFlapping(long seed) {
        Random random = new Random(seed);
        long last = usual.beats(ONE, 0, 4 * HOUR, _ -> 2_000L * survivorOf(random, 0.2));
        assertThat(usual.changes.size()).isLessThanOrEqualTo(4);
        usual.runTo(last + 30_000);
        assertThat(usual.of(ONE).suspected()).isTrue();
    }

    /// How many heartbeats on the next one is that arrives.
    private static int survivorOf(Random random, double loss) {
        int next = 1;
        while (random.nextDouble() < loss) {
            next++;
        }
        return next;
    }

    @Test
    void gapsThatComeAgainAndAgainBecomeTheRhythm() {
        Clockwork quick = new Clockwork(100, 500);
        long now = quick.beats(ONE, 0, 5_000, 100);
        for (int i = 0; i < 500; i++) {
            now = quick.beats(ONE, now + 400, now + 400 + 1_000, 100);
        }
        assertThat(quick.changes).containsExactly("1 suspected", "1 trusted");
    }

    /// What the history has to bear at most: a network that is down for a while, again and again.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSuspicionLastsForTenSecondsInRhythmAtLeast(long seed) {
        Random random = new Random(seed);
        Clockwork quick = new Clockwork(100, 500);
        quick.beats(
                ONE, 0, HOUR, _ -> random.nextInt(100) > 0 ? 100 : 400 + random.nextLong(5_000));
        assertThat(quick.changes).hasSizeGreaterThan(10);
        for (int i = 1; i < quick.changes.size(); i += 2) {
            assertThat(quick.changes.get(i)).isEqualTo("1 trusted");
            assertThat(quick.changedAt.get(i) - quick.changedAt.get(i - 1))
                    .isGreaterThan(AccrualDetector.CALM_MIN.toMillis());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {3_000, 10_000, 29_000, 31_000, HOUR})
    void ourOwnPauseMakesNobodySuspect(long pause) {
        long now = usual.beats(ONE, 0, 5 * MINUTE, 2_000);
        usual.now = now + pause;
        usual.check();
        assertThat(usual.changes).isEmpty();
        assertThat(usual.of(ONE).silence()).isLessThanOrEqualTo(Duration.ofSeconds(1));
        usual.runTo(usual.now + 1_500);
        assertThat(usual.changes).isEmpty();
        long last = usual.beats(ONE, usual.now, usual.now + MINUTE, 2_000);
        assertThat(usual.changes).isEmpty();
        usual.runTo(last + 5_900);
        assertThat(usual.changes).as("no patience learnt from it").containsExactly("1 suspected");
    }

    /// What was in the socket is heard before anything is judged.
    @Test
    void heartbeatsThatWaitedDuringOurPauseTeachNothing() {
        long now = usual.beats(ONE, 0, 5 * MINUTE, 2_000);
        usual.now = now + 20_000;
        for (int i = 0; i < 10; i++) {
            usual.detector.observe(at(usual.now), ONE);
        }
        usual.check();
        usual.runTo(usual.now + 5_900);
        assertThat(usual.changes).containsExactly("1 suspected");
    }

    @Test
    void manyShortPausesHideNoDeath() {
        long last = usual.beats(ONE, 0, 5 * MINUTE, 2_000);
        while (usual.now < last + 30_000) {
            usual.runTo(usual.now + 1_500);
            usual.now += 700;
            usual.check();
        }
        assertThat(usual.changes).containsExactly("1 suspected");
    }

    @Test
    void nobodyIsSuspectedAfterFewHeartbeats() {
        usual.beats(ONE, 0, 2_000L * (HeartbeatIntervalStats.INTERVALS_MIN - 1), 2_000);
        usual.runTo(HOUR);
        assertThat(usual.changes).isEmpty();
        assertThat(usual.of(ONE).phi()).isZero();
        assertThat(usual.detector.suspicions(at(HOUR))).hasSize(1);
        long last = usual.beats(ONE, HOUR, HOUR + 4_000, 2_000);
        usual.runTo(last + 6_000);
        assertThat(usual.changes).containsExactly("1 suspected");
    }

    @Test
    void severalWaysToThisNodeAreOneRhythmAndOneMayFail() {
        for (int i = 0; i < 200; i++) {
            usual.beat(ONE, 2_000L * i);
            usual.beat(ONE, 2_000L * i + 300);
            usual.beat(ONE, 2_000L * i + 1_100);
        }
        long last = usual.beats(ONE, 400_000, 500_000, 2_000);
        assertThat(usual.changes).isEmpty();
        usual.runTo(last + 6_000);
        assertThat(usual.changes).containsExactly("1 suspected");
    }

    @Test
    void peersAreJudgedEachByItsOwnRhythm() {
        for (int i = 0; i < 100; i++) {
            usual.beat(ONE, 10_000L * i);
            for (int j = 0; j < 5; j++) {
                usual.beat(TWO, 10_000L * i + 2_000L * j);
            }
        }
        usual.beat(ONE, 1_000_000);
        usual.runTo(1_009_000);
        assertThat(usual.changes).containsExactly("2 suspected");
    }

    @Test
    void whoIsForgottenHasNoRhythmButStaysSuspectedUntilItBeats() {
        long last = usual.beats(ONE, 0, MINUTE, 2_000);
        usual.runTo(last + 10_000);
        usual.detector.forget(ONE);
        assertThat(usual.of(ONE).phi()).isZero();
        assertThat(usual.of(ONE).suspected()).isTrue();
        usual.beats(ONE, usual.now + 1_000, usual.now + 40_000, 2_000);
        assertThat(usual.changes).containsExactly("1 suspected", "1 trusted");
        usual.detector.observe(at(usual.now), NodeId.of(9));
        assertThat(usual.detector.suspicions(at(usual.now))).hasSize(1);
    }

    private static MonotonicTime at(long millis) {
        return MonotonicTime.ZERO.plus(Duration.ofMillis(millis));
    }

    /// A detector, looked after in time.
    private static final class Clockwork {
        final AccrualDetector detector;
        final List<String> changes = new ArrayList<>();
        final List<Long> changedAt = new ArrayList<>();
        long now;

        Clockwork(long keepalive, long deadtime) {
            this.detector =
                    new AccrualDetector(
                            Duration.ofMillis(keepalive),
                            Duration.ofMillis(deadtime),
                            List.of(ONE, TWO),
                            MonotonicTime.ZERO);
        }

        long beats(NodeId peer, long from, long to, long interval) {
            return beats(peer, from, to, _ -> interval);
        }

        /// Heartbeats from `from` to `to`; returns when the last one came.
        long beats(NodeId peer, long from, long to, LongUnaryOperator interval) {
            long last = from;
            for (long time = from; time <= to; time += interval.applyAsLong(time)) {
                beat(peer, time);
                last = time;
            }
            return last;
        }

        void beat(NodeId peer, long time) {
            runTo(time);
            detector.observe(at(time), peer);
        }

        /// Lets time pass; each check comes within a millisecond of its deadline.
        void runTo(long time) {
            while (at(time).hasReached(detector.deadline())) {
                long due = (detector.deadline().nanos() + 999_999) / 1_000_000;
                now = Math.min(Math.max(now, due), time);
                check();
                assertThat(at(now).hasReached(detector.deadline())).as("no busy loop").isFalse();
            }
            now = time;
        }

        void check() {
            for (Suspicion change : detector.check(at(now))) {
                changes.add(change.node() + (change.suspected() ? " suspected" : " trusted"));
                changedAt.add(now);
            }
        }

        Suspicion of(NodeId peer) {
            return detector.suspicions(at(now)).stream()
                    .filter(one -> one.node().equals(peer))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
