package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.bridge.engine.EngineRun.detach;

import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.message.FailoverRequest;

/// With logical replication, a Pgpool-II that has detached the publisher sends its writes to a subscriber, which accepts them.
final class LogicalFalseAlarmTest {
    private static final int ORDER = FailoverRequest.CONFIRMED | FailoverRequest.SWITCHOVER;

    private final EngineRun run = EngineRun.of(Backends.streaming("..").withModes(true, false));

    private void falseAlarm(String after) {
        run.seen("aa", -1);
        run.seen(after, -1);
        run.probedLast(true);
        run.pass(EngineLimits.HOOK_PATIENCE);
    }

    @Test
    void thePublisherReturnsToAPoolWithoutTheVirtualIp() {
        run.follows("uu", 0);
        falseAlarm("xa");

        assertThat(run.wanted()).isEmpty();
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(0));
    }

    @Test
    void itDoesNotReturnToTheLeadersPool() {
        run.leads("uu", 0);
        falseAlarm("xa");

        assertThat(run.changes()).as("SAFETY: it lacks the writes since").isEmpty();
        assertThat(run.wanted()).containsExactly(detach(0, ORDER));
    }

    @Test
    void aSubscriberDoes() {
        run.leads("uu", 0);
        falseAlarm("ax");

        assertThat(run.wanted()).isEmpty();
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(1));
    }
}
