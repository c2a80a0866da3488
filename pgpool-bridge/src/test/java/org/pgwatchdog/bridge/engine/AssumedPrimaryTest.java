package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What is taken for the primary of a pool up to 3.6, which does not tell.
class AssumedPrimaryTest {
    private final AssumedPrimary assumed = new AssumedPrimary();

    @Test
    void itIsTheBooksUntilThePoolHasLostIt() {
        assertThat(assumed.complete(pool("1", true, true), 0).primary()).isZero();
        assertThat(assumed.complete(pool("1", true, true), 1).primary())
                .as("the cluster has moved it, and the pool still has the old one")
                .isZero();
        assertThat(assumed.complete(pool("1", false, true), 1).primary())
                .as("the pool has lost it, and looks for the new one")
                .isEqualTo(1);
    }

    @Test
    void thereIsNoneWhileTheBookKnowsNoneThatIsAttached() {
        assertThat(assumed.complete(pool("1", true, true), -2).primary()).isEqualTo(-1);
        assertThat(assumed.complete(pool("1", true, false), 1).primary()).isEqualTo(-1);
        assertThat(assumed.complete(pool("1", true, true), 1).primary()).isEqualTo(1);
    }

    @Test
    void poolThatIsSeenBeforeTheClusterHasAPrimaryIsNotAskedToPromoteIt() {
        EngineRun run = EngineRun.of(Backends.streaming(".."));
        run.send(new BridgeEvent.PoolSeen(pool("1", true, true)));

        run.follows("uu", 0);
        run.pass(Duration.ofMinutes(1));

        assertThat(run.changes()).isEmpty();
    }

    @Test
    void aRestartedPoolLooksAnew() {
        assertThat(assumed.complete(pool("1", true, true), 0).primary()).isZero();
        assertThat(assumed.complete(pool("2", true, true), 1).primary()).isEqualTo(1);
    }

    @Test
    void aPoolThatTellsIsBelieved() {
        PoolView view = new PoolView(List.of(new PoolView.Backend(true, true, false)), "1");
        assertThat(assumed.complete(view, 0)).isSameAs(view);
    }

    private static PoolView pool(String incarnation, boolean... attached) {
        return new PoolView(
                List.of(
                        new PoolView.Backend(true, attached[0], false),
                        new PoolView.Backend(true, attached[1], false)),
                incarnation,
                false);
    }
}
