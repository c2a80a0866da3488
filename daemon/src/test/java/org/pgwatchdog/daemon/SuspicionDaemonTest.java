package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.session.testing.FreePorts;

/// Two nodes on loopback; the leader's heartbeats take a way that the test can cut.
@Tag("slow")
class SuspicionDaemonTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final int[] ports = {FreePorts.next(), FreePorts.next()};
    private final int[] heartbeatPorts = {FreePorts.next(), FreePorts.next()};
    private final StartedDaemons daemons = new StartedDaemons();
    private volatile boolean cut;

    @AfterEach
    void stopAll() throws InterruptedException {
        daemons.close();
    }

    @Test
    void aLeaderWhoseHeartbeatsStayAwayForAMomentIsSuspectedAndStaysLeader() throws Exception {
        try (DatagramSocket way = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> carry(way));
            start(0, heartbeatPorts[0], way.getLocalPort());
            start(1, heartbeatPorts[0], heartbeatPorts[1]);
            await().atMost(LIMIT).until(() -> phiOfLeader() > 0);
            JsonObject leader = status().getAsJsonObject("leader");
            assertThat(leader.get("id").getAsInt()).isZero();
            cut = true;
            await().atMost(LIMIT).until(() -> told("SUSPECTED") > 0 && suspicion("suspected"));
            cut = false;
            await().atMost(LIMIT).until(() -> told("TRUSTED_AGAIN") > 0 && !suspicion("suspected"));
            assertThat(status().getAsJsonObject("leader").get("term"))
                    .isEqualTo(leader.get("term"));
        }
    }

    /// The way to node 1.
    private void carry(DatagramSocket way) {
        DatagramPacket packet = new DatagramPacket(new byte[2048], 2048);
        try {
            while (true) {
                packet.setLength(2048);
                way.receive(packet);
                packet.setSocketAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), heartbeatPorts[1]));
                if (!cut) {
                    way.send(packet);
                }
            }
        } catch (IOException _) {
            // The test has closed it.
        }
    }

    private boolean suspicion(String member) throws IOException {
        return ofLeader().getAsJsonObject().get(member).getAsBoolean();
    }

    private double phiOfLeader() throws IOException {
        JsonElement known = ofLeader();
        return known.isJsonNull() ? 0 : known.getAsJsonObject().get("phi").getAsDouble();
    }

    private JsonElement ofLeader() throws IOException {
        return status().getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> node.get("id").getAsInt() == 0)
                .findFirst()
                .orElseThrow()
                .get("suspicion");
    }

    private long told(String code) throws IOException {
        return ask(new ControlRequest.Events(false)).getAsJsonArray().asList().stream()
                .filter(fact -> fact.getAsJsonObject().get("code").getAsString().equals(code))
                .count();
    }

    private JsonObject status() throws IOException {
        return ask(new ControlRequest.Status()).getAsJsonObject();
    }

    /// Asks the standby.
    private JsonElement ask(ControlRequest request) throws IOException {
        return ControlClient.exchange(
                        directory.resolve("1/.s.PGWATCHDOG." + ports[1]), request, LIMIT)
                .data();
    }

    /// @param ways where heartbeats to each node go
    private void start(int id, int... ways) throws Exception {
        Path own = Files.createDirectories(directory.resolve(String.valueOf(id)));
        StringBuilder text = new StringBuilder();
        for (int node = 0; node < 2; node++) {
            text.append("hostname%d = '127.0.0.1'\n".formatted(node));
            text.append("wd_port%d = %d\n".formatted(node, ports[node]));
            text.append("pgpool_port%d = %d\n".formatted(node, 9_990 + node));
            text.append("heartbeat_hostname%d = '127.0.0.1'\n".formatted(node));
            text.append("heartbeat_port%d = %d\n".formatted(node, ways[node]));
        }
        text.append(
                """
                port = %d
                wd_lifecheck_method = 'heartbeat'
                wd_heartbeat_keepalive = '200ms'
                wd_heartbeat_deadtime = '15s'
                wd_priority = %d
                enable_consensus_with_half_votes = on
                wd_ipc_socket_dir = '%s'
                state_dir = '%s'
                http_listen = ''
                local_pgpool = off
                """
                        .formatted(9_990 + id, 5 - id, own, own));
        Path file = Files.writeString(own.resolve("pgpool.conf"), text);
        daemons.start(file, OptionalInt.of(id), own);
    }
}
