package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.wire.auth.WatchdogKey;

/// Two pgwatchdog nodes, with a relay between them that records, alters or diverts what node 0 sends.
@Tag("slow")
class TlsPeerTest extends MeshFixture {
    private final ByteArrayOutputStream recorded = new ByteArrayOutputStream();
    private volatile boolean alters;

    @Test
    void recordedSessionRevealsNothingAndCannotBeRepeated() throws Exception {
        Side one = side(1, "key", PeerTlsMode.AUTO);
        Side zero = behindRelayTo(1);
        introduce(zero, one);
        byte[] order = "drop the slot".getBytes(StandardCharsets.US_ASCII);
        one.mesh.answerBy((_, received) -> received);
        assertThat(zero.mesh.request(ONE, order, LIMIT).get()).isEqualTo(order);
        assertThat(recorded.toString(StandardCharsets.ISO_8859_1))
                .doesNotContain("drop the slot", "WdPort", "authkey");
        one.events.clear();

        Raw replay = raw(1);
        replay.socket.getOutputStream().write(recorded.toByteArray());

        byte[] _ = replay.readToEnd();
        one.awaitNotice("PEER_NOT_AUTHENTICATED", "not made with wd_authkey");
        assertThat(one.events).isEmpty();
    }

    @Test
    void alteredMessageClosesTheConnectionWithoutEffect() throws Exception {
        Side one = side(1, "key", PeerTlsMode.AUTO);
        Side zero = behindRelayTo(1);
        introduce(zero, one);

        alters = true;
        zero.mesh.send(ONE, 2, BEACON);

        one.next(Event.LinkClosed.class);
        one.awaitNotice("PEER_NOT_AUTHENTICATED", "altered");
        assertThat(one.seen(Event.MessageReceived.class)).isEmpty();
    }

    @Test
    void connectionCannotBeDivertedToAnotherNode() throws Exception {
        Side two = side(2, "key", PeerTlsMode.AUTO);
        Side zero = behindRelayTo(2);

        zero.mesh.connect(ONE);

        zero.next(Event.ConnectFailed.class);
        two.awaitNotice("expects another node than node 2");
        assertThat(two.events).isEmpty();
    }

    @Test
    void differentKeyIsRefusedWithoutFallingBackToPlaintext() throws Exception {
        Side zero = side(0, "key", PeerTlsMode.AUTO);
        Side one = side(1, "another key", PeerTlsMode.AUTO);

        one.mesh.connect(ZERO);

        assertThat(one.next(Event.ConnectFailed.class).refused()).isFalse();
        one.awaitNotice("PEER_REFUSED_US", "wd_authkey");
        zero.awaitNotice("PEER_NOT_AUTHENTICATED", "different wd_authkey");
        assertThat(zero.events).isEmpty();
        assertThat(zero.mesh.isSecure(ONE)).isFalse();
    }

    @Test
    void guestWithAnotherKeyIsReported() throws Exception {
        Side zero = side(0, "key", PeerTlsMode.AUTO);
        Side one = side(1, "another key", PeerTlsMode.AUTO);

        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports[0])) {
            assertThatThrownBy(() -> GuestRequests.ask(socket, one.authentication, "{}"))
                    .hasMessageContaining("another key");
        }
        zero.awaitNotice("PEER_NOT_AUTHENTICATED", "different wd_authkey");
    }

    @Test
    void acceptedKeyCountsWhileTheKeyIsChanged() throws Exception {
        Side zero = side(0, "old", PeerTlsMode.AUTO);
        Side one = side(1, "new", PeerTlsMode.AUTO);
        zero.authentication.use(WatchdogKey.of("old"), WatchdogKey.of("new"));
        one.authentication.use(WatchdogKey.of("new"), WatchdogKey.of("old"));

        introduce(zero, one);
        introduce(one, zero);

        assertThat(zero.notices).singleElement().asString().startsWith("PEER_ENCRYPTED");
    }

    @Test
    void nodeCannotIntroduceItselfAsAnotherThanInItsHandshake() throws Exception {
        Side zero = side(0, "key", PeerTlsMode.AUTO);
        Side one = side(1, "key", PeerTlsMode.AUTO);
        one.mesh.connect(ZERO);
        one.next(Event.LinkOpened.class);

        one.mesh.sendOutbound(ZERO, 1, new PeerMessage.AddNode(Samples.info(2, ports[2])));

        one.next(Event.LinkClosed.class);
        assertThat(zero.events).isEmpty();
    }

    @Test
    void frozenPeerIsNeitherConnectedNorDead() throws Exception {
        Side zero = side(0, "key", PeerTlsMode.AUTO);
        closedAfterTest(new ServerSocket(ports[1], 5, InetAddress.getLoopbackAddress()));

        zero.mesh.connect(ONE);

        assertThat(zero.next(Event.ConnectFailed.class).refused()).isFalse();
        assertThat(zero.notices).isEmpty();
    }

    /// Node 0, whose connection to node 1 leads through the relay to the given node.
    private Side behindRelayTo(int target) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ServerSocket relay = closedAfterTest(new ServerSocket(0, 5, loopback));
        Thread.ofVirtual()
                .start(() -> {
                    try (Socket near = relay.accept();
                            Socket far = new Socket(loopback, ports[target])) {
                        Thread.ofVirtual().start(() -> copy(near, far, this::recordOrAlter));
                        copy(far, near, UnaryOperator.identity());
                    } catch (IOException _) {
                        // The test has ended.
                    }
                });
        return side(
                0, "key", PeerTlsMode.AUTO, new int[] {ports[0], relay.getLocalPort(), ports[2]});
    }

    private byte[] recordOrAlter(byte[] bytes) {
        recorded.writeBytes(bytes);
        if (alters) {
            bytes[bytes.length / 2] ^= 1;
        }
        return bytes;
    }

    private static void copy(Socket from, Socket to, UnaryOperator<byte[]> change) {
        byte[] buffer = new byte[4096];
        try {
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                to.getOutputStream().write(change.apply(Arrays.copyOf(buffer, length)));
            }
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }
}
