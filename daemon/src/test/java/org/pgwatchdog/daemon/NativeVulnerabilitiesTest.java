package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.wire.peer.PeerPacket;

/// The kinds of input by which the built-in watchdog could be damaged or misled before Pgpool-II 4.7.3 (docs/operate/security.md). Node 0
/// is the leader, and the test speaks in the name of node 1.
@Tag("slow")
class NativeVulnerabilitiesTest extends TwoDaemons {
    private static final String KEY = "secret";

    @AfterEach
    void theLeaderHasKeptItsRole() throws IOException {
        assertThat(stateOf(0)).isEqualTo("LEADER");
        assertThat(directory.resolve("vip")).hasContent("0");
    }

    /// `FailoverDecisionTest` has the requests for backends that do not exist.
    @Test
    void countsAndIdsOutOfRangeAreRefused() throws Exception {
        startLeader("");
        String failover =
                "{\"Function\":\"FAILBACK_REQUEST\",\"Flags\":4,\"NodeCount\":%s,\"NodeIdList\":[%s]}";
        try (Socket peer = introduceAs(1, 0, KEY)) {
            int id = 100;
            for (String payload :
                    List.of(
                            failover.formatted(-1, 0),
                            failover.formatted(Integer.MAX_VALUE, 0),
                            failover.formatted(1, Long.MAX_VALUE),
                            failover.formatted(1000, "0,".repeat(999) + 0))) {
                assertThat(answerTo(peer, packet(PeerMessageType.FAILOVER_COMMAND, ++id, payload)))
                        .as(payload)
                        .isEqualTo(new PeerMessage.FailoverReply(FailoverResult.INVALID_FUNCTION));
            }
        }
        for (int node : List.of(-1, 2, 128, Integer.MAX_VALUE)) {
            assertRejected(greeting(KEY).replace("\"PgpoolNodeId\":1", "\"PgpoolNodeId\":" + node));
        }
    }

    @Test
    void overlongFieldsAreRefusedOrHarmless() throws Exception {
        startLeader("");
        for (int length : List.of(300, 60_000, 900_000)) {
            assertRejected(
                    greeting(KEY)
                            .replace("\"127.0.0.1\"", '"' + "x".repeat(length) + '"')
                            .replace("\"PgpoolNodeId\":1", "\"PgpoolNodeId\":7"));
            try (Socket peer = introduceAs(1, 0, KEY)) {
                send(
                        peer,
                        packet(
                                PeerMessageType.NODE_INFO,
                                7,
                                greeting(KEY).replace("node 1", "x".repeat(length))));
                assertThat(answerTo(peer, packet(PeerMessageType.REQUEST_INFO, 8, "")))
                        .isInstanceOf(PeerMessage.NodeInformation.class);
            }
            assertThat(status(0).toString()).hasSizeLessThan(50_000);
        }
    }

    @Test
    void aGreetingWithoutTheKeyIsRefused() throws Exception {
        startLeader("");
        assertRejected(greeting(""));
        assertRejected(greeting("other"));
        assertRejected(greeting(KEY).replaceFirst("\"authkey\":\"[^\"]*\"", "\"authkey\":\"\""));
        assertThat(stateOfPeer()).isEqualTo("DEAD");

        try (Socket peer = introduceAs(1, 0, KEY)) {
            assertThat(answerTo(peer, packet(PeerMessageType.REQUEST_INFO, 8, "")))
                    .as("with the key")
                    .isInstanceOf(PeerMessage.NodeInformation.class);
        }
    }

    @Test
    void aShortHeartbeatIsIgnored() throws Exception {
        startLeader(
                """
                wd_lifecheck_method = heartbeat
                heartbeat_hostname0 = '127.0.0.1'
                heartbeat_port0 = %d
                heartbeat_hostname1 = '127.0.0.1'
                heartbeat_port1 = %d
                """
                        .formatted(ports[2], http[2]));
        try (var socket = new DatagramSocket()) {
            for (int length = 0; length < 400; length++) {
                socket.send(
                        new DatagramPacket(
                                "x".repeat(length).getBytes(StandardCharsets.US_ASCII),
                                length,
                                InetAddress.getLoopbackAddress(),
                                ports[2]));
            }
        }
        try (Socket peer = introduceAs(1, 0, KEY)) {
            assertThat(answerTo(peer, packet(PeerMessageType.REQUEST_INFO, 8, "")))
                    .isInstanceOf(PeerMessage.NodeInformation.class);
        }
    }

    @Test
    void anElectionMessageWithoutTheKeyHasNoEffectOnEitherConnection() throws Exception {
        startLeader("");
        try (var listener = new ServerSocket(ports[1], 0, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout((int) LIMIT.toMillis());
            try (Socket called = listener.accept()) {
                claimLeadership(called);
            }
        }
        try (var calling = new Socket(InetAddress.getLoopbackAddress(), ports[0])) {
            claimLeadership(calling);
        }
        assertThat(stateOfPeer()).isIn("DEAD", "LOST");
    }

    /// Returns when the leader has closed the connection.
    private void claimLeadership(Socket socket) throws IOException {
        socket.setSoTimeout((int) LIMIT.toMillis());
        String leading =
                greeting("")
                        .replaceFirst(
                                "\"State\":[0-9]+", "\"State\":" + WatchdogState.LEADER.code());
        try {
            for (PeerMessageType type :
                    Stream.of(
                                    PeerMessageType.NODE_INFO,
                                    PeerMessageType.STAND_FOR_COORDINATOR,
                                    PeerMessageType.DECLARE_COORDINATOR,
                                    PeerMessageType.IAM_COORDINATOR)
                            .toList()) {
                send(socket, packet(type, 9, leading));
            }
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        } catch (SocketException _) {
            // The leader has closed the connection before the last message.
        }
    }

    private void startLeader(String lines) throws Exception {
        extra = "wd_authkey = '" + KEY + "'\npeer_tls = optional\n" + poolPortOf(1) + lines;
        started(0);
        await().atMost(LIMIT)
                .until(() -> status(0).getAsJsonObject("vip").get("held").getAsBoolean());
    }

    private String stateOfPeer() throws IOException {
        return status(0)
                .getAsJsonArray("nodes")
                .get(1)
                .getAsJsonObject()
                .get("state")
                .getAsString();
    }

    private String greeting(String key) {
        return new String(
                codec(key).encode(1, new PeerMessage.AddNode(Samples.info(1, ports[1]))).payload(),
                StandardCharsets.UTF_8);
    }

    private void assertRejected(String greeting) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports[0])) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            send(socket, packet(PeerMessageType.ADD_NODE, 1, greeting));
            assertThat(socket.getInputStream().read())
                    .isIn(-1, (int) PeerMessageType.REJECT.code());
        } catch (SocketException _) {
            // A greeting that is too long is not read to its end.
        }
    }

    private static PeerPacket packet(PeerMessageType type, int id, String payload) {
        return new PeerPacket(type.code(), id, payload.getBytes(StandardCharsets.UTF_8));
    }
}
