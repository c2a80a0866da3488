package org.pgwatchdog.daemon.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pgwatchdog.daemon.peer.ScriptedChannel.PEER;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.ScriptedChannel;
import org.pgwatchdog.daemon.peer.ScriptedChannel.Sent;

/// Nodes of earlier releases depend on the texts in this test.
final class KeyRequestsTest {
    private final ScriptedChannel channel = new ScriptedChannel();

    @Test
    void stepIsSentInTheReleasedFormat() throws IOException {
        channel.replyWith(_ ->
                """
                {"done":true,"text":"","data":{"pendingKey":"n=ü","password":"DERIVED","usesCheckRole":true}}\
                """);

        assertThat(send()).isEqualTo(new KeyState("n=ü", KeyState.Password.DERIVED, true));
        assertThat(channel.sent())
                .containsExactly(
                        new Sent(
                                "key {\"step\":\"ACCEPT\",\"key\":\"n=ü\"}",
                                Duration.ofSeconds(45)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                                           | it is starting
                    {"failure":{}}                               | upgrade all nodes
                    {"done":false,"text":"no space","data":null} | no space
                    """)
    void otherRepliesFailTheStep(String reply, String message) {
        channel.replyWith(_ -> reply);

        assertThatThrownBy(this::send)
                .isInstanceOfSatisfying(
                        RequestFailure.class,
                        failure -> assertThat(failure.explanation()).contains(message));
    }

    @Test
    void keyIsNotSentWithoutTls() {
        channel.allowPlaintext();

        assertThatThrownBy(this::send).hasMessageContaining("may connect without TLS");
        assertThat(channel.sent()).isEmpty();
    }

    private KeyState send() throws IOException {
        return channel.connect()
                .ask(PEER, KeyRequests.STEP, new KeyRequests.Step(KeyStep.ACCEPT, "n=ü"));
    }
}
