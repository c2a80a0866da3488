package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.message.FailoverRequest;

class PlannedSwitchoverTest {
    private final EngineRun run = EngineRun.of(Backends.streaming("..."));

    @BeforeEach
    void lead() {
        run.leads("uuu", 0);
        run.seen("aaa", 0);
    }

    /// A pool without its primary would search for the new one in steps of a second.
    @Test
    void poolKeepsThePrimaryUntilTheNewOneIsThere() {
        run.send(new BridgeEvent.SwitchoverWanted(1, 2));
        assertThat(run.wanted())
                .singleElement()
                .extracting(FailoverRequest::inWords)
                .isEqualTo("switch over to backend 2");

        run.run(EngineRun.switchover(2));

        assertThat(run.hooks()).singleElement().extracting(HookCall::newMain).isEqualTo(2);
        assertThat(run.changes()).isEmpty();
    }

    @Test
    void afterARefusedOneThePoolLetsGoOfALivingPrimaryFirst() {
        run.send(new BridgeEvent.SwitchoverWanted(1, 7));
        assertThat(run.last(BridgeAction.Answer.class).done()).isFalse();

        run.run(EngineRun.switchover(2));

        assertThat(run.changes()).containsExactly(new PoolChange.Detach(0));
        assertThat(run.hooks()).isEmpty();
    }
}
