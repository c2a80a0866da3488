package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Pgpool keeps sessions alive when it detaches a primary that is not its first backend. Their COMMIT would go to the new one.
final class PrimaryBehindAStandbyTest {
    private final EngineRun run = EngineRun.of(Backends.streaming("..."));

    @Test
    void thePoolIsToldTheNewPrimaryWhichEndsAllSessions() {
        run.follows("uuu", 2);
        run.seen("aaa", 2);

        run.bookHeard("uud", 0);
        run.poolAnswers(true);
        run.seen("add", 0);

        assertThat(run.changes())
                .containsExactly(new PoolChange.Promote(0), new PoolChange.Attach(1));
    }

    @Test
    void sessionsAreEndedIfThePoolDetachesItItself() {
        run.follows("uuu", 2);
        run.seen("aaa", 2);

        run.seen("aad", 2);

        assertThat(run.all(BridgeAction.EndSessions.class))
                .containsExactly(new BridgeAction.EndSessions(2));
    }

    @Test
    void theFirstBackendIsJustDetached() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);

        run.bookHeard("duu", 1);
        run.poolAnswers(true);
        run.seen("daa", 1);

        assertThat(run.changes()).containsExactly(new PoolChange.Detach(0));
        assertThat(run.all(BridgeAction.EndSessions.class)).isEmpty();
    }
}
