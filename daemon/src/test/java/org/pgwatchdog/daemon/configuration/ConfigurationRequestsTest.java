package org.pgwatchdog.daemon.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.daemon.peer.ScriptedChannel.PEER;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.ScriptedChannel;
import org.pgwatchdog.daemon.peer.ScriptedChannel.Sent;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.configuration.ServerResult;
import org.pgwatchdog.replication.configuration.StoredChange;

/// Nodes of earlier releases depend on the texts in this test.
final class ConfigurationRequestsTest {
    private static final ConfigurationChange CHANGE =
            ConfigurationChange.of(ConfigurationChange.Kind.SET, "search_path", "'a'");
    private static final String CHANGE_TEXT =
            """
            configuration {"kind":"SET","name":"search_path","value":"\\u0027a\\u0027","hba":"","ident":""}\
            """;

    private final ScriptedChannel channel = new ScriptedChannel();
    private final ConfigurationRequests requests;

    ConfigurationRequestsTest(@TempDir Path directory) {
        var store = new ConfigurationStore(directory.resolve("store"), ScriptedChannel.LOCAL);
        requests =
                new ConfigurationRequests(
                        channel.connect(), new ConfigurationKeeper(store, List.of(), () -> false));
    }

    @ParameterizedTest
    @CsvSource({"check, false", "apply, true"})
    void changeCanBeFetchedOnlyDuringItsRequest(String step, boolean apply) {
        channel.replyWith(request -> {
            String stamp = ",\"stamp\":{\"version\":7,\"systemId\":\"42\",\"replaced\":[]}}";
            assertThat(channel.receive(request.replace(step, "fetch")))
                    .isEqualTo(apply ? CHANGE_TEXT.replace("}", stamp) : CHANGE_TEXT);
            return """
            configuration {"outcomes":[{"backend":1,"effect":"REFUSED","details":["no"],"needsRestart":false}]}\
            """;
        });

        assertThat(run(apply)).containsExactly(Outcome.refused(1, "no"));

        Sent sent = channel.sent().getFirst();
        assertThat(sent.text()).matches("configuration " + step + " [-0-9a-f]{36}");
        assertThat(sent.timeout()).hasSeconds(45);
        assertThat(channel.receive(sent.text().replace(step, "fetch"))).isEmpty();
    }

    @Test
    void receiverFetchesTheChange() {
        channel.replyWith(_ -> CHANGE_TEXT);
        assertThat(channel.receive("configuration apply 17"))
                .isEqualTo("configuration {\"outcomes\":[]}");
        assertThat(channel.sent())
                .containsExactly(new Sent("configuration fetch 17", Duration.ofSeconds(10)));

        channel.replyWith(_ -> "");
        assertThat(channel.receive("configuration apply 17")).isEmpty();
    }

    @Test
    void everyStepNeedsTls() {
        channel.replyWith(request -> {
            channel.allowPlaintext();
            assertThat(channel.receive(request.replace("apply", "fetch"))).isEmpty();
            return "";
        });
        assertThat(run(true).getFirst().details().getFirst()).contains("has peer_tls = 'optional'");

        assertThat(run(true).getFirst().details().getFirst())
                .contains("node 1 may connect without TLS");
        assertThat(channel.receive("configuration apply 17")).isEmpty();
        assertThat(channel.sent()).hasSize(1);
    }

    private List<Outcome> run(boolean apply) {
        BiFunction<NodeId, String, List<Outcome>> skipped =
                (_, reason) -> List.of(Outcome.skipped(1, reason));
        List<ServerResult> results =
                apply
                        ? requests.apply(
                                PEER, new StoredChange(7, "42", List.of(), CHANGE), skipped)
                        : requests.check(List.of(PEER), CHANGE, skipped);
        return results.stream().map(ServerResult::outcome).toList();
    }
}
