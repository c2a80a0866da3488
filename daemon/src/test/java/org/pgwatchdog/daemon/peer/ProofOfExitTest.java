package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.Samples;

/// When a refused connection counts as the exit of a peer. Node 1 does not listen, as if a firewall rejected its port.
@Tag("slow")
class ProofOfExitTest extends MeshFixture {
    @ParameterizedTest
    @CsvSource({"key, true", "key, false", "'', true", "'', false"})
    void aPeerThatClosesItsConnectionHasExitedUnlessItSaysOtherwise(String key, boolean exits)
            throws Exception {
        Side zero = side(0, key);
        Side one = closedAfterTest(new Side(1, key, PeerTlsMode.OPTIONAL, ports));
        introduce(one, zero);
        identifyAsPgwatchdog(zero, one);
        identifyAsPgwatchdog(one, zero);

        if (exits) {
            one.mesh.close();
        } else {
            one.mesh.disconnect(ZERO);
        }

        zero.next(Event.LinkClosed.class);
        assertThat(countsAsExit(zero))
                .as("SAFETY: only an exit ends the promises")
                .isEqualTo(exits);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResetProvesNothing(boolean reset) throws Exception {
        Side zero = side(0, "key");
        zero.mesh.inheritPromise(ONE);
        Raw peer = raw(0);
        peer.send(addPgwatchdog(1, "key", 1));
        zero.next(Event.PeerAccepted.class);

        peer.socket.setSoLinger(reset, 0);
        peer.close();

        zero.next(Event.LinkClosed.class);
        assertThat(countsAsExit(zero)).isEqualTo(!reset);
    }

    private static void identifyAsPgwatchdog(Side from, Side to) {
        var extension = Optional.of(new PeerExtension(PeerExtension.LEVEL, 0));
        var message = new PeerMessage.NodeInformation(Samples.info(from.id, from.port, extension));
        from.mesh.send(NodeId.of(to.id), 2, message);
        to.next(Event.MessageReceived.class);
    }

    private static boolean countsAsExit(Side zero) {
        zero.mesh.connect(ONE);
        return zero.next(Event.ConnectFailed.class).refused();
    }
}
