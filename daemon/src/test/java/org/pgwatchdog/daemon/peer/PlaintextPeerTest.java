package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.wire.peer.OrderPackets;
import org.pgwatchdog.wire.peer.PeerPacket;

/// What a peer without TLS can do: a built-in watchdog, an earlier pgwatchdog, or a program without the key.
class PlaintextPeerTest extends MeshFixture {
    private static final PeerMessage GOING_DOWN = new PeerMessage.Plain(PeerMessageType.GOING_DOWN);
    private static final PeerPacket ORDER = new PeerPacket(OrderPackets.ORDER, 5, new byte[] {1});

    private final List<byte[]> orders = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"", "another key"})
    void listenerWithoutTheKeyHasNoEffect(String key) throws Exception {
        Side zero = node(PeerTlsMode.AUTO);
        Raw listener = dialedBy(zero);

        listener.send(codec(key).encode(3, GOING_DOWN));
        listener.send(ORDER);
        listener.send(information(key, listener.readPacket().commandId()));

        zero.next(Event.LinkClosed.class);
        zero.awaitNotice("PEER_NOT_AUTHENTICATED", "127.0.0.1", "wd_authkey");
        assertThat(zero.seen(Event.MessageReceived.class)).isEmpty();
        assertThat(orders).isEmpty();
    }

    @Test
    void listenerThatNeverAnswersTheRequestIsClosed() throws Exception {
        Side zero = node(PeerTlsMode.AUTO);
        Raw listener = dialedBy(zero);

        for (int id = 0; id <= 64; id++) {
            listener.send(codec("").encode(id, GOING_DOWN));
        }

        zero.awaitNotice("PEER_NOT_AUTHENTICATED", "without proving wd_authkey");
        assertThat(zero.seen(Event.MessageReceived.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void packetOfABuiltInWatchdogCountsOnceItHasAnswered(boolean onItsOwnConnection)
            throws Exception {
        Side zero = node(PeerTlsMode.AUTO);
        Raw listener = dialedBy(zero);
        listener.send(codec("key").encode(3, BEACON));
        PeerPacket request = listener.readPacket();
        assertThat(request.typeCode()).isEqualTo(PeerMessageType.REQUEST_INFO.code());
        assertThat(zero.seen(Event.MessageReceived.class)).isEmpty();

        Raw answering = onItsOwnConnection ? greet(addNode(1, "key", 1)) : listener;
        answering.send(information("key", request.commandId()));

        assertThat(zero.next(Event.MessageReceived.class))
                .isEqualTo(new Event.MessageReceived(ONE, 3, BEACON));
        assertThat(zero.notices).isEmpty();
    }

    @Test
    void refusalByABuiltInWatchdogIsReported() throws Exception {
        Side zero = node(PeerTlsMode.AUTO);

        dialedBy(zero).send(codec("").encode(1, new PeerMessage.Plain(PeerMessageType.REJECT)));

        zero.awaitNotice("PEER_REFUSED_US", "wd_authkey");
    }

    @Test
    void builtInWatchdogCannotActAsAPgwatchdog() throws Exception {
        Side zero = node(PeerTlsMode.AUTO);
        PeerPacket candidacy =
                codec("key").encode(6, new PeerMessage.Candidacy(7, Duration.ofSeconds(1)));

        for (PeerPacket packet : List.of(ORDER, candidacy, addPgwatchdog(1, "key", 2))) {
            Raw builtin = greet(addNode(1, "key", 1));
            builtin.send(packet);
            assertThat(builtin.readToEnd()).isEmpty();
        }
        assertThat(greet(addPgwatchdog(1, "key", 2)).readToEnd()).isEmpty();

        zero.awaitNotice("sends messages of a pgwatchdog");
        zero.awaitNotice("was a built-in watchdog");
        assertThat(zero.seen(Event.MessageReceived.class)).isEmpty();
        assertThat(orders).isEmpty();
    }

    @Test
    void earlierReleaseIsObeyedUntilItsHostUsesTls() throws Exception {
        Side zero = node(PeerTlsMode.AUTO);
        Raw earlier = greet(addPgwatchdog(1, "key", 1));
        earlier.send(ORDER);
        assertThat(earlier.readPacket().typeCode()).isEqualTo(OrderPackets.REPLY);
        assertThat(zero.mesh.isSecure(ONE)).isFalse();

        side(1, "key", PeerTlsMode.AUTO);
        zero.mesh.connect(ONE);

        assertThat(earlier.readToEnd()).isEqualTo(closingPacket());
        assertThat(zero.mesh.isSecure(ONE)).isTrue();
    }

    @Test
    void recordedGreetingIsRefusedAfterTlsAndAfterARestartUntilADowngradeIsAllowed()
            throws Exception {
        Side before = node(PeerTlsMode.AUTO);
        introduce(side(1, "key", PeerTlsMode.AUTO), before);
        assertThat(greet(addPgwatchdog(1, "key", 1)).readToEnd()).isEmpty();
        assertThat(before.seen(Event.PeerAccepted.class)).hasSize(1);
        before.close();

        Side zero = node(PeerTlsMode.AUTO);
        assertThat(greet(addNode(1, "key", 1)).readToEnd())
                .as("a REJECT would end Pgpool-II")
                .isEmpty();
        zero.awaitNotice("PEER_NOT_AUTHENTICATED", "has used TLS before", "peer_tls = 'optional'");
        assertThat(zero.events).isEmpty();

        zero.security.use(PeerTlsMode.OPTIONAL);
        greet(addNode(1, "key", 2));
        zero.next(Event.PeerAccepted.class);
        zero.security.use(PeerTlsMode.AUTO);
        greet(addNode(1, "key", 3));
        await().atMost(LIMIT).until(() -> zero.seen(Event.PeerAccepted.class).size() == 2);
    }

    @Test
    void withRequiredNoGreetingIsSentOrAccepted() throws Exception {
        Side zero = node(PeerTlsMode.REQUIRED);
        ServerSocket server = listen();

        zero.mesh.connect(ONE);
        refuseTls(server);

        assertThat(zero.next(Event.ConnectFailed.class).refused()).isFalse();
        assertThat(greet(addNode(1, "key", 1)).readToEnd()).isEmpty();
        zero.awaitNotice("peer_tls is 'required'");
        assertThat(zero.events).hasSize(1);
    }

    @Test
    void damagedFileOfKnownPeersKeepsNoPeerOut() throws Exception {
        Files.write(
                stateDirectory.resolve("pgwatchdog-" + ports[0] + ".peers"), new byte[] {0, -1});
        Side zero = node(PeerTlsMode.AUTO);

        greet(addNode(1, "key", 1));

        assertThat(zero.next(Event.PeerAccepted.class).peer()).isEqualTo(ONE);
    }

    private Side node(PeerTlsMode mode) throws IOException {
        Side zero = side(0, "key", mode);
        zero.mesh.answerBy((_, order) -> {
            orders.add(order);
            return order;
        });
        return zero;
    }

    private Raw greet(PeerPacket addNode) throws IOException {
        Raw raw = raw(0);
        raw.send(addNode);
        return raw;
    }

    private PeerPacket information(String key, int commandId) {
        return codec(key)
                .encode(commandId, new PeerMessage.NodeInformation(Samples.info(1, ports[1])));
    }

    private ServerSocket listen() throws IOException {
        ServerSocket server =
                closedAfterTest(new ServerSocket(ports[1], 5, InetAddress.getLoopbackAddress()));
        server.setSoTimeout((int) LIMIT.toMillis());
        return server;
    }

    /// A watchdog without TLS closes a connection after its first byte.
    private static void refuseTls(ServerSocket server) throws IOException {
        try (Socket first = server.accept()) {
            assertThat(first.getInputStream().read()).isEqualTo(PeerTls.HANDSHAKE_RECORD);
        }
    }

    /// Listens as node 1, and returns the connection on which node 0 has introduced itself.
    private Raw dialedBy(Side zero) throws IOException {
        ServerSocket server = listen();
        zero.mesh.connect(ONE);
        refuseTls(server);
        Raw accepted = closedAfterTest(new Raw(server.accept()));
        zero.next(Event.LinkOpened.class);
        zero.mesh.sendOutbound(ONE, 1, new PeerMessage.AddNode(Samples.info(0, ports[0])));
        assertThat(accepted.readPacket().typeCode()).isEqualTo(PeerMessageType.ADD_NODE.code());
        return accepted;
    }
}
