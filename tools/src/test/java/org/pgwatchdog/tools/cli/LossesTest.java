package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.tools.client.Status;

class LossesTest {
    private final Losses losses =
            new Losses(
                    Status.of(
                            JsonParser.parseString(
                                    """
                                    {"noPrimary": "backend 2 does not answer; to accept the loss, run a command",
                                     "backends": [
                                      {"id": 0, "role": "primary", "replication": {"state": "primary"}},
                                      {"id": 1, "role": "standby", "replication": {"state": "standby", "streaming": true}},
                                      {"id": 2, "role": "standby", "replication": {"state": "stopped"}},
                                      {"id": 3, "role": "standby", "replication": {"state": "empty"}}]}
                                    """)));

    @Test
    void aSwitchoverNamesUnloggedDataUnlessThereIsKnownToBeNone() {
        assertThat(losses.ofSwitchover(Reply.done(0, ""))).isEmpty();
        assertThat(losses.ofSwitchover(Reply.done(0, "app.public.sessions")).getFirst())
                .contains("app.public.sessions", "SET LOGGED", "database restart");
        assertThat(losses.ofSwitchover(Reply.failed(0, "no answer")).getFirst())
                .contains("the check failed: no answer");
    }

    @Test
    void aForcedPromotionNamesWhatTheClusterWaitsFor() {
        assertThat(losses.ofForcedPromotion().getFirst())
                .contains("(backend 2 does not answer)", "omit --force");
    }

    @Test
    void aCopyWarnsOnlyAboutAServerThatMayHaveDataOfItsOwn() {
        assertThat(Stream.of(0, 1, 2, 3).filter(id -> !losses.ofCopy(id).isEmpty()))
                .containsExactly(2);
    }
}
