package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.wire.peer.PeerPacket;

/// Node 0 has both connections with node 1 at 127.0.0.1 when another connection claims to be node 1.
class DuplicatePeerTest extends MeshFixture {
    private static final String HOME = "127.0.0.1";
    private static final String OTHER = "127.0.0.2";

    private Side zero;
    private Raw dialed;
    private Raw original;

    @BeforeEach
    void establish() throws IOException {
        zero = side(0, "");
        ServerSocket listener =
                closedAfterTest(new ServerSocket(ports[1], 1, InetAddress.ofLiteral(HOME)));
        zero.mesh.connect(ONE);
        dialed = closedAfterTest(new Raw(listener.accept()));
        zero.next(Event.LinkOpened.class);
        zero.mesh.sendOutbound(ONE, 1, new PeerMessage.AddNode(Samples.info(0, ports[0])));
        dialed.readPacket();
        original = connectFrom(HOME);
        awaitAdmissions(1);
    }

    @Test
    void aCloneIsNamedAndDoesNotReachTheCore() throws IOException {
        Raw clone = connectFrom(OTHER);
        clone.send(codec("").encode(7, BEACON));
        answerOn(original);
        clone.readToEnd();

        zero.awaitNotice("DUPLICATE_NODE", OTHER, "node 1");
        assertThat(zero.mesh.duplicates().recent(ONE)).containsExactly(OTHER);
        assertThat(zero.mesh.duplicates().isDuplicate(ONE, InetAddress.ofLiteral(OTHER))).isTrue();
        assertThat(zero.seen(Event.PeerAccepted.class)).hasSize(1);
        assertThat(zero.seen(Event.LinkClosed.class)).isEmpty();
        assertThat(zero.events).doesNotContain(new Event.MessageReceived(ONE, 7, BEACON));
    }

    @Test
    void aCloneStaysOutWhileTheOriginalRestarts() throws IOException {
        refuseClone();
        original.close();
        dialed.close();
        await().atMost(LIMIT).until(() -> zero.seen(Event.LinkClosed.class).size() == 2);

        connectFrom(OTHER).readToEnd();
        assertThat(zero.seen(Event.PeerAccepted.class)).hasSize(1);
        connectFrom(HOME);
        awaitAdmissions(2);
    }

    @Test
    void thePeerItselfIsAdmittedFromAnyAddressWithAllItsPackets() throws IOException {
        refuseClone();
        Raw second = connectFrom(OTHER);
        second.send(codec("").encode(7, BEACON));
        answerOn(second);

        zero.next(new Event.MessageReceived(ONE, 7, BEACON)::equals);
        assertThat(zero.mesh.duplicates().recent(ONE)).isEmpty();
    }

    @Test
    void aHostWithANewAddressReplacesItsHalfOpenConnections() throws IOException {
        connectFrom(OTHER);

        awaitAdmissions(2);
        assertThat(zero.notices).isEmpty();
    }

    @Test
    void aRebootedHostIsNotChallenged() throws IOException {
        connectFrom(HOME);
        awaitAdmissions(2);
        zero.mesh.disconnect(ONE);

        assertThat(dialed.readToEnd()).isEqualTo(closingPacket());
    }

    @Test
    void aRefusedNodeStandsAsideOnlyWhileNoPeerIsConnectedToIt() throws IOException {
        PeerPacket refusal = refuseClone();
        List<Boolean> refused = new CopyOnWriteArrayList<>();
        zero.mesh.onRefusedAsDuplicate(refused::add);

        dialed.send(refusal);
        zero.awaitNotice("refuses this host as a duplicate of node 0");
        original.close();
        zero.next(Event.LinkClosed.class);
        assertThat(refused).isEmpty();

        dialed.send(refusal);
        await().atMost(LIMIT).until(() -> refused.equals(List.of(true)));
        connectFrom(HOME);
        await().atMost(LIMIT).until(() -> refused.equals(List.of(true, false)));
    }

    private PeerPacket refuseClone() throws IOException {
        Raw clone = connectFrom(OTHER);
        answerOn(original);
        return clone.readPacket();
    }

    private Raw connectFrom(String source) throws IOException {
        Raw raw =
                closedAfterTest(
                        new Raw(
                                new Socket(
                                        InetAddress.ofLiteral(HOME),
                                        ports[0],
                                        InetAddress.ofLiteral(source),
                                        0)));
        raw.send(addPgwatchdog(1, "", 1));
        return raw;
    }

    private void answerOn(Raw connection) throws IOException {
        PeerPacket request = dialed.readPacket();
        assertThat(request.typeCode()).isEqualTo(PeerMessageType.REQUEST_INFO.code());
        connection.send(
                codec("")
                        .encode(
                                request.commandId(),
                                new PeerMessage.NodeInformation(Samples.info(1, ports[1]))));
    }

    private void awaitAdmissions(int count) {
        await().atMost(LIMIT).until(() -> zero.seen(Event.PeerAccepted.class).size() == count);
    }
}
