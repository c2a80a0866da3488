package org.pgwatchdog.lifecheck.detect;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

class QueryDetectorTest {
    private static final NodeId NODE = NodeId.of(1);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /// Probes: `+` answered, `-` failed. Reports: `D` dead, `A` alive, `.` nothing, one per probe.
    @ParameterizedTest(name = "{0} life points, probes {1}: {2}")
    @CsvSource({
        "3, +---,      ...D",
        "3, ------,    ......",
        "3, +--+--+--, .........",
        "3, +------,   ...D...",
        "1, +-+-+,     .DADA",
        "2, +--+--,    ..DA.D",
        "1, -+-,       ..D",
    })
    void lifePointsDecide(int points, String probes, String reports) {
        QueryDetector detector = new QueryDetector(points, INTERVAL, List.of(NODE));
        StringBuilder seen = new StringBuilder();
        for (char probe : probes.toCharArray()) {
            Optional<LifecheckVerdict> verdict = detector.observe(NODE, probe == '+');
            seen.append(verdict.map(QueryDetectorTest::letter).orElse('.'));
        }
        assertThat(seen).hasToString(reports);
    }

    /// Each login times out. Before it does, the peer's watchdog sends a packet (`p`) or none (`-`).
    @ParameterizedTest(name = "packets {0}: {1}")
    @CsvSource({"---, ..D", "pppppp, ......", "--p--p--, ........", "p----, ....D"})
    void peerWhoseLoginsTimeOutLivesWhileItsWatchdogSpeaks(String packets, String reports) {
        QueryDetector detector = new QueryDetector(3, INTERVAL, List.of(NODE));
        MonotonicTime began = MonotonicTime.ZERO.plus(INTERVAL);
        detector.observe(NODE, true);
        detector.spoke(began.plus(Duration.ofSeconds(1)), NODE);
        StringBuilder seen = new StringBuilder();
        for (char packet : packets.toCharArray()) {
            began = began.plus(INTERVAL);
            if (packet == 'p') {
                detector.spoke(began.plus(Duration.ofSeconds(1)), NODE);
            }
            seen.append(
                    detector.loginTimedOut(NODE, began).map(QueryDetectorTest::letter).orElse('.'));
        }
        assertThat(seen).hasToString(reports);
    }

    @Test
    void wordsAreTheNativeOnes() {
        QueryDetector detector = new QueryDetector(1, INTERVAL, List.of(NODE));
        detector.observe(NODE, true);
        assertThat(detector.observe(NODE, false))
                .contains(new LifecheckVerdict.Dead(NODE, "unable to connect to node"));
    }

    @Test
    void strangersAreIgnored() {
        assertThat(new QueryDetector(1, INTERVAL, List.of(NODE)).observe(NodeId.of(7), true))
                .isEmpty();
    }

    @Test
    void aNodeGoneBeforeItsFirstAnswerIsDeadWhenItAnswersNothingTwice() {
        QueryDetector detector = new QueryDetector(3, INTERVAL, List.of(NODE));
        assertThat(detector.unheard(at(100))).isEmpty();
        detector.spoke(at(100), NODE);
        assertThat(detector.unheard(at(129))).isEmpty();
        assertThat(detector.unheard(at(130))).containsExactly(NODE);
        assertThat(detector.unanswered(at(130), NODE)).isEmpty();
        assertThat(detector.unanswered(at(131), NODE))
                .contains(new LifecheckVerdict.Dead(NODE, "unable to connect to node"));
        assertThat(detector.unheard(at(1000))).isEmpty();
        assertThat(detector.observe(NODE, false)).isEmpty();
        assertThat(detector.observe(NODE, true)).get().isInstanceOf(LifecheckVerdict.Alive.class);
    }

    @Test
    void aNodeWhoseQueriesNeverWorkedIsNotJudgedWhileItSpeaksOrAnswers() {
        QueryDetector detector = new QueryDetector(1, INTERVAL, List.of(NODE));
        detector.spoke(at(0), NODE);
        assertThat(detector.unheard(at(10))).containsExactly(NODE);
        assertThat(detector.unanswered(at(10), NODE)).isEmpty();
        detector.spoke(at(11), NODE);
        assertThat(detector.unanswered(at(10.5), NODE)).isEmpty();
        assertThat(detector.unanswered(at(21), NODE)).isEmpty();
        assertThat(detector.observe(NODE, false)).isEmpty();
    }

    @Test
    void aNodeBackFromTheDeadThatGoesBeforeItsNextAnswerIsDeadAgain() {
        QueryDetector detector = new QueryDetector(1, INTERVAL, List.of(NODE));
        detector.observe(NODE, true);
        assertThat(detector.observe(NODE, false)).isPresent();
        assertThat(detector.unheard(at(90))).isEmpty();
        detector.spoke(at(100), NODE);
        assertThat(detector.unheard(at(110))).containsExactly(NODE);
        assertThat(detector.unanswered(at(110), NODE)).isEmpty();
        assertThat(detector.unanswered(at(111), NODE)).isPresent();
    }

    @Test
    void aNodeThatAnswersQueriesIsNotAskedHoweverSilentItsConnectionIs() {
        QueryDetector detector = new QueryDetector(1, INTERVAL, List.of(NODE));
        detector.spoke(at(0), NODE);
        detector.observe(NODE, true);
        assertThat(detector.unheard(at(1000))).isEmpty();
        assertThat(detector.unanswered(at(1000), NODE)).isEmpty();
    }

    private static MonotonicTime at(double seconds) {
        return new MonotonicTime(Math.round(seconds * 1e9));
    }

    private static char letter(LifecheckVerdict verdict) {
        return switch (verdict) {
            case LifecheckVerdict.Dead _ -> 'D';
            case LifecheckVerdict.Alive _ -> 'A';
        };
    }
}
