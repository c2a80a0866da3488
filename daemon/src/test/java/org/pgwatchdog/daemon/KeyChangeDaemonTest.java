package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.session.testing.FreePorts;

/// `wd_authkey` of a running cluster is changed, by `change-key` or by reloads. No node loses another.
@Tag("slow")
@Tag("ci")
class KeyChangeDaemonTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /// Longer than a heartbeat may be missing.
    private static final Duration WATCHED = Duration.ofSeconds(4);

    private static final String NEW = "the new key of this cluster";

    @TempDir Path directory;

    private final int[] ports = {FreePorts.next(), FreePorts.next(), FreePorts.next()};
    private final int[] heartbeats = {FreePorts.next(), FreePorts.next(), FreePorts.next()};
    private final StartedDaemons daemons = new StartedDaemons();

    @AfterEach
    void stop() throws InterruptedException {
        daemons.close();
    }

    @Test
    @Reloads("wd_authkey_accepted")
    void nodesKeepEachOtherWhileTheKeyChanges() throws Exception {
        for (int id = 0; id < ports.length; id++) {
            daemons.start(configure(id, "old", ""), OptionalInt.of(id), own(id));
        }
        await().atMost(LIMIT).until(() -> standbys() == 2);

        reloadAll("old", "new");
        reloadAll("new", "old");
        reloadAll("new", "");

        assertThat(standbys()).isEqualTo(2);
        for (int id = 0; id < ports.length; id++) {
            assertThat(codes(id)).doesNotContain("PEER_LOST", "PEER_LOST_US", "PEER_REFUSED_US");
        }
    }

    @Test
    void aKeyThatTheOthersDoNotKnowWaitsForARestart() throws Exception {
        daemons.start(configure(0, "old", ""), OptionalInt.of(0), own(0));
        configure(0, "other", "");
        assertThat(ControlClient.exchange(socket(0), new ControlRequest.Reload(), LIMIT).text())
                .contains("needs a restart: wd_authkey");
    }

    @Test
    void nodeWithoutTheKeyIsNoMemberAndIsReportedOnce() throws Exception {
        for (int id = 0; id < ports.length; id++) {
            daemons.start(configure(id, id == 2 ? "" : "key", ""), OptionalInt.of(id), own(id));
        }
        await().atMost(LIMIT)
                .until(() -> standbys() == 1 && codes(0).contains("PEER_NOT_AUTHENTICATED"));

        // Each side connects again every three seconds.
        await().during(WATCHED.multipliedBy(2)).atMost(LIMIT).until(() -> standbys() == 1);

        assertThat(ask(0, new ControlRequest.Status()).getAsJsonObject().get("problems").toString())
                .contains("it has no wd_authkey");
        assertThat(codes(0)).containsOnlyOnce("PEER_NOT_AUTHENTICATED", "PEER_ENCRYPTED");
    }

    @Test
    void oneRequestChangesTheKeyOfAllNodes() throws Exception {
        startWithKeyFiles("old", "old", "old");

        assertThat(change(1, "a guess", Optional.empty()).text()).contains("nothing was changed");
        assertThat(change(1, "old", Optional.of("short")).text()).contains("fewer than 20");
        ControlAnswer answer = change(1, "old", Optional.empty());

        assertThat(answer.done()).as(answer.text()).isTrue();
        String key = answer.data().getAsJsonObject().get("key").getAsString();
        assertThat(key).hasSize(32);
        await().during(WATCHED).atMost(LIMIT).until(() -> standbys() == 2);
        for (int id = 0; id < ports.length; id++) {
            assertThat(keyFile(id)).hasContent(key);
            assertThat(codes(id)).doesNotContain("PEER_LOST", "PEER_LOST_US", "PEER_REFUSED_US");
            assertThat(ask(id, new ControlRequest.Events(false)).toString()).doesNotContain(key);
            assertThat(change(id, "old", Optional.empty()).text()).contains("nothing was changed");
        }
    }

    /// The daemons start with the files that an interruption of each step leaves.
    @ParameterizedTest
    @CsvSource({"ACCEPTS, OLD, OLD", "USES, USES, ACCEPTS", "USES, DONE, DONE"})
    void anInterruptedChangeIsCompletedFromAnotherNode(Left first, Left second, Left third)
            throws Exception {
        startWithKeyFiles(first.text, second.text, third.text);
        String current = third.text.lines().findFirst().orElseThrow();

        assertThat(change(2, current, Optional.of(NEW + " 2")).text())
                .contains("a change to another key is not complete");
        assertThat(change(2, current, Optional.empty()).text())
                .contains("An interrupted change was completed");

        for (int id = 0; id < ports.length; id++) {
            assertThat(keyFile(id)).hasContent(NEW);
        }
    }

    enum Left {
        OLD("old"),
        ACCEPTS("old\nnew: " + NEW),
        USES(NEW + "\nold: old"),
        DONE(NEW);

        private final String text;

        Left(String text) {
            this.text = text;
        }
    }

    @Test
    @Reloads("peer_tls")
    void nothingChangesUnlessEveryNodeCanTakePart() throws Exception {
        startWithKeyFile(0, "old");
        startWithKeyFile(1, "old");
        await().atMost(LIMIT).until(() -> standbys() == 1);
        assertThat(change(0, "old", Optional.empty()).text())
                .startsWith("nothing was changed: node 2 (127.0.0.1) is not connected");

        daemons.start(configure(2, "old", ""), OptionalInt.of(2), own(2));
        await().atMost(LIMIT).until(() -> standbys() == 2);
        assertThat(change(0, "old", Optional.empty()).text())
                .startsWith("nothing was changed: node 2 (127.0.0.1): wd_authkey is not in a file");

        Files.writeString(
                own(0).resolve("pgpool.conf"), "peer_tls = optional\n", StandardOpenOption.APPEND);
        ask(0, new ControlRequest.Reload());
        assertThat(change(0, "old", Optional.empty()).text())
                .startsWith("nothing was changed: node 1 (127.0.0.1) may connect without TLS");
        assertThat(keyFile(0)).hasContent("old");
    }

    private void startWithKeyFiles(String... texts) throws Exception {
        for (int id = 0; id < ports.length; id++) {
            startWithKeyFile(id, texts[id]);
        }
        await().atMost(LIMIT).until(() -> standbys() == 2 && isFullyConnected());
    }

    private boolean isFullyConnected() throws IOException {
        for (int id = 0; id < ports.length; id++) {
            JsonObject status = ask(id, new ControlRequest.Status()).getAsJsonObject();
            for (JsonElement node : status.getAsJsonArray("nodes")) {
                if (!node.getAsJsonObject().get("reachable").getAsBoolean()) {
                    return false;
                }
            }
        }
        return true;
    }

    private void startWithKeyFile(int id, String text) throws Exception {
        Path configuration = configure(id, "file:" + keyFile(id), "");
        Files.writeString(keyFile(id), text + "\n");
        daemons.start(configuration, OptionalInt.of(id), own(id));
    }

    private ControlAnswer change(int id, String current, Optional<String> wanted)
            throws IOException {
        return ControlClient.exchange(
                socket(id), new ControlRequest.ChangeKey(current, wanted, false), LIMIT);
    }

    private Path keyFile(int id) {
        return own(id).resolve("authkey");
    }

    /// One after the other, as an operator does.
    private void reloadAll(String key, String accepted) throws Exception {
        for (int id = 0; id < ports.length; id++) {
            reload(id, key, accepted);
            await().during(WATCHED).atMost(LIMIT).until(() -> standbys() == 2);
        }
    }

    private void reload(int id, String key, String accepted) throws IOException {
        configure(id, key, accepted);
        assertThat(ControlClient.exchange(socket(id), new ControlRequest.Reload(), LIMIT).text())
                .contains("applied")
                .doesNotContain("restart");
    }

    private long standbys() throws IOException {
        JsonObject leader = ask(0, new ControlRequest.Status()).getAsJsonObject();
        return leader.getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> node.get("role").getAsString().equals("standby"))
                .count();
    }

    private List<String> codes(int id) throws IOException {
        return ask(id, new ControlRequest.Events(false)).getAsJsonArray().asList().stream()
                .map(one -> one.getAsJsonObject().get("code").getAsString())
                .toList();
    }

    private JsonElement ask(int id, ControlRequest request) throws IOException {
        return ControlClient.exchange(socket(id), request, LIMIT).data();
    }

    private Path socket(int id) {
        return own(id).resolve(".s.PGWATCHDOG." + ports[id]);
    }

    private Path own(int id) {
        return directory.resolve(String.valueOf(id));
    }

    private Path configure(int id, String key, String accepted) throws IOException {
        Files.createDirectories(own(id));
        StringBuilder text = new StringBuilder();
        for (int node = 0; node < ports.length; node++) {
            text.append("hostname%d = '127.0.0.1'\n".formatted(node));
            text.append("wd_port%d = %d\n".formatted(node, ports[node]));
            text.append("pgpool_port%d = %d\n".formatted(node, 9_990 + node));
            text.append("heartbeat_hostname%d = '127.0.0.1'\n".formatted(node));
            text.append("heartbeat_port%d = %d\n".formatted(node, heartbeats[node]));
        }
        text.append(
                """
                port = %d
                wd_priority = %d
                wd_authkey = '%s'
                wd_authkey_accepted = '%s'
                wd_heartbeat_keepalive = 1
                wd_heartbeat_deadtime = 3
                wd_interval = 1
                wd_ipc_socket_dir = '%s'
                state_dir = '%s'
                http_listen = ''
                local_pgpool = off
                """
                        .formatted(9_990 + id, 5 - id, key, accepted, own(id), own(id)));
        return Files.writeString(own(id).resolve("pgpool.conf"), text);
    }
}
