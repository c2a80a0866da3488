package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.bridge.engine.EngineRun.detach;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;

/// Where Pgpool-II replicates the data, a backend is detached without a vote. One node's failure must not cost more copies than necessary.
final class LastCopyTest {
    private static final int ORDER = FailoverRequest.CONFIRMED | FailoverRequest.SWITCHOVER;

    private final EngineRun run = EngineRun.of(Backends.streaming("..").withModes(false, false));

    private void poolDetachesBackend1(String before, String after) {
        run.follows("du", -1);
        run.seen(before, -1);
        run.seen(after, -1);
        run.forget();
    }

    @Test
    void itReturnsToThePoolWhenItAnswersAgain() {
        poolDetachesBackend1("da", "dx");
        run.probedLast(false);
        run.pass(Duration.ofMinutes(1));
        assertThat(run.wanted()).isEmpty();
        assertThat(run.told()).singleElement().asString().contains("the last attached backend");

        run.answersAgain(true);
        run.pass(EngineLimits.RETRY);
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(1));
    }

    @Test
    void itReturnsAfterAFalseAlarmOfThePoolsHealthCheck() {
        poolDetachesBackend1("da", "dx");
        run.probedLast(true);
        run.pass(EngineLimits.HOOK_PATIENCE);

        assertThat(run.wanted()).isEmpty();
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(1));
    }

    @Test
    void anOperatorCanDetachIt() {
        poolDetachesBackend1("da", "dd");
        run.probedLast(true);
        run.pass(EngineLimits.HOOK_PATIENCE);

        assertThat(run.wanted()).containsExactly(detach(1, ORDER));
    }

    @Test
    void itIsDetachedIfThePoolCouldWriteToAnotherBackend() {
        poolDetachesBackend1("aa", "ax");
        run.probedLast(false);

        assertThat(run.wanted()).as("SAFETY: it may lack writes").containsExactly(detach(1, 0));
    }

    @Test
    void theHealthCheckSparesItUntilAnotherBackendAnswers() {
        run.follows("uu", -1);
        run.seen("aa", -1);
        run.send(new BridgeEvent.BackendFailed(0, "timeout"));
        run.answer(FailoverResult.WILL_BE_DONE);
        run.send(new BridgeEvent.BackendFailed(1, "timeout"));
        run.pass(Duration.ofSeconds(10));
        assertThat(run.wanted()).containsExactly(detach(0, 0));
        assertThat(run.changes()).isEmpty();

        run.send(new BridgeEvent.BackendHealthy(0));
        run.pass(EngineLimits.RETRY);
        assertThat(run.wanted()).containsExactly(detach(0, 0), detach(1, 0));
    }

    @Test
    void aNodeThatReachesNoBackendDetachesNone() {
        run.follows("uu", -1);
        run.seen("aa", -1);
        run.othersAnswer(false);
        run.send(new BridgeEvent.BackendFailed(0, "timeout"));
        run.pass(Duration.ofMinutes(1));
        assertThat(run.wanted()).isEmpty();
        assertThat(run.changes()).as("SAFETY: no write may omit it").isEmpty();

        run.othersAnswer(true);
        run.pass(EngineLimits.RETRY);
        assertThat(run.wanted()).containsExactly(detach(0, 0));
    }

    @Test
    void norWhenTheNetworkReturnsWhileItComparesThem() {
        run.follows("uu", -1);
        run.seen("aa", -1);
        run.databasesAreSlow(true);
        run.send(new BridgeEvent.BackendFailed(0, "timeout"));
        run.send(new BridgeEvent.BackendFailed(1, "timeout"));
        run.answersAgain(true);
        run.databasesAreSlow(false);

        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void aBackendThatThePoolDetachesMeanwhileDoesNotReturn() {
        run.follows("uu", -1);
        run.seen("aa", -1);
        run.othersAnswer(false);
        run.send(new BridgeEvent.BackendFailed(0, "timeout"));
        run.seen("da", -1);
        run.answersAgain(true);
        run.send(new BridgeEvent.BackendHealthy(0));
        run.probedLast(true);
        run.pass(Duration.ofSeconds(5));

        assertThat(run.changes()).as("SAFETY: it may lack writes").isEmpty();
        assertThat(run.wanted()).containsExactly(detach(0, ORDER));
    }
}
